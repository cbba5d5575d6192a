// The explanation of a failed run or unit test as data. The terminal's text and the diagram in the
// book's editor are both made from it. README.md describes its JSON.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <vector>

#include "sim/program.hpp"

namespace sim {

/// Its ends are the IDs of actors: "n1" for a node, "c1" for a client, or simply a name.
/// A write is an arrow from a node to itself.
struct Arrow {
  std::string from;
  std::string to;
  std::string label;
  core::Instant sent = {};
  std::optional<core::Instant> arrived = sent;
  std::vector<Origin> origins = {};  // of the outputs that it shows
  bool is_in_flight = false;         // it has not arrived only because the run ended

  bool shows(OutputId output) const {
    return output != OutputId{} && std::ranges::count(origins, output, &Origin::output) > 0;
  }
};

inline bool shows(const std::vector<Arrow>& arrows, OutputId output) {
  return std::ranges::any_of(arrows, [&](const Arrow& arrow) { return arrow.shows(output); });
}

/// One event: a sentence in the terminal, and a row of the diagram.
struct Moment {
  /// generic::Step::Kind has the first six, in the same order.
  enum class Kind : std::uint8_t {
    request,
    message,
    timer,
    start,
    fault,
    note,
    reply,
    missing,
    crash,
    heal
  };

  core::Instant at;
  std::string text;
  Kind kind = Kind::note;
  std::vector<Arrow> arrows = {};
  std::string node = {};   // by default the sender; without either, it spans all lanes
  std::string label = {};  // by default `text`, unless there are arrows
  std::optional<core::Instant> until = {};
  bool is_blamed = false;
};

/// The state of one actor. The terminal shows `title`, by default the actor's name.
struct StateRow {
  std::string node;
  std::vector<std::string> cells;
  std::string title = {};
};

struct Report {
  std::map<std::string, std::string> names;  // by ID, where "Node 1" or client_name() is wrong
  std::vector<Moment> events;
  std::size_t omitted = 0;
  /// The marked event, by default the last. If it shows the finding's rejected output, the mark is
  /// "goes wrong here", and otherwise "noticed here".
  std::optional<std::size_t> cause;
  std::string cause_label;  // an observed fact about that event, if any
  std::string subject;      // the caption of `columns` and `state`
  std::vector<std::string> columns;
  std::vector<StateRow> state;
  std::map<std::string, std::string> extra;  // further members, as JSON

  /// Marks the event that `evidence` names, and adds it if necessary. `unlisted` has an event for
  /// each recent output, in case the rejected output was too routine to be among `events`.
  void mark(const Evidence& evidence, core::Instant at, const std::vector<Moment>& unlisted = {});
  /// "goes wrong here (sent from node.py:12)". There must be an event.
  std::string mark_text(OutputId rejected) const;
  std::string json(const Finding& finding, core::Instant at) const;
  /// The terminal's rows, and the JSON.
  Account account(const Finding& finding, core::Instant at) const;
};

inline std::string id_of(core::NodeId node) { return "n" + std::to_string(node.value); }
/// Client 0 is an unknown client.
inline std::string id_of(ClientId client) {
  return client == ClientId{} ? "Client" : "c" + std::to_string(client.value);
}
/// "Ann" for client 1. Clients beyond max_named_clients keep their numbers.
inline constexpr std::uint32_t max_named_clients = 10;
std::string client_name(ClientId client);

/// A sentence as the terminal shows it after its time: in up to five rows.
inline constexpr std::size_t event_columns = 90;
inline constexpr const char* continuation_indent = "          ";  // before an event's further rows
std::vector<std::string> rows_of(const std::string& text);
/// One line of at most `columns` bytes.
std::string clipped(std::string text, std::size_t columns);

/// Completes the latest arrow among `events` that is still in flight and matches `received`.
void mark_arrival(auto& events, const Arrow& received) {
  constexpr std::ptrdiff_t max_searched = 500;
  if (received.label.empty()) return;
  for (auto& event : events | std::views::reverse | std::views::take(max_searched)) {
    for (Arrow& arrow : event.arrows) {
      if (arrow.arrived || arrow.from != received.from || arrow.to != received.to) continue;
      if (arrow.label != received.label) continue;
      arrow.arrived = received.arrived;
      return;
    }
  }
}

}  // namespace sim
