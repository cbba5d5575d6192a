// A run as a list of steps, each linked to the step that triggered it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "generic/simulation.hpp"

namespace generic {

/// A part of a node's state that a step changed. Null stands for a value that does not exist.
struct Change {
  std::string path;  // "prepared.12"
  Json before;
  Json after;
  bool is_partial = false;  // of a list, only the items that left and those that came
  bool is_saved = false;    // on disk, as opposed to in the view
};

/// A call of a handler, or else a fault or a note.
struct Step {
  enum class Kind : std::uint8_t { request, message, timer, start, fault, note };

  core::Instant at;
  Kind kind = Kind::note;
  std::string node = {};                    // empty for the network or a client
  std::string text = {};                    // of a fault or a note
  std::optional<core::Instant> until = {};  // the end of a fault
  std::vector<RequestKey> requests = {};    // that it takes, answers or gives up

  std::string from = {};
  Json body = {};  // of a timer, its name
  std::vector<Json> actions = {};
  Json places = {};                                    // of its actions, in the reader's code
  std::map<std::size_t, core::Instant> arrivals = {};  // of its messages, by index in `actions`
  std::set<std::size_t> in_flight = {};  // its other messages that no fault can have lost
  /// Of its saved values, and then of its view. For a restart, compared with before the crash.
  std::vector<Change> changes = {};
  std::string log = {};  // these two only of programs
  std::string remark = {};

  /// The step that sent its message or set its timer, or the crash that it restarts from.
  std::optional<std::size_t> trigger = {};
  std::size_t trigger_action = 0;         // of a message, its index in that step's `actions`
  std::optional<std::size_t> pause = {};  // that it resumes from
  std::uint32_t retry = 0;                // how often the client had sent its request before
  bool has_stale_clock = false;           // it was paused after it had read its clock
  bool is_duplicate = false;
  bool is_late = false;        // its message took far longer than most
  bool is_write_lost = false;  // a crash came before its saves were durable
  bool is_crash = false;
  bool has_failed = false;

  bool is_handler() const { return kind != Kind::fault && kind != Kind::note; }
};

inline bool is_output(const Json& action) {
  return action.at(0) == "send" || action.at(0) == "reply";
}
inline bool changes_disk(const Json& action) {
  return action.at(0) == "save" || action.at(0) == "erase";
}
/// Of a message or a reply.
inline const Json& body_of(const Json& output) { return output.items().back(); }

/// One of a step's actions.
struct ActionId {
  std::size_t step = 0;
  std::size_t action = 0;

  friend auto operator<=>(const ActionId&, const ActionId&) = default;
};

/// A run up to its first violation.
struct Trace {
  Run run;
  std::vector<Step> steps;  // a cause comes before its effects
  std::vector<std::string> roles;
  workload::Views views;  // the last of each node, even if it is down, unless it is empty
  std::optional<ActionId> rejected;  // by the checker
  bool is_of_programs = false;
  bool has_first_names = false;  // for its clients, unless the requests may name people themselves
};

/// Nothing if the plan is invalid or breaks no promise.
std::optional<Trace> trace_of(const Subject& subject, const sim::Plan& plan);

}  // namespace generic
