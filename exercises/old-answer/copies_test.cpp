// What the exercise asks for, tried on three nodes, by hand: with the tools of
// exercises/harness/store/bench.hpp.
#include "bench.hpp"

namespace store {

namespace {

/// Three nodes have the same album, and then a new value is on node 3 alone: it leads, and is cut
/// off while it writes.
Bench half_written() {
  Bench bench(3);
  bench.pass(3s);
  bench.accepts(put("alps", "old.jpg"), 3);
  bench.cut(3);
  bench.does_not_accept(put("alps", "new.jpg"), 3, "Only node 3 has this write.");
  bench.cut(3, false);
  return bench;
}

constexpr std::string_view needs_repair =
    "Only node 3 has new.jpg. A quorum read can return it once a majority has been repaired.";

// The newer version has the higher epoch, but the lower number.
const Entry older{"alps", {3, 2'000}, core::Bytes("old.jpg")};
const Entry newer{"alps", {5, 1}, core::Bytes("new.jpg")};

/// Node 1 has the first entry, node 2 the second, and so on. No time passes afterward, so
/// anti-entropy repairs nothing.
Bench with_replicas(const std::vector<Entry>& entries) {
  Bench bench(static_cast<std::uint32_t>(entries.size()));
  bench.pass(200ms);
  for (std::uint32_t node = 1; node <= entries.size(); ++node) {
    const Entry& entry = entries[node - 1];
    exercise::tell("node " + std::to_string(node) + " has " +
                   (entry.value ? Bench::shown(entry.value->view()) : "a tombstone") +
                   ", version " + Bench::dotted(entry.version));
    bench.inject(node == 1 ? 2 : 1, node, Repair{0, entry});
  }
  return bench;
}

/// Node 1 reads, and only node 2 has `newest`. The read needs every disk up to `last`.
void expect_write_back(std::uint32_t nodes, Level level, std::uint32_t last, const Entry& newest) {
  std::vector<Entry> entries(nodes, older);
  entries[1] = newest;
  Bench bench = with_replicas(entries);
  for (std::uint32_t node = last; node <= nodes; ++node) bench.stall_disk(node);
  bench.duplicate_messages();
  const std::string disks = " of " + std::to_string(nodes) + " disks have the newest version.";
  const auto reads = {bench.request(Get{"alps", level}),
                      bench.request(Get{"alps", level, newest.version})};
  for (const auto read : reads) {
    bench.expect_reply(read, "no reply", "Only " + std::to_string(last - 1) + disks);
  }
  bench.resume_disk(last);
  for (const auto read : reads) {
    bench.expect_reply(read,
                       newest.value ? "Found " + Bench::shown(newest.value->view()) : "Missing",
                       "Both reads must finish now, because " + std::to_string(last) + disks);
  }
}

}  // namespace

TEST(OldAnswer, AQuorumReadReturnsTheNewestVersion) {
  Bench bench = half_written();
  bench.finds(Get{"alps"}, "new.jpg", 3, needs_repair);
}

TEST(OldAnswer, AReadRepairsAStaleReplica) {
  Bench bench = half_written();
  bench.ask(Get{"alps"}, 3);
  bench.finds(Get{"alps", Level::one}, "new.jpg", 1,
              "The quorum read saw that node 1 is stale, so it must have repaired it.");
}

TEST(OldAnswer, ALaterReadNeverReturnsAnOlderValue) {
  Bench bench = half_written();
  bench.finds(Get{"alps"}, "new.jpg", 3, needs_repair);
  bench.kill(3);
  bench.finds(Get{"alps"}, "new.jpg", 1,
              "Once a quorum read has returned the new photo, no later one may return the old.");
}

TEST(OldAnswer, AReadWaitsForTheVersionThatItsClientHasSeen) {
  Bench bench = half_written();
  const Version seen = bench.finds(Get{"alps", Level::one}, "new.jpg", 3);
  bench.finds(Get{"alps", Level::one, seen}, "new.jpg", 1,
              "A read is not done while its newest version is older than the client has seen.");
  bench.finds(Get{"alps", Level::one}, "new.jpg", 1,
              "Node 1 returned the new value without storing it. A read is not done until this "
              "node has the newest version.");
}

TEST(OldAnswer, AQuorumReadWaitsForAMajorityOfDisks) {
  expect_write_back(5, Level::quorum, 3, newer);
}

TEST(OldAnswer, AReadAtLevelAllWaitsForEveryDisk) { expect_write_back(4, Level::all, 4, newer); }

TEST(OldAnswer, ATombstoneIsWrittenBackLikeAValue) {
  expect_write_back(4, Level::quorum, 3, {"alps", {3, 2'001}, {}});
}

TEST(OldAnswer, TheCoordinatorMustHaveTheVersionOnItsOwnDisk) {
  Bench bench = with_replicas({older, newer, newer});
  bench.stall_disk(1);
  const auto reads = {bench.request(Get{"alps"}), bench.request(Get{"alps"}),
                      bench.request(Get{"alps", Level::one, newer.version})};
  for (const auto read : reads) {
    bench.expect_reply(read, "no reply",
                       "Node 1 coordinates the read, and its disk lacks new.jpg.");
  }
  bench.resume_disk(1);
  for (const auto read : reads) {
    bench.expect_reply(read, "Found \"new.jpg\"", "Every disk has new.jpg, so all reads are done.");
  }
}

TEST(OldAnswer, AReadWaitsForNoMoreNodesThanItNeeds) {
  Bench bench = with_replicas({newer, older, newer, newer, older});
  bench.stall_disk(2);
  bench.cut(5);
  bench.finds(Get{"alps"}, "new.jpg", 1, "Three of five disks have new.jpg, which is enough.");
  bench.misses(Get{"rome"}, 1, "A majority agrees that nobody has written rome.");
  bench.finds(Get{"alps", Level::one}, "old.jpg", 5, "At level one, a node's own disk is enough.");
}

TEST(OldAnswer, ASlowNodeDoesNotHoldUpTheRepairOfTheOthers) {
  Bench bench = with_replicas({older, older, newer, older, older});
  for (const std::uint32_t node : {2U, 5U}) bench.stall_disk(node);
  bench.finds(Get{"alps"}, "new.jpg", 1,
              "Nodes 1 and 4 have replied and can be repaired. With node 3, that is a majority.");
}

TEST(OldAnswer, EveryStaleNodeThatHasRepliedIsRepaired) {
  Bench bench = with_replicas({newer, older, older, older, older, older, older});
  for (const std::uint32_t node : {2U, 4U, 6U}) bench.stall_disk(node);
  bench.finds(Get{"alps"}, "new.jpg", 1,
              "A majority needs nodes 1, 3, 5 and 7. The read cannot know whose disk is slow, so "
              "it must send a repair to every stale node.");
}

TEST(OldAnswer, ALateReplyCanBringAnEvenNewerVersion) {
  const Entry newest{"alps", {5, 2}, core::Bytes("")};
  Bench bench = with_replicas({older, newer, older, older, newest});
  bench.cut(4);
  bench.finds(Get{"alps"}, "", 1,
              "Node 5 replied last, with version 5.2. Nodes that were already sent 5.1 need "
              "another repair.");
}

TEST(OldAnswer, AReadReturnsNothingOlderThanItsClientHasSeen) {
  Bench bench = with_replicas({older, older, newer});
  bench.cut(3);
  for (const Level level : {Level::one, Level::quorum}) {
    bench.expect_reply(bench.request(Get{"alps", level, newer.version}), "no reply",
                       "The client has seen version 5.1, and no reachable node has that yet.");
    bench.finds(Get{"alps", level, older.version}, "old.jpg", 1,
                "The client has seen exactly this version, which is new enough.");
  }
  bench.expect_reply(bench.request(Get{"rome", Level::quorum, {3, 1}}), "no reply",
                     "The client has seen version 3.1 of rome, so it must not be told Missing.");
  bench.finds(Get{"alps", Level::one, older.version}, "new.jpg", 3,
              "Versions compare by epoch first, so 5.1 is newer than 3.2000.");
}

}  // namespace store
