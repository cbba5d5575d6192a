// Invariants: what a restart would recover. A snapshot that is wrong, or frees too much of the log,
// harms only a node that restarts before its next snapshot, which few runs do. So whenever a
// snapshot commits, a second core is started from a copy of the disk and compared with the node.
#include "invariants.hpp"

namespace raft {

void Invariants::track_disk(const Step& step, Before& before) {
  core::Recovered<Protocol>& contents = before.disk.contents;
  if (const auto* start = std::get_if<core::Start<Protocol>>(&step.input)) {
    contents = start->recovered;
  }
  for (const auto& write : step.ready.writes) {
    const bool is_bulk = write.lane == core::Lane::bulk;
    if (write.seq <= (is_bulk ? contents.last_bulk : contents.last_control)) continue;
    // A commit may still be abandoned, so it frees the log only when it is durable.
    before.disk.persist({write.lane, write.seq, write.kind, contents.covered, write.records});
    if (write.kind == core::WriteKind::commit) before.last_commit = write;
  }
  const auto* persisted = std::get_if<core::Persisted>(&step.input);
  if (persisted == nullptr || persisted->lane != core::Lane::bulk) return;
  if (persisted->seq != before.last_commit.seq) return;
  contents.covered = before.last_commit.covers;
  std::erase_if(contents.log, [&](const auto& write) { return write.seq <= contents.covered; });
  check_recovery(step, contents);
}

void Invariants::check_recovery(const Step& step, const core::Recovered<Protocol>& disk) {
  const Raft& raft = step.raft;
  Raft restarted(config_, 0);
  Ready unused;
  restarted.step({}, core::Start<Protocol>{disk, 1}, unused);
  const Log& log = restarted.log();
  const std::string saved = "saved a snapshot of " + index_label(log.base_index());
  const auto report_loss = [&](const std::string& what) {
    report(Rule::persistent_state, step, saved + ", after which a restart would recover " + what);
  };
  if (restarted.current_term() != raft.current_term() ||
      restarted.voted_for() != raft.voted_for()) {
    return report_loss("another term or vote");
  }
  const Position last{log.last_term(), log.last_index()};
  if (last != step.last_entry()) {
    return report_loss("a log that ends at " + label(last) + " instead of " +
                       label(step.last_entry()));
  }
  for (Index index = raft.log().base_index() + 1; index <= last.index; ++index) {
    if (index <= log.base_index() || log.at(index) == raft.log().at(index)) continue;
    return report_loss("another entry at " + index_label(index));
  }
  if (restarted.members() != raft.members() || restarted.members_index() != raft.members_index()) {
    return report_loss("another configuration");
  }
  check_state(step, restarted, "saved a snapshot of ");
}

}  // namespace raft
