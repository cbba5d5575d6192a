#include "generic/protocol.hpp"

#include <algorithm>

#include "generic/load.hpp"
#include "sim/node_names.hpp"

namespace generic {
namespace {

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_'; }
bool is_word_character(char c) { return is_letter(c) || (c >= '0' && c <= '9') || c == '-'; }

/// The text form allows only some characters in names.
std::string as_word(std::string text) {
  std::ranges::replace_if(text, [](char c) { return !is_word_character(c); }, '_');
  return text.empty() ? "_" : text;
}

void write_json(sim::TextWriter& out, const Json& json, int depth) {
  constexpr int max_depth = 16;
  constexpr std::size_t max_items = 200;
  const bool is_object = json.kind() == Json::Kind::object;
  if (json.kind() == Json::Kind::string || json.kind() == Json::Kind::fraction) {
    return out.quoted(json.text());
  }
  if (!is_object && json.kind() != Json::Kind::array) return out.raw(json.dump());
  if (depth == max_depth) return out.quoted("...");
  const bool has_type = !json.type().empty() && is_letter(json.type().front());
  out.raw(is_object ? (has_type ? as_word(json.type()) : "map") + "{" : "[");
  const char* separator = "";
  for (std::size_t i = 0; i < std::min(json.items().size(), max_items); ++i) {
    if (has_type && json.keys()[i] == "type") continue;
    out.raw(std::exchange(separator, " "));
    if (is_object) out.raw(as_word(json.keys()[i]) + "=");
    if (!json.error_name().empty() && json.keys()[i] == "code") {
      out.raw(json.error_name());
    } else {
      write_json(out, json.at(i), depth + 1);
    }
  }
  if (json.items().size() > max_items) out.raw(is_object ? " more=\"...\"" : " \"...\"");
  out.raw(is_object ? "}" : "]");
}

bool read_aim(sim::TextReader& in, Work& work) {
  in = sim::TextReader(in.rest(), sim::Omitted::defaulted);
  in.set_example(sim::Text<Aim>::example);
  Aim& aim = work.aim.emplace();
  if (!sim::Text<Aim>::read(in, aim)) return false;
  const auto defect = aim.defect();
  return !defect || in.fail(*defect);
}

}  // namespace

std::string node_name(std::uint64_t number) {
  const std::vector<std::string>& names = sim::node_names();
  return number >= 1 && number <= names.size() ? names[number - 1] : "n" + std::to_string(number);
}

core::NodeId node_named(std::string_view name) {
  const std::vector<std::string>& names = sim::node_names();
  if (names.empty()) {
    return sim::from_text<core::NodeId>(name.substr(name.empty() ? 0 : 1)).value_or(core::NodeId());
  }
  const auto found = std::ranges::find(names, name);
  return {found == names.end() ? 0 : static_cast<std::uint32_t>(found - names.begin() + 1)};
}

}  // namespace generic

void sim::Text<generic::Body>::write(TextWriter& out, const generic::Body& body) {
  generic::write_json(out, body.value(), 0);
}

void sim::Text<generic::Work>::write(TextWriter& out, const generic::Work& work) {
  out.raw(work.request.json.empty() ? "finish" : work.request.json.view());
}

bool sim::Text<generic::Work>::read(TextReader& in, generic::Work& work) {
  if (in.rest().starts_with("aim{")) return generic::read_aim(in, work);
  const auto request = lab::Json::parse(in.rest());
  if (!request || request->type().empty()) {
    return in.fail(R"(expected a request in JSON, such as {"type":"read"})");
  }
  if (!(*request)["repeat"].is_null() && !generic::Load::is_valid(*request)) {
    return in.fail(generic::Load::usage);
  }
  work.request = generic::Body::of(*request);
  for (const char c : in.rest()) in.take(c);
  return true;
}

void sim::Text<generic::Options>::write(TextWriter& out, const generic::Options& options) {
  out.raw("options{");
  const char* separator = "";
  for (const auto& [name, value] : options.settings) {
    out.raw(std::exchange(separator, " ") + name + "=");
    if (generic::as_word(value) == value) {
      out.raw(value);
    } else {
      out.quoted(value);
    }
  }
  out.raw("}");
}

bool sim::Text<generic::Options>::read(TextReader& in, generic::Options& options) {
  std::string_view word;
  if (!in.word(word) || word != "options") return in.fail("expected options{...}");
  if (!in.take('{')) return true;
  while (!in.take('}')) {
    // As with --set, an option may be repeated, and its last value counts.
    TextReader::FieldNames seen;
    if (!in.field_name(seen, word)) return false;
    Setting& setting = options.settings.emplace_back(std::string(word), "");
    if (in.rest().starts_with('"') ? !in.text(setting.value) : !in.word(word)) return false;
    if (setting.value.empty()) setting.value = word;
    in.take(',');
  }
  return true;
}
