#include "promises.hpp"

#include "core/overloaded.hpp"
#include "work.hpp"

namespace store {

Promises::Promises(const Options& options) : nodes_(options.nodes) {}

// ---- What clients see ---------------------------------------------------------------------------

void Promises::on_submit(sim::ClientId client, const Asked& asked) {
  if (asked.number >= first_fresh_number) fresh_.insert({client, asked.number});
}

void Promises::on_answer(core::Instant at, sim::ClientId client,
                         const core::Answer<ClientProtocol>& answer) {
  broken(Guarantee::values_as_written, answers_.answer(at, client, answer));
}

void Promises::on_outcome(sim::ClientId client, const Learned& learned) {
  broken(Guarantee::never_older, answers_.outcome(client, learned));
  if (is_served(learned.result)) fresh_.erase({client, learned.number});
}

void Promises::on_client_crash(sim::ClientId client) {
  answers_.crash(client);
  std::erase_if(fresh_, [&](const auto& work) { return work.first == client; });
}

// ---- What nodes do ------------------------------------------------------------------------------

void Promises::on_step(core::NodeId node, const core::Input<Protocol>& input,
                       const core::Ready<Protocol>&) {
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>& start) {
                   know_disks_ = start.disk.has_value();
                   disks_.start(node, start.recovered);
                 },
                 [&](const core::Persisted& persisted) { disks_.persisted(node, persisted); },
                 [&](const core::Request<Protocol>& request) {
                   const auto open = [](const auto& asked) { return Open{asked.key, asked.level}; };
                   open_[{request.session, request.request}] = std::visit(open, request.command);
                 },
                 [](const auto&) {},
             },
             input);
}

void Promises::on_ready(core::NodeId node, const core::Ready<Protocol>& ready) {
  for (const core::Write<Protocol>& write : ready.writes) {
    disks_.write(node, write);
    if (write.kind == core::WriteKind::commit) ++snapshots_;
  }
  for (const core::Send<Protocol>& sent : ready.messages) {
    const Replicate* replicate = std::get_if<Replicate>(&sent.message);
    if (replicate != nullptr) epochs_.insert(replicate->epoch);
    if (std::holds_alternative<Repair>(sent.message)) ++repaired_;
    if (std::holds_alternative<Forward>(sent.message)) ++forwarded_;
  }
  for (const core::Reply<Protocol>& reply : ready.replies) see_reply(node, reply);
}

void Promises::see_reply(core::NodeId node, const core::Reply<Protocol>& reply) {
  const auto open = open_.find({reply.session, reply.request});
  if (open == open_.end()) return;
  const auto [key, level] = open->second;
  open_.erase(open);
  const auto version = version_in(reply.result);
  // A read at level one tells what this node has, and it may be no member any more.
  const bool is_own_copy = level == Level::one && !std::holds_alternative<Written>(reply.result);
  if (!version || is_own_copy) return;
  const std::uint64_t disks = disks_.count(key, *version);
  if (disks >= disks_needed(level)) return;
  broken(Guarantee::on_enough_disks, "node " + std::to_string(node.value) + " answers " + key +
                                         " " + to_text(*version) + ", which is on the disks of " +
                                         std::to_string(disks) + " nodes, not of " +
                                         std::to_string(disks_needed(level)));
}

std::uint64_t Promises::disks_needed(Level level) const {
  switch (level) {
    case Level::one:
      return 1;
    case Level::quorum:
      return nodes_ / 2 + 1;
    case Level::all:
      return nodes_;
  }
  return nodes_;
}

// ---- The end ------------------------------------------------------------------------------------

std::optional<std::string> Promises::unserved() const {
  if (!is_judged(Guarantee::copies_agree)) return {};  // then a run waits for nobody
  if (!fresh_.empty()) {
    return "client " + std::to_string(fresh_.begin()->first.value) + " has no answer to its work " +
           std::to_string(fresh_.begin()->second);
  }
  return disks_.difference(healed_);
}

void Promises::on_overdue() { broken(Guarantee::copies_agree, unserved()); }

void Promises::at_end() { broken(Guarantee::linearizable, answers_.not_linearizable()); }

std::vector<sim::Tally> Promises::tallies() const {
  return {{"epoch-led", epochs_.size()},
          {"copy-repaired", repaired_},
          {"write-forwarded", forwarded_},
          {"snapshot-saved", snapshots_}};
}

void Promises::add_to(core::Digest& digest) const {
  answers_.add_to(digest);
  disks_.add_to(digest);
  for (const auto& [client, number] : fresh_) digest.add(client).add(number);
}

}  // namespace store
