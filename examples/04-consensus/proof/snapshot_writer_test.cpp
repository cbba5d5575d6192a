// SnapshotWriter alone, without a cluster.
#include "snapshot_writer.hpp"

#include <gtest/gtest.h>

namespace raft {

namespace {

constexpr Index leaders_index = 9;

/// The node has begun its own snapshot, and then the leader's first chunk has arrived. Its log is
/// long enough to make a snapshot due even after the leader's snapshot has raised the threshold.
class DisplacedSnapshot : public testing::Test {
 protected:
  DisplacedSnapshot() {
    writer_.count_applied(2 * config_.snapshot_bytes);
    writer_.begin_saving({5, Term{1}, {SnapshotHead{}}, ScanOf<Machine>(machine_)}, {}, ready_);
    const SnapshotHead head{leaders_index, Term{1}, {}, 0};
    receive({Term{1}, leaders_index, Term{1}, 0, false, {head}});
  }

  void receive(const InstallSnapshot& chunk) { writer_.receive(config_, chunk, {}, {}, ready_); }

  SnapshotWriter::Finished persist_last_write() {
    return writer_.on_persisted(config_, ready_.writes.back().seq, machine_, {}, ready_);
  }

  Config config_;
  Machine machine_{config_.machine};
  SnapshotWriter::Ready ready_;
  SnapshotWriter writer_;
};

TEST_F(DisplacedSnapshot, IsDueAgainWhenTheLogOvertakesTheLeadersSnapshot) {
  EXPECT_FALSE(writer_.is_due(config_, leaders_index - 1, false));
  EXPECT_TRUE(writer_.is_due(config_, leaders_index, false));
}

TEST_F(DisplacedSnapshot, IsNotDueAfterTheLeadersSnapshotIsDurable) {
  receive({Term{1}, leaders_index, Term{1}, 1, true, {}});
  EXPECT_TRUE(std::holds_alternative<SnapshotWriter::Received>(persist_last_write()));
  EXPECT_FALSE(writer_.is_due(config_, leaders_index, false));
}

TEST_F(DisplacedSnapshot, IsDueAgainWhenTheLeadersSnapshotDoesNotFit) {
  writer_.on_room({false, {{.last_write = ready_.writes.back().seq, .abandoned = true}}});
  EXPECT_TRUE(writer_.is_due(config_, leaders_index - 1, false));
}

}  // namespace

}  // namespace raft
