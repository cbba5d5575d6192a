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
  const auto verb = [&](const char* done, const char* tried) {
    return entry.has_failed ? concat("tried to ", tried, " ") : concat(done, " ");
  };
  if (model == ModelName::lock)
    return (entry.value ? verb("acquired", "acquire") : verb("released", "release")) + "the lock";
  const std::string value = shown(entry.value, model);
  if (entry.is_initial()) return "held " + value;
  switch (entry.function) {
    case Function::read:
      return "read " + value;
    case Function::write:
      return verb("wrote", "write") + value;
    case Function::append:
      return verb("appended", "append") + value;
    case Function::cas:
      return verb("changed", "change") + shown(entry.from, model) + " to " + value;
  }
  return {};
}

std::string actor(const Entry& entry) {
  return entry.is_initial() ? "it" : concat("client ", entry.process);
}

std::set<std::int64_t> moments_of(std::span<const Entry* const> rows) {
  std::set<std::int64_t> moments;
  for (const Entry* row : rows)
    moments.insert({row->called, row->has_ended() ? row->returned : row->called});
  return moments;
}

/// Writes the times of the evidence in whole milliseconds, or with as many more digits as it takes
/// to tell them apart. From ten seconds on, the unit is seconds.
class TimeFormat {
 public:
  explicit TimeFormat(const Entries& evidence) {
    std::set<std::int64_t> moments = moments_of(evidence);
    moments.erase(-1);  // of an initial value
    if (*moments.rbegin() >= 10 * second_ns) unit_ns_ = second_ns;
    const auto look_alike = [&](auto a, auto b) { return a / step_ns_ == b / step_ns_; };
    while (std::ranges::adjacent_find(moments, look_alike) != moments.end()) step_ns_ /= 10;
  }

  std::string span(const Entry& entry) const {
    const auto time = [&](std::int64_t at) {
      return entry.has_times ? text_of(at) : concat("event ", at);
    };
    if (entry.is_initial()) return "at the start";
    if (!entry.has_ended()) return concat("from ", time(entry.called), ", outcome unknown");
    return concat("from ", time(entry.called), " to ", time(entry.returned),
                  entry.has_failed ? ", but failed" : "");
  }

 private:
  static constexpr std::int64_t millisecond_ns = 1'000'000;
  static constexpr std::int64_t second_ns = 1000 * millisecond_ns;

  std::string text_of(std::int64_t time_ns) const {
    const std::string decimals = concat((unit_ns_ + time_ns % unit_ns_) / step_ns_).substr(1);
    return concat(time_ns / unit_ns_, decimals.empty() ? "" : ".", decimals,
                  unit_ns_ == second_ns ? " s" : " ms");
  }

  std::int64_t unit_ns_ = millisecond_ns;
  std::int64_t step_ns_ = millisecond_ns;
};

std::string where(const Entry& entry) {
  return entry.is_initial() ? "(--initial)" : concat("(", entry.location.text(), ")");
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
  const TimeFormat times(evidence);
  std::string out;
  for (const Entry* entry : evidence) {
    out += concat("  ", padded(actor(*entry), 12), " ", padded(deed(*entry, model), width), "  ",
                  times.span(*entry), " ", where(*entry), "\n");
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

/// Capitalizes the first word, unless it is a JSON value.
std::string sentence(std::string text) {
  const bool is_value =
      text.starts_with("true ") || text.starts_with("false ") || text.starts_with("null ");
  if (!is_value && text[0] >= 'a' && text[0] <= 'z')
    text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text + ".";
}

/// The lock is held to the end of the evidence, or until the call of a release that did not fail.
std::int64_t held_until(const Entries& evidence) {
  std::int64_t until = evidence.back()->returned;
  for (const Entry* one : evidence)
    until = std::max(until, one->has_failed ? one->returned : one->called);
  return until;
}

std::string omission(const Counterexample& found) {
  return concat("Earlier operations left out: ", with_commas(found.omitted));
}

/// The calls and returns are evenly spaced, because only their order matters, and to scale a gap of
/// microseconds would look like an overlap.
std::string timeline_of(const Counterexample& found, const std::vector<Value>& possible,
                        ModelName model, std::string_view source) {
  const Entry& last = *found.evidence.back();
  Svg svg("Not linearizable: " + name_of_object(last.key, model), source);
  svg.paragraph(sentence(found.problem));
  if (!possible.empty())
    svg.paragraph(
        concat("The read in red could only have returned ", list_of(possible, model), "."));
  svg.y += 10;
  if (found.omitted > 0) svg.paragraph(omission(found), "quiet");
  const Entries& rows = found.evidence;
  const TimeFormat times(found.evidence);
  const std::set<std::int64_t> moments = moments_of(rows);
  const auto x_of = [&](std::int64_t time) {
    const auto rank = std::distance(moments.begin(), moments.find(time));
    return Svg::left + static_cast<int>(rank * (Svg::right - Svg::left) / std::ssize(moments));
  };
  const auto width_of = [&](const Entry& row) {
    return std::max(3, (row.has_ended() ? x_of(row.returned) : Svg::right) - x_of(row.called));
  };
  const auto label = [&](std::int64_t time, const std::string& text, std::string_view style) {
    const int fitting = Svg::right - Svg::column_px * static_cast<int>(text.size());
    svg.paragraph(text, style, std::max(Svg::left, std::min(x_of(time), fitting)));
  };
  const int top = svg.y;
  for (const Entry* row : rows) {
    label(row->called, actor(*row) + " " + deed(*row, model), row == &last ? "title" : "");
    svg.rectangle(x_of(row->called), svg.y + 2, width_of(*row), 12,
                  row == &last       ? "bad"
                  : row->is_answered ? "box"
                                     : "open");
    svg.y += 17;
    const std::string details = times.span(*row) + " " + where(*row);
    const bool fits = std::ssize(details) <= (Svg::right - Svg::left) / Svg::column_px;
    label(row->called, fits ? details : times.span(*row), "quiet");
    if (!fits) label(row->called, where(*row), "quiet");
    svg.y += 12;
    if (row != found.holder) continue;
    const int from = x_of(row->returned);
    label(row->returned, actor(*row) + " held the lock", "");
    svg.rectangle(from, svg.y + 2, std::max(3, x_of(held_until(found.evidence)) - from), 12,
                  "held");
    svg.y += 29;
  }
  svg.rectangle(x_of(last.called), top, width_of(last), svg.y - top, "band");
  svg.path(concat("M", Svg::left, " ", svg.y, "H", Svg::right, "m-7 -4l7 4l-7 4"), "line");
  svg.y += 8;
  svg.paragraph(
      "Time, in order but not to scale. No order of the operations explains the result in red.",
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
            std::uint64_t operations_of_key, ModelName model, std::string_view source) {
  const Entry& last = *found.evidence.back();
  const std::string span = TimeFormat(found.evidence).span(last);
  return {Status::violated,
          concat("not linearizable\nProblem: ", found.problem, ".\n",
                 name_of_object(last.key, model), ": ", actor(last), " ", deed(last, model), " (",
                 span, "), but no order of what ran until then allows it",
                 possible.empty() ? "" : ": it could only have found " + list_of(possible, model),
                 ".\nThe evidence, from ", with_commas(operations_of_key),
                 operations_of_key == 1 ? " operation" : " operations", " on it:\n",
                 found.omitted > 0 ? concat("  ", omission(found), "\n") : "",
                 table_of(found.evidence, model)),
          concat(R"(,"key":)", last.key.empty() ? "null" : last.key, R"(,"problem":)",
                 wire::json_quoted(found.problem), R"(,"counterexample":)",
                 json_array(found.evidence,
                            [&](const Entry* one) { return json_of_entry(*one, model); })),
          timeline_of(found, possible, model, source)};
}

}  // namespace linearize
