// What a checker sees of a run: requests and replies as the clients saw them, and a few totals.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/time.hpp"
#include "node/json.hpp"

namespace workload {

using lab::Json;

enum class Outcome : std::uint8_t {
  ok,
  failed,   // a definite error: the request had no effect
  unknown,  // no reply, or an indefinite error: it may take effect at any time, or never
};

/// Of a reply in Maelstrom's protocol. Null stands for none.
Outcome outcome_of(const Json& reply);

/// An error that says something about the data, such as a read's "no such key".
struct ResultError {
  std::string request;  // its type; empty for every type
  int code = 0;
};

using ResultErrors = std::vector<ResultError>;

/// Whether the reply serves the request: it is a success, or one of these errors.
bool is_result(const ResultErrors& errors, const Json& request, const Json& reply);

struct Operation {
  std::string client;
  std::string node;
  Json request;  // the body, without msg_id
  Json reply = {};
  core::Instant called = {};
  std::optional<core::Instant> returned = {};  // if there is a reply
  bool is_final = false;                       // sent after the faults ended and the nodes settled
  /// No reply could be expected: the node was down or paused, or the connection or the run ended.
  bool is_excused = false;

  Outcome outcome() const { return outcome_of(reply); }
  /// For sentences: "c1's add{delta=2} at n1".
  std::string name() const;
};

using Views = std::map<std::string, Json>;  // of the running nodes, by ID

/// A message between nodes.
struct Sent {
  std::string from;
  std::string to;
  Json body;
  core::Instant at;
  bool has_arrived = false;
};

struct Interval {
  core::Instant from;
  core::Instant to;
};

struct History {
  std::vector<Operation> operations;                       // in the order of their calls
  std::uint64_t messages = 0;                              // between nodes
  std::map<std::string, std::uint64_t> stored_bytes = {};  // by node, at the end
  Views views = {};                                        // if the workload reads them
  std::vector<Sent> sent = {};                             // if the workload reads them
  std::vector<Interval> faults = {};                       // those that last for some time
  core::Instant end = {};
  /// False for the beginning of a run, which a checker must not blame for what is still to come.
  bool is_complete = true;
  /// In a run with steady traffic: how long a request may take to have its effect everywhere.
  std::optional<core::Duration> deadline = {};

  /// When that time is over. It counts from the reply or the end of the faults, whichever is later.
  core::Instant deadline_of(const Operation& operation) const;
  /// For sentences: "more than 15 s after the reply and the last fault".
  std::string deadline_text() const;
};

/// A broken promise.
struct Violation {
  std::string promise;
  std::string what;                          // one sentence, without a period
  core::Instant at;                          // the earliest end of a history that shows it
  std::vector<std::size_t> operations = {};  // those that show it, by index
  /// The same by client and request ID, for an invariant, which sees no history.
  std::vector<std::pair<std::string, std::int64_t>> callers = {};
  /// The checker finds it only in a complete run, so the run must not be cut at `at`.
  bool needs_whole_run = false;
  /// The operation whose reply breaks the promise, if the checker knows that it is that reply.
  std::optional<std::size_t> rejected_reply = {};
  std::optional<Sent> rejected_message = {};  // the same for a message between nodes
  Json about = {};  // such as {"key": 41}; an explanation prefers the events that carry it
};

/// Rejects the reply of that operation, if it has one. By default, of the last that is cited.
inline Violation rejecting(Violation violation, std::optional<std::size_t> operation = {}) {
  violation.rejected_reply = operation ? *operation : violation.operations.back();
  return violation;
}

using Violations = std::vector<Violation>;

}  // namespace workload
