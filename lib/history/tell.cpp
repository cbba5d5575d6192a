#include "tell.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <span>

#include "core/with_commas.hpp"
#include "svg.hpp"

namespace linearize {

namespace {

std::string json_of_value(const Value& value, ModelName model) {
  if (!value) return "null";
  return model == ModelName::kv ? wire::json_quoted(*value) : *value;
}

std::string deed(const Entry& entry, ModelName model) {
  if (model == ModelName::lock) return entry.value ? "acquired the lock" : "released the lock";
  const std::string value = shown(entry.value, model);
  if (entry.is_initial()) return "held " + value;
  switch (entry.function) {
    case Function::read:
      return "read " + value;
    case Function::write:
      return "wrote " + value;
    case Function::append:
      return "appended " + value;
    case Function::cas:
      return "changed " + shown(entry.from, model) + " to " + value;
  }
  return {};
}

std::string actor(const Entry& entry) {
  return entry.is_initial() ? "it" : concat("client ", entry.process);
}

std::string milliseconds(std::int64_t nanoseconds) {
  constexpr std::int64_t in_one = 1'000'000;
  std::string text =
      concat(nanoseconds / in_one, ".", concat(in_one + nanoseconds % in_one).substr(1));
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text + " ms";
}

std::string span(const Entry& entry) {
  const auto time = [&](std::int64_t at) {
    return entry.has_times ? milliseconds(at) : concat("event ", at);
  };
  if (entry.is_initial()) return "at the start";
  if (!entry.has_ended()) return concat("from ", time(entry.called), ", outcome unknown");
  return concat("from ", time(entry.called), " to ", time(entry.returned),
                entry.has_failed ? ", but failed" : "");
}

std::string list_of(const std::vector<Value>& values, ModelName model) {
  std::string out;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (i > 0) out += i + 1 == values.size() ? " or " : ", ";
    out += shown(values[i], model);
  }
  return out;
}

std::string table_of(const Entries& evidence, ModelName model) {
  const auto padded = [](std::string text, std::size_t width) {
    return text.append(width - std::min(width, text.size()), ' ');
  };
  std::size_t width = 0;
  for (const Entry* entry : evidence) width = std::max(width, deed(*entry, model).size());
  std::string out;
  for (const Entry* entry : evidence) {
    out += concat("  ", padded(actor(*entry), 12), " ", padded(deed(*entry, model), width), "  ",
                  span(*entry), "\n");
  }
  return out;
}

std::string json_of_entry(const Entry& entry, ModelName model) {
  const std::string value = json_of_value(entry.value, model);
  if (entry.is_initial()) return concat(R"({"f":"initial","value":)", value, "}");
  const bool is_kv = model == ModelName::kv;
  const std::array<const char*, 4> names = {is_kv ? "get" : "read", is_kv ? "put" : "write", "cas",
                                            "append"};
  std::string what =
      concat('"' + std::string(names[static_cast<std::size_t>(entry.function)]), R"(","value":)",
             entry.function == Function::cas
                 ? concat("[", json_of_value(entry.from, model), ",", value, "]")
                 : value);
  if (model == ModelName::lock) what = entry.value ? R"("acquire")" : R"("release")";
  return concat(R"({"process":)", entry.process, R"(,"f":)", what, R"(,"type":")",
                entry.is_answered  ? "ok"
                : entry.has_failed ? "fail"
                                   : "info",
                R"(","called":)", entry.called, R"(,"returned":)",
                entry.has_ended() ? concat(entry.returned) : "null", "}");
}

/// The calls and returns are evenly spaced, because only their order matters, and to scale a gap of
/// microseconds would look like an overlap.
std::string timeline_of(const Counterexample& found, ModelName model) {
  const Entry& last = *found.evidence.back();
  Svg svg(concat("Not linearizable: ", name_of_object(last.key, model), ": ", found.problem, "."));
  const std::size_t left_out =
      found.evidence.size() - std::min(found.evidence.size(), Svg::most_rows);
  if (left_out > 0) svg.paragraph(concat("Earlier operations left out: ", left_out), "quiet");
  const auto rows = std::span(found.evidence).subspan(left_out);
  std::set<std::int64_t> moments;
  for (const Entry* row : rows)
    moments.insert({row->called, row->has_ended() ? row->returned : row->called});
  const auto x_of = [&](std::int64_t time) {
    const auto rank = std::distance(moments.begin(), moments.find(time));
    return Svg::left + static_cast<int>(rank * (Svg::right - Svg::left) / std::ssize(moments));
  };
  const auto width_of = [&](const Entry& row) {
    return std::max(3, (row.has_ended() ? x_of(row.returned) : Svg::right) - x_of(row.called));
  };
  const auto label = [&](const Entry& row, const std::string& text, std::string_view style) {
    const int fitting = Svg::right - Svg::column_px * static_cast<int>(text.size());
    svg.paragraph(text, style, std::max(Svg::left, std::min(x_of(row.called), fitting)));
  };
  const int top = svg.y;
  for (const Entry* row : rows) {
    label(*row, actor(*row) + " " + deed(*row, model), row == &last ? "title" : "");
    svg.rectangle(x_of(row->called), svg.y + 2, width_of(*row), 12,
                  row == &last       ? "bad"
                  : row->is_answered ? "box"
                                     : "open");
    svg.y += 17;
    label(*row, span(*row), "quiet");
    svg.y += 12;
  }
  svg.rectangle(x_of(last.called), top, width_of(last), svg.y - top, "band");
  svg.path(concat("M", Svg::left, " ", svg.y, "H", Svg::right, "m-7 -4l7 4l-7 4"), "line");
  svg.y += 8;
  svg.paragraph(
      "Time, in order but not to scale. The band is the operation that cannot be explained.",
      "quiet");
  return svg.finish();
}

}  // namespace

std::string shown(const Value& value, ModelName model) {
  constexpr std::size_t longest = 60;
  const std::string json = json_of_value(value, model);
  const std::vector<std::string_view> all = characters(json);
  // A long text differs at its end: what was appended last.
  std::string text = all.size() > longest ? "..." : "";
  for (const std::string_view one : std::span(all).last(std::min(all.size(), longest))) text += one;
  return text;
}

std::string name_of_object(const std::string& key, ModelName model) {
  if (!key.empty()) return "key " + key;
  return model == ModelName::lock ? "the lock" : "the register";
}

Report tell(const Counterexample& found, const std::vector<Value>& possible,
            std::uint64_t operations_of_key, ModelName model) {
  const Entry& last = *found.evidence.back();
  return {Status::violated,
          concat("not linearizable\nProblem: ", found.problem, ".\n",
                 name_of_object(last.key, model), ": ", actor(last), " ", deed(last, model), " (",
                 span(last), "), but no order of what ran until then allows it",
                 possible.empty() ? "" : ": it could only have found " + list_of(possible, model),
                 ".\nThe evidence, from ", with_commas(operations_of_key),
                 operations_of_key == 1 ? " operation" : " operations", " on it:\n",
                 table_of(found.evidence, model)),
          concat(R"(,"key":)", last.key.empty() ? "null" : last.key, R"(,"problem":)",
                 wire::json_quoted(found.problem), R"(,"counterexample":)",
                 json_array(found.evidence,
                            [&](const Entry* one) { return json_of_entry(*one, model); })),
          timeline_of(found, model)};
}

}  // namespace linearize
