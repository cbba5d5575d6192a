#include "promises.hpp"

#include "raft_sim.hpp"

namespace raft {

Promises::Promises(const Options& options)
    : nodes_(options.nodes), rules_(options.nodes, System::config(options, {1}).machine) {}

// ---- What nodes do ------------------------------------------------------------------------------

void Promises::on_ready(core::NodeId node, const core::Ready<Protocol>& ready) {
  constexpr std::array by_group = {Guarantee::one_leader, Guarantee::linearizable,
                                   Guarantee::survives_restart};
  for (Rules::Violation& violation : rules_.on_output(node, ready)) {
    blame(by_group.at(std::to_underlying(violation.group)), std::move(violation.what));
  }
}

void Promises::on_step(core::NodeId node, const core::Input<Protocol>& input,
                       const core::Ready<Protocol>&) {
  rules_.on_input(node, input);
  const bool starts = std::holds_alternative<core::Start<Protocol>>(input);
  if (starts && !started_.insert(node).second) has_restarted_ = true;
  const auto* received = std::get_if<core::Receive<Protocol>>(&input);
  if (received == nullptr) return;
  const auto* append = std::get_if<AppendEntries>(&received->message);
  if (append != nullptr) hearing_[append->term].insert({node, received->from});
}

void Promises::on_heal(std::span<const core::NodeId>) { hearing_.clear(); }

bool Promises::is_led() const {
  return !hearing_.empty() && hearing_.rbegin()->second.size() > nodes_ / 2;
}

// ---- What clients see ---------------------------------------------------------------------------

void Promises::on_submit(sim::ClientId client, const Ask& ask) {
  if (ask.number >= first_fresh_number) fresh_.insert({client, ask.number});
}

void Promises::on_call(core::Instant at, sim::ClientId client,
                       const core::Call<ClientProtocol>& call) {
  if (const auto* request = std::get_if<ClientRequest>(&call.command)) {
    calls_[{client, call.request}] = history_.ask(at, request->operation);
  } else if (const auto* query = std::get_if<ClientQuery>(&call.command)) {
    calls_[{client, call.request}] = history_.ask(at, query->query);
  }
}

/// Whoever hears neither an answer nor a refusal knows nothing: it may have been done, or not.
void Promises::on_answer(core::Instant at, sim::ClientId client,
                         const core::Answer<ClientProtocol>& answer) {
  const auto call = calls_.find({client, answer.request});
  if (call == calls_.end()) return;
  const bool is_refused = answer.result ? std::holds_alternative<Refused>(*answer.result)
                                        : answer.result.error() == core::CallError::refused;
  const Executed* executed = answer.result ? std::get_if<Executed>(&*answer.result) : nullptr;
  if (executed != nullptr) history_.answer(call->second, at, executed->answer);
  if (is_refused) history_.refuse(call->second);
  calls_.erase(call);
}

void Promises::on_outcome(sim::ClientId client, const Learned& learned) {
  if (std::holds_alternative<Executed>(learned.result)) fresh_.erase({client, learned.number});
}

void Promises::on_client_crash(sim::ClientId client) {
  std::erase_if(fresh_, [&](const auto& work) { return work.first == client; });
}

// ---- The verdict --------------------------------------------------------------------------------

/// What goes wrong after a restart is told of as the promise about those.
void Promises::blame(Guarantee guarantee, std::string what) {
  broken(has_restarted_ ? Guarantee::survives_restart : guarantee, std::move(what));
}

std::optional<std::string> Promises::unserved() const {
  if (!is_led()) return "no node leads a majority";
  if (fresh_.empty() || !is_judged(Guarantee::changes_made)) return {};
  return "client " + std::to_string(fresh_.begin()->first.value) +
         " asks again and again, and nobody does it";
}

void Promises::on_overdue() {
  const Guarantee what = is_led() ? Guarantee::changes_made : Guarantee::leader_again;
  const Rule rule = is_led() ? Rule::replication_liveness : Rule::election_liveness;
  blame(what, violation_of(
                  rule, "long after the faults have ended " + unserved().value_or("all is well")));
  at_end();
}

void Promises::at_end() {
  if (!is_judged(Guarantee::linearizable)) return;
  if (auto wrong = history_.what_is_wrong()) blame(Guarantee::linearizable, std::move(*wrong));
}

std::vector<sim::Tally> Promises::tallies() const { return {{"leaders", rules_.leaders()}}; }

void Promises::add_to(core::Digest& digest) const {
  rules_.add_to(digest);
  for (const auto& [term, nodes] : hearing_) digest.add(term).add(std::uint64_t{nodes.size()});
  for (const auto& [call, place] : calls_) {
    digest.add(call.first).add(call.second).add(std::uint64_t{place});
  }
  for (const auto& [client, number] : fresh_) digest.add(client).add(number);
  digest.add(std::uint64_t{has_restarted_});
  history_.add_to(digest);
}

}  // namespace raft
