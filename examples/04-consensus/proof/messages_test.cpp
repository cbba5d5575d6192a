// The formats of the cluster: what an older node wrote, a newer one must read.
#include <gtest/gtest.h>

#include "messages_wire.hpp"
#include "wire/golden_test.hpp"

namespace raft {
namespace {

const std::vector<core::Peer> voters = {{{1}, "node-1:4410"}, {{2}, "node-2:4410"}};
const Members members{voters, {{{3}, "node-3:4410"}}, {}};
const Once once{{17}, 4};
const ForwardId forward_id{3, 8};
const SnapshotHead head{12, {2}, members, 5};
const SessionState session{{17}, 4, kv::Stored{9}, 11};

Entry entry(Payload payload) { return {{2}, std::move(payload)}; }

const std::vector<Entry> entries = {
    entry(Nothing{}),
    entry(Change{kv::Put{"a", core::Bytes("1"), 7}, once}),
    entry(Change{kv::Append{"a", core::Bytes("2")}}),
    entry(Change{kv::Delete{"a", {}}}),
    entry(OpenSession{}),
    entry(members),
    entry(Members{{{{1}, "a:1"}}, {}, voters}),
};

TEST(RaftMessages, KeepTheFormatOfRecordsOnDisk) {
  wire::Golden golden("records");
  golden.add("term and vote", TermAndVote{{2}, {1}});
  golden.add("entries of each kind", LogFrom{7, entries});
  golden.add("the beginning of a snapshot", head);
  golden.add("a session", session);
  golden.add("a piece of the store", MachinePart{kv::Piece(kv::Pair{"a", core::Bytes("1"), 9})});
  golden.add("its counter", MachinePart{kv::Piece(kv::Changes{9})});
  golden.add("as a record", Record(TermAndVote{{2}, {}}));
  golden.expect_every_alternative<Record>();
  golden.check();
}

TEST(RaftMessages, KeepTheFormatOfWhatNodesSay) {
  wire::Golden golden("messages");
  golden.add("request vote", RequestVote{{2}, 7, {1}, true});
  golden.add("voted", Voted{{2}, true});
  golden.add("append entries", AppendEntries{{2}, 6, {1}, {entry(Nothing{})}, 5, 9});
  golden.add("appended", Appended{{2}, 7, 9});
  golden.add("mismatch", Mismatch{{2}, 6, 5, {1}, 9});
  golden.add("stale", Stale{{2}});
  golden.add("request pre-vote", RequestPreVote{{2}, 7, {1}});
  golden.add("pre-voted", PreVoted{{1}, {2}, true});
  golden.add("forward", Forward{{2}, forward_id, ClientQuery{kv::Get{"a"}}});
  golden.add("forwarded", Forwarded{forward_id, Executed{kv::Missing{}}});
  golden.add("install snapshot", InstallSnapshot{{2}, 12, {2}, 1, true, {session}});
  golden.add("snapshot received", SnapshotReceived{{2}, 12, 2});
  golden.add("timeout now", TimeoutNow{{2}});
  golden.add("ping", Ping{{2}, 9, true});
  golden.add("not member", NotMember{{2}, 12});
  golden.add("rolled back", RolledBack{{2}, 12});
  golden.add("as a message", Message(Stale{{2}}));
  golden.expect_every_alternative<Message>();
  golden.check();
}

TEST(RaftMessages, KeepTheFormatOfCommandsAndResults) {
  wire::Golden golden("commands");
  golden.add("a change", ClientRequest{kv::Put{"a", core::Bytes("1"), {}}, once});
  golden.add("a question", ClientQuery{kv::Get{"a"}, Consistency::stale});
  golden.add("open a session", OpenSession{});
  golden.add("change members", ChangeMembers{{{{{4}, "a:1"}, MemberRole::learner}}});
  golden.add("transfer the leadership", TransferLeadership{{2}});
  golden.expect_every_alternative<Command>();
  for (const kv::Answer& answer :
       std::vector<kv::Answer>{kv::Stored{9}, kv::Found{core::Bytes("1"), 9}, kv::Missing{},
                               kv::Conflict{9}, kv::TooLarge{}}) {
    golden.add("executed: " + std::string(wire::name_of(answer)), Executed{answer});
  }
  for (const auto& known : wire::description<Refusal>.values) {
    golden.add("refused: " + std::string(known.name), Refused{known.value});
  }
  golden.add("unknown", Unknown{});
  golden.add("session opened", SessionOpened{{17}});
  golden.add("done", Done{});
  golden.expect_every_alternative<Result>();
  golden.check();
}

TEST(RaftMessages, KeepTheFormatOfTheConfig) {
  wire::Golden golden("config");
  Config config;
  config.self = {1};
  config.members = voters;
  golden.add("of a node", config);
  golden.add("silence", Silence{});
  golden.check();
}

}  // namespace
}  // namespace raft
