// The Raft cluster: its clients change and read keys of a store that is linearizable.
#include <utility>
#include <variant>

#include "client_wire.hpp"
#include "core/overloaded.hpp"
#include "history.hpp"
#include "http_client.hpp"
#include "kv_history.hpp"
#include "raft_sim.hpp"
#include "scripted_client.hpp"

namespace torture {

namespace {

/// One change or one question, however often it was sent until its client knew more.
struct Call {
  sim::ClientId client;
  raft::Command command;
  core::Instant called;
  core::Instant ended;
  Deed::Outcome outcome = Deed::Outcome::open;
  std::optional<raft::Answer> answer;
};

/// Stale answers prove nothing, and the store knows nothing of members.
bool is_of_the_history(const raft::Command& command) {
  const auto* query = std::get_if<raft::ClientQuery>(&command);
  if (query != nullptr) return query->consistency == raft::Consistency::linearizable;
  return std::holds_alternative<raft::ClientRequest>(command);
}

class RaftBook {
 public:
  RaftBook(sim::ClientId client, Progress& progress) : client_(client), progress_(progress) {}

  /// One call after the other: the last one's outcome was told before. What was refused so far has
  /// done nothing, so that the call begins anew.
  void call(core::Instant at, const core::Call<raft::ClientProtocol>& call) {
    if (!is_of_the_history(call.command)) return;
    if (!open_) {
      calls_.push_back({client_, call.command, at, {}, Deed::Outcome::open, {}});
      open_ = true;
      uncertain_ = false;
    } else if (!uncertain_) {
      calls_.back().called = at;
    }
  }

  void answer(core::Instant, const core::Answer<raft::ClientProtocol>& answer) {
    if (!open_ || !std::holds_alternative<raft::ClientRequest>(calls_.back().command)) return;
    const bool is_unknown = answer.result ? std::holds_alternative<raft::Unknown>(*answer.result)
                                          : answer.result.error() == core::CallError::unknown;
    uncertain_ = uncertain_ || is_unknown;
  }

  void outcome(core::Instant at, const raft::Learned& learned) {
    const bool was_dropped = learned.result == raft::Result(raft::Refused{raft::Refusal::too_busy});
    if (!was_dropped && open_ && is_of_the_history(learned.command)) close(at, learned.result);
  }

  void crash(core::Instant at) {
    if (open_) close(at, raft::Unknown{});
  }

  const std::vector<Call>& calls() const { return calls_; }

 private:
  void close(core::Instant at, const raft::Result& result) {
    Call& call = calls_.back();
    open_ = false;
    call.ended = at;
    if (const auto* executed = std::get_if<raft::Executed>(&result)) {
      call.outcome = Deed::Outcome::ok;
      call.answer = executed->answer;
      ++progress_.ok;
    } else if (std::holds_alternative<raft::Refused>(result) && !uncertain_) {
      call.outcome = Deed::Outcome::fail;
      ++progress_.fail;
    } else {
      call.outcome = Deed::Outcome::info;
      ++progress_.info;
    }
  }

  sim::ClientId client_;
  Progress& progress_;
  std::vector<Call> calls_;
  bool open_ = false;       // the last of calls_ has no outcome yet
  bool uncertain_ = false;  // and may have been carried out
};

/// Not that there was a version whose value nobody saw.
bool tells_something(const check::KeyValue::Action& action) {
  const auto* read = std::get_if<check::Read>(&action);
  return read == nullptr || read->found.has_value();
}

/// What a call would have done that was refused.
check::KeyValue::Action action_of(const raft::Command& command) {
  const auto* change = std::get_if<raft::ClientRequest>(&command);
  if (change == nullptr) return check::Read{};
  const auto text_of = [](const core::Bytes& bytes) { return std::string(bytes.view()); };
  return std::visit(core::Overloaded{
                        [&](const kv::Put& put) -> check::KeyValue::Action {
                          return check::Write{check::Value{text_of(put.value)}};
                        },
                        [](const kv::Delete&) -> check::KeyValue::Action { return check::Write{}; },
                        [&](const kv::Append& append) -> check::KeyValue::Action {
                          return check::Append{text_of(append.value)};
                        },
                    },
                    change->operation);
}

const std::string& key_of(const raft::Command& command) {
  const auto* change = std::get_if<raft::ClientRequest>(&command);
  return change != nullptr ? kv::key_of(change->operation)
                           : std::get<raft::ClientQuery>(command).query.key;
}

/// Only what is answered tells which value had which version.
kv::History as_history(const std::vector<Call>& calls) {
  kv::History history;
  for (const Call& call : calls) {
    const auto* change = std::get_if<raft::ClientRequest>(&call.command);
    const std::size_t number =
        change != nullptr
            ? history.ask(call.called, change->operation)
            : history.ask(call.called, std::get<raft::ClientQuery>(call.command).query);
    if (call.answer) history.answer(number, call.ended, *call.answer);
    if (call.outcome == Deed::Outcome::fail) history.refuse(number);
  }
  return history;
}

struct Raft {
  using Workload = raft::System;
  using Api = raft::ClientApi;
  using Book = RaftBook;

  static constexpr std::uint64_t first_fresh_number = raft::first_fresh_number;

  static raft::Options draw_options(core::Prng& prng);
  static bool has_a_path(const raft::Ask& ask);
  static std::string key_name(std::uint32_t key) { return raft::key_name(key); }
  static std::vector<std::string> flags(const raft::Config& config);
  static Api api(const Surroundings& surroundings) { return Api(surroundings.addresses); }
  static std::optional<sim::Finding> judge(const std::vector<const RaftBook*>& books,
                                           core::Instant begin,
                                           const std::filesystem::path& folder);
};

raft::Options Raft::draw_options(core::Prng& prng) {
  raft::Options options;
  options.nodes = 5;
  options.clients = draw(prng, 4, 6);
  options.keys = draw(prng, 6, 12);
  options.read_percent = draw(prng, 20, 50);
  options.stale_percent = draw(prng, 0, 10);
  options.append_percent = draw(prng, 15, 40);
  options.election_timeout_ms = draw(prng, 250, 500);
  options.heartbeat_ms = draw(prng, 30, 80);
  options.pre_vote = draw(prng, 0, 1);
  options.check_quorum = draw(prng, 0, 1);
  options.request_timeout_ms = 1'000;
  options.max_entries = draw(prng, 1, 200);
  options.max_in_flight = draw(prng, 1, 8);
  options.max_waiting = draw(prng, 50, 500);
  options.sessions = draw(prng, 0, 3) == 0 ? 0 : 1;
  options.max_sessions = draw(prng, 20, 100);
  options.snapshot_bytes = draw(prng, 20'000, 200'000);
  options.keep_entries = draw(prng, 0, 500);
  options.max_message_bytes = draw(prng, 500, 5'000);
  options.transfer_percent = draw(prng, 0, 1);
  return options;
}

/// Batches are small because a simple leader resends one to a dead follower for every request.
std::string draw_figure_2_options(core::Prng& prng) {
  raft::Options options = Raft::draw_options(prng);
  options.sessions = 0;
  options.transfer_percent = 0;
  options.max_entries = draw(prng, 10, 30);
  return sim::to_text(options);
}

/// HTTP has no path for a key that is empty, and nodes take none that is too long.
bool Raft::has_a_path(const raft::Ask& ask) {
  const auto* request = std::get_if<raft::ClientRequest>(&ask.command);
  if (request == nullptr) return true;
  const std::size_t bytes = kv::key_of(request->operation).size();
  return bytes > 0 && bytes <= kv::Limits().max_key_bytes;
}

std::vector<std::string> Raft::flags(const raft::Config& config) {
  std::vector<std::string> words;
  const auto flag = [&](const char* name, std::uint64_t value) {
    words.insert(words.end(), {name, std::to_string(value)});
  };
  flag("--election-timeout-ms", config.election_timeout_ms);
  flag("--heartbeat-ms", config.heartbeat_ms);
  flag("--request-timeout-ms", config.request_timeout_ms);
  flag("--max-waiting", config.max_waiting);
  flag("--max-entries", config.max_entries);
  flag("--max-in-flight", config.max_in_flight);
  flag("--max-message-bytes", config.max_message_bytes);
  flag("--max-sessions", config.max_sessions);
  flag("--snapshot-bytes", config.snapshot_bytes);
  flag("--keep-entries", config.keep_entries);
  if (!config.pre_vote) words.emplace_back("--no-pre-vote");
  if (!config.check_quorum) words.emplace_back("--no-check-quorum");
  if (config.lease_reads) words.emplace_back("--lease-reads");
  return words;
}

/// Versions are told as the values that had them.
std::optional<sim::Finding> Raft::judge(const std::vector<const RaftBook*>& books,
                                        core::Instant begin, const std::filesystem::path& folder) {
  std::vector<Call> calls;
  for (const RaftBook* book : books) {
    calls.insert(calls.end(), book->calls().begin(), book->calls().end());
  }
  std::vector<Deed> deeds;
  const auto add = [&](const Call& call, const check::KeyValue::Action& action) {
    deeds.push_back(
        {call.client.value, key_of(call.command), action, call.called, call.ended, call.outcome});
  };
  const kv::History history = as_history(calls);
  for (const kv::History::Deed& known : history.deeds()) {
    if (tells_something(known.action)) add(calls[known.call], known.action);
  }
  for (const Call& call : calls) {
    if (call.outcome == Deed::Outcome::fail) add(call, action_of(call.command));
  }
  auto wrong = judge_history(std::move(deeds), begin, folder);
  if (auto two = history.two_values()) return sim::Finding{"linearizable", std::move(*two)};
  return wrong;
}

}  // namespace

System consensus_system(bool any_core) {
  return {.name = std::string(raft::System::name),
          .node = TORTURE_RAFT_NODE,
          .draw_options = any_core ? draw_figure_2_options : TrialOf<Raft>::draw_options,
          .trial = TrialOf<Raft>::make,
          .report = "/cluster",
          .places = {"last_applied", "last_log_index"},
          .own_copy = "consistency=stale",
          .same = "same-state"};
}

}  // namespace torture
