#include "sim/report.hpp"

#include <array>
#include <chrono>
#include <set>
#include <string_view>
#include <utility>

#include "sim/sentences.hpp"
#include "sim/text.hpp"
#include "wire/to_json.hpp"

namespace sim {
namespace {

using ActorNames = std::map<std::string, std::string>;

constexpr std::size_t max_arrows_of_event = 32;
constexpr std::size_t max_label = 120;

/// 3 for "n3" and the prefix 'n'. 0 for any other kind of ID.
std::uint32_t number_in(const std::string& id, char prefix) {
  return id.starts_with(prefix) ? from_text<std::uint32_t>(id.substr(1)).value_or(0) : 0;
}

/// Of the UTF-8 character that the byte at `index` belongs to.
std::size_t start_of_character(const std::string& text, std::size_t index) {
  while (index > 0 && (static_cast<unsigned char>(text[index]) & 0xC0) == 0x80) --index;
  return index;
}

/// A name such as "c1" or "leader_commit" stays in lowercase.
std::string capitalized(std::string text) {
  constexpr std::string_view lowercase = "abcdefghijklmnopqrstuvwxyz";
  constexpr std::string_view uppercase = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  if (text.size() < 2 || text.find_first_of("0123456789", 1) == 1) return text;
  if (text.find('_') < text.find(' ')) return text;
  const std::size_t letter = lowercase.find(text.front());
  if (letter != std::string_view::npos) text.front() = uppercase[letter];
  return text;
}

ActorNames actor_names(const Report& report) {
  ActorNames names = report.names;
  const auto add = [&](const std::string& id) {
    if (number_in(id, 'n') > 0) names.try_emplace(id, "Node " + id.substr(1));
    names.try_emplace(id, number_in(id, 'c') > 0 ? client_name({number_in(id, 'c')}) : id);
  };
  for (const StateRow& row : report.state) add(row.node);
  for (const Moment& event : report.events) {
    if (!event.node.empty()) add(event.node);
    for (const Arrow& arrow : event.arrows)
      std::ranges::for_each(std::array{arrow.from, arrow.to}, add);
  }
  return names;
}

/// Fills in the defaults that report.hpp describes.
Report completed(Report report, OutputId rejected) {
  report.names = actor_names(report);
  for (Moment& event : report.events) {
    if (event.label.empty() && event.arrows.empty()) event.label = event.text;
    if (event.text.empty()) event.text = event.arrows.empty() ? event.label : event.arrows[0].label;
    if (event.node.empty() && !event.arrows.empty()) event.node = event.arrows[0].from;
    if (event.arrows.size() > max_arrows_of_event) {
      const std::string excess = std::to_string(event.arrows.size() - max_arrows_of_event);
      event.label = "(arrows not drawn: " + excess + ") " + event.label;
    }
    while (event.arrows.size() > max_arrows_of_event) {
      event.arrows.erase(event.arrows.end() - (event.arrows.back().shows(rejected) ? 2 : 1));
    }
  }
  if (!report.cause && !report.events.empty()) report.cause = report.events.size() - 1;
  return report;
}

/// Of the rejected output if the arrow shows it, and otherwise of all that it shows, if they agree.
std::string place_of(const Arrow& arrow, OutputId rejected) {
  std::set<std::string> places;
  for (const Origin& origin : arrow.origins) {
    if (origin.output == rejected || !arrow.shows(rejected)) places.insert(origin.place);
  }
  return places.size() == 1 ? *places.begin() : "";
}

/// From left to right. Clients come first, but a single node is placed among them.
std::vector<std::string> lanes_of(const Report& report) {
  std::set<std::string> actors;
  for (const Moment& event : report.events) {
    if (!event.node.empty()) actors.insert(event.node);
    for (const Arrow& arrow : event.arrows) actors.insert({arrow.from, arrow.to});
  }
  std::vector<std::string> lanes(actors.begin(), actors.end());
  std::ranges::stable_sort(lanes, {}, [](const std::string& id) { return number_in(id, 'n'); });
  if (lanes.size() > 2 && number_in(lanes[lanes.size() - 2], 'n') == 0) {
    std::swap(lanes.back(), lanes[lanes.size() / 2]);
  }
  return lanes;
}

/// Separated by commas, as in a JSON array or object.
void append_item(std::string& items, const std::string& item) {
  items += (items.empty() ? "" : ",") + item;
}

std::string object_of(const std::map<std::string, std::string>& members) {
  std::string json;
  for (const auto& [key, value] : members) append_item(json, wire::json_quoted(key) + ":" + value);
  return "{" + json + "}";
}

std::string array_of(const std::vector<std::string>& texts) {
  std::string json;
  for (const std::string& text : texts) append_item(json, wire::json_quoted(text));
  return "[" + json + "]";
}

std::string time_json(std::optional<core::Instant> at) {
  return at ? std::to_string(at->time_since_epoch().count()) : "null";
}

std::string label_json(const std::string& label, bool is_marked = false) {
  return wire::json_quoted(is_marked ? label : clipped(label, max_label));
}

std::string event_json(const Moment& event) {
  constexpr std::array kinds{"request", "message", "timer",   "start", "fault",
                             "note",    "reply",   "missing", "fault", "note"};
  return object_of({{"at", time_json(event.at)},
                    {"kind", wire::json_quoted(kinds.at(std::to_underlying(event.kind)))},
                    {"node", event.node.empty() ? "null" : wire::json_quoted(event.node)},
                    {"text", wire::json_quoted(event.text)},
                    {"label", label_json(event.label)},
                    {"until", time_json(event.until)},
                    {"blamed", event.is_blamed ? "true" : "false"},
                    {"drawn", "true"}});
}

std::string arrow_json(const Arrow& arrow, std::size_t event, OutputId rejected) {
  return object_of({{"event", std::to_string(event)},
                    {"from", wire::json_quoted(arrow.from)},
                    {"to", wire::json_quoted(arrow.to)},
                    {"label", label_json(arrow.label, arrow.shows(rejected))},
                    {"place", wire::json_quoted(place_of(arrow, rejected))},
                    {"rejected", arrow.shows(rejected) ? "true" : "false"},
                    {"sent", time_json(arrow.sent)},
                    {"arrived", time_json(arrow.arrived)},
                    {"in_flight", arrow.is_in_flight ? "true" : "false"}});
}

/// The subject, the headings and the state, in aligned columns.
std::vector<std::string> table_of(const Report& report) {
  if (report.state.empty()) return {};
  std::vector<StateRow> rows = report.state;
  for (StateRow& row : rows) row.title = row.title.empty() ? report.names.at(row.node) : row.title;
  if (!report.columns.empty()) rows.insert(rows.begin(), {"", report.columns});
  std::vector<std::size_t> widths;
  for (StateRow& row : rows) {
    row.cells.insert(row.cells.begin(), row.title);
    widths.resize(std::max(widths.size(), row.cells.size()));
    for (std::size_t i = 0; i < row.cells.size(); ++i)
      widths[i] = std::max(widths[i], row.cells[i].size());
  }
  std::vector<std::string> lines{report.subject + ":"};
  for (const StateRow& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      line += "  " + row.cells[i] + std::string(widths[i] - row.cells[i].size(), ' ');
    }
    lines.push_back(line.substr(0, line.find_last_not_of(' ') + 1));
  }
  return lines;
}

}  // namespace

std::string client_name(ClientId client) {
  constexpr std::array<const char*, max_named_clients> names{"Ann", "Bob", "Pat", "Eve", "Joe",
                                                             "Kim", "Lee", "Mia", "Sam", "Zoe"};
  const bool has_name = client.value >= 1 && client.value <= names.size();
  return has_name ? names.at(client.value - 1) : "client " + std::to_string(client.value);
}

std::vector<std::string> rows_of(const std::string& text) {
  constexpr std::size_t max_rows = 5;
  std::vector<std::string> rows{text};
  // A further row begins with a space, and is indented by one more.
  for (std::size_t width = event_columns; rows.size() < max_rows && rows.back().size() > width;
       width = event_columns - 1) {
    const std::string row = rows.back();
    const std::size_t clause = row.rfind("; ", width - 1);
    const bool rest_fits = clause != std::string::npos && row.size() - clause < event_columns;
    std::size_t cut = rest_fits ? clause + 1 : row.rfind(' ', width);
    if (cut == 0 || cut == std::string::npos) cut = start_of_character(row, width);
    rows.back().resize(cut);
    rows.push_back((row[cut] == ' ' ? "" : " ") + row.substr(cut));
  }
  return rows;
}

std::string clipped(std::string text, std::size_t columns) {
  std::ranges::replace(text, '\n', ' ');
  if (text.size() <= columns) return text;
  return text.substr(0, start_of_character(text, columns - 3)) + "...";
}

void Report::mark(const Evidence& evidence, core::Instant at, const std::vector<Moment>& unlisted) {
  const auto insert = [&](const Moment& event) {
    const auto later = std::ranges::find_if(events, [&](auto& one) { return one.at > event.at; });
    cause = later - events.begin();
    events.insert(later, event);
  };
  const auto is_rejected = [&](const Moment& one) { return shows(one.arrows, evidence.rejected); };
  if (const auto listed = std::ranges::find_if(events, is_rejected); listed != events.end()) {
    cause = listed - events.begin();
  } else if (const auto other = std::ranges::find_if(unlisted, is_rejected);
             other != unlisted.end()) {
    insert(*other);
  } else if (!evidence.observed.empty()) {
    insert({at, evidence.observed, Moment::Kind::missing});
  } else if (evidence.is_overdue) {
    std::string text = "the deadline passed";
    const auto heal = std::ranges::find(events, Moment::Kind::heal, &Moment::kind);
    if (heal != events.end()) {
      const auto waited = std::chrono::round<std::chrono::seconds>(at - heal->at);
      text += ", " + std::to_string(waited.count()) + " s after the faults ended";
    }
    insert({at, text, Moment::Kind::missing});
  }
}

std::string Report::mark_text(OutputId rejected) const {
  std::string text = "noticed here";
  for (const Arrow& arrow : events.at(cause.value_or(events.size() - 1)).arrows) {
    if (!arrow.shows(rejected)) continue;
    const std::string place = place_of(arrow, rejected);
    text = "goes wrong here";
    if (!place.empty())
      text += (arrow.from == arrow.to ? " (saved from " : " (sent from ") + place + ")";
  }
  return cause_label.empty() ? text : text + ": " + cause_label;
}

std::string Report::json(const Finding& finding, core::Instant at) const {
  const OutputId rejected = finding.evidence.rejected;
  const Report report = completed(*this, rejected);
  std::string all_events;
  std::string messages;
  for (std::size_t i = 0; i < events.size(); ++i) {
    append_item(all_events, event_json(report.events[i]));
    for (const Arrow& arrow : report.events[i].arrows)
      append_item(messages, arrow_json(arrow, i, rejected));
  }
  std::string views;
  for (const StateRow& row : state) {
    std::string text;
    for (const std::string& cell : row.cells) text += (text.empty() ? "" : "  ") + cell;
    append_item(views, object_of({{"node", wire::json_quoted(row.node)},
                                  {"text", wire::json_quoted(text)},
                                  {"cells", array_of(row.cells)}}));
  }
  ActorNames all_names = report.names;
  for (auto& [id, name] : all_names) name = wire::json_quoted(name);
  const std::string summary = capitalized(finding.what) + (finding.what.ends_with('.') ? "" : ".");
  std::map<std::string, std::string> members = extra;
  members.insert({{"summary", wire::json_quoted(summary)},
                  {"promise", wire::json_quoted(finding.checker)},
                  {"at", time_json(at)},
                  {"cause", report.cause ? std::to_string(*report.cause) : "-1"},
                  {"cause_label", wire::json_quoted(cause_label)},
                  {"cause_at", time_json(report.cause ? events[*report.cause].at : at)},
                  {"actors", array_of(lanes_of(report))},
                  {"names", object_of(all_names)},
                  {"events", "[" + all_events + "]"},
                  {"messages", "[" + messages + "]"},
                  {"omitted", std::to_string(omitted)},
                  {"subject", wire::json_quoted(subject)},
                  {"columns", array_of(columns)},
                  {"views", "[" + views + "]"},
                  {"operations", "[]"}});
  return object_of(members);
}

Account Report::account(const Finding& finding, core::Instant at) const {
  const OutputId rejected = finding.evidence.rejected;
  const Report report = completed(*this, rejected);
  const std::string indent = continuation_indent;
  Account account;
  for (std::size_t i = 0; i < events.size(); ++i) {
    const Moment& event = report.events[i];
    const std::vector<std::string> rows = rows_of(event.text);
    account.events.push_back(timed(event.at, rows.front()));
    for (std::size_t row = 1; row < rows.size(); ++row) {
      account.events.push_back({event.at, indent + " " + rows[row]});
    }
    if (i != report.cause) continue;
    for (const std::string& row : rows_of("^ " + mark_text(rejected))) {
      account.events.push_back({event.at, indent + row});
    }
  }
  if (omitted > 0) {
    const char* rest = omitted == 1 ? " other event is not shown)" : " other events are not shown)";
    account.events.push_back({at, "  (" + std::to_string(omitted) + rest});
  }
  account.state = table_of(report);
  account.report = json(finding, at);
  return account;
}

}  // namespace sim
