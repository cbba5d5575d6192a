#include "torture_checker.hpp"

#include <utility>
#include <variant>

#include "core/overloaded.hpp"
#include "kv_history.hpp"

namespace raft {

using torture::Deed;

namespace {

/// The history omits stale reads and commands about sessions or members.
bool is_of_the_history(const Command& command) {
  const auto* query = std::get_if<ClientQuery>(&command);
  if (query != nullptr) return query->consistency == Consistency::linearizable;
  return std::holds_alternative<ClientRequest>(command);
}

/// A conflict with a version whose value no client saw says nothing about the value.
bool tells_something(const check::KeyValue::Action& action) {
  const auto* read = std::get_if<check::Read>(&action);
  return read == nullptr || read->found.has_value();
}

/// What a rejected call would have done.
check::KeyValue::Action action_of(const Command& command) {
  const auto* change = std::get_if<ClientRequest>(&command);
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

const std::string& key_in(const Command& command) {
  const auto* change = std::get_if<ClientRequest>(&command);
  return change != nullptr ? kv::key_of(change->operation)
                           : std::get<ClientQuery>(command).query.key;
}

/// Only responses reveal which value had which version.
kv::History as_history(const std::vector<HistoryChecker::Call>& calls) {
  kv::History history;
  for (const HistoryChecker::Call& call : calls) {
    const auto* change = std::get_if<ClientRequest>(&call.command);
    const std::size_t number =
        change != nullptr ? history.ask(call.called, change->operation)
                          : history.ask(call.called, std::get<ClientQuery>(call.command).query);
    if (call.answer) history.answer(number, call.ended, *call.answer);
    if (call.outcome == Deed::Outcome::fail) history.refuse(number);
  }
  return history;
}

}  // namespace

/// As long as every attempt was rejected, nothing has been applied, so the call starts over.
void HistoryChecker::on_call(const core::Now& now, sim::ClientId client,
                             const core::Call<ClientProtocol>& call) {
  if (!is_of_the_history(call.command)) return;
  const auto [open, is_new] = open_.try_emplace(client, calls_.size());
  if (is_new) calls_.push_back({client, call.command, now.mono});
  if (!calls_[open->second].uncertain) calls_[open->second].called = now.mono;
}

void HistoryChecker::on_answer(const core::Now&, sim::ClientId client,
                               const core::Answer<ClientProtocol>& answer) {
  const auto open = open_.find(client);
  if (open == open_.end()) return;
  Call& call = calls_[open->second];
  const bool is_unknown = answer.result ? std::holds_alternative<Unknown>(*answer.result)
                                        : answer.result.error() == core::CallError::unknown;
  if (is_unknown && std::holds_alternative<ClientRequest>(call.command)) call.uncertain = true;
}

void HistoryChecker::on_outcome(const core::Now& now, sim::ClientId client,
                                const Learned& learned) {
  if (std::holds_alternative<Executed>(learned.result)) fresh_.succeeded(client, learned.number);
  const bool was_dropped = learned.result == Result(Refused{Refusal::too_busy});
  if (!was_dropped && is_of_the_history(learned.command)) close(now.mono, client, learned.result);
}

void HistoryChecker::close(core::Instant at, sim::ClientId client, const Result& result) {
  const auto open = open_.extract(client);
  if (open.empty()) return;
  Call& call = calls_[open.mapped()];
  call.ended = at;
  if (const auto* executed = std::get_if<Executed>(&result)) {
    call.outcome = Deed::Outcome::ok;
    call.answer = executed->answer;
    ++tally.ok;
  } else if (std::holds_alternative<Refused>(result) && !call.uncertain) {
    call.outcome = Deed::Outcome::fail;
    ++tally.fail;
  } else {
    call.outcome = Deed::Outcome::info;
    ++tally.info;
  }
}

/// The history file has values in place of versions.
std::optional<sim::Finding> HistoryChecker::judge(core::Instant begin,
                                                  const std::filesystem::path& folder) const {
  std::vector<Deed> deeds;
  const auto add = [&](const Call& call, const check::KeyValue::Action& action) {
    deeds.push_back(
        {call.client.value, key_in(call.command), action, call.called, call.ended, call.outcome});
  };
  const kv::History history = as_history(calls_);
  for (const kv::History::Deed& known : history.deeds()) {
    if (tells_something(known.action)) add(calls_[known.call], known.action);
  }
  for (const Call& call : calls_) {
    if (call.outcome == Deed::Outcome::fail) add(call, action_of(call.command));
  }
  auto wrong = torture::judge_history(std::move(deeds), begin, folder);
  if (auto two = history.two_values()) return sim::Finding{"linearizable", std::move(*two)};
  return wrong;
}

}  // namespace raft
