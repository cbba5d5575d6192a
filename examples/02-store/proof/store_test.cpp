// A node in a case that the simulator reaches too rarely.
#include "store.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

namespace store {
namespace {

/// The number of the first read after a start at `wall`. Each start finds the same disk.
Number first_number(std::chrono::seconds wall) {
  Store node({.self = {1}, .members = {{{1}, "a"}, {{2}, "b"}, {{3}, "c"}}}, 0);
  core::Now now;
  now.wall += wall;
  core::Start<Protocol> start;
  start.incarnation = 2;
  Ready started;
  node.step(now, start, started);
  Ready ready;
  const Get get{.key = "alps", .level = Level::one, .at_least = {1, 1}};
  node.step(now, core::Request<Protocol>{{1}, {1}, get}, ready);
  return std::get<Ask>(ready.messages.at(0).message).number;
}

TEST(RestoredStore, DoesNotRepeatTheNumbersOfItsEarlierRequests) {
  EXPECT_NE(first_number(std::chrono::seconds(10)), first_number(std::chrono::seconds(13)));
}

/// Node 2 of two, whose disk is durable at once. Node 1 promises whatever it is asked.
class DeposedLeader : public testing::Test {
 protected:
  void step(const Input& input) {
    Ready ready;
    node_.step(now_, input, ready);
    for (const auto& reply : ready.replies) results_.push_back(reply.result);
    for (const auto& write : ready.writes) step(core::Persisted{write.lane, write.seq});
    for (const auto& sent : ready.messages) {
      if (const auto* stand = std::get_if<Stand>(&sent.message)) receive(Promised{stand->epoch});
    }
  }

  void receive(const Message& message) { step(core::Receive<Protocol>{{1}, message}); }

  Result put(const std::string& photo) {
    step(core::Request<Protocol>{{1}, {1}, Put{"alps", core::Bytes(photo), Level::one}});
    return results_.at(results_.size() - 1);
  }

  Store node_{{.self = {2}, .members = {{{1}, "a"}, {{2}, "b"}}}, 0};
  core::Now now_;
  std::vector<Result> results_;
};

TEST_F(DeposedLeader, RejectsPutsAfterARepairFromALaterEpoch) {
  step(core::Start<Protocol>{{}, 1});
  for (int i = 0; i < 10; ++i) {
    now_.mono = node_.next_timeout().value();
    receive(Heartbeat{});
    step(core::Timeout{});
  }
  ASSERT_EQ(put("lake.jpg"), Result(Written{{2, 1}}));
  receive(Repair{1, {"alps", {3, 1}, core::Bytes("peak.jpg")}});
  EXPECT_EQ(put("sunset.jpg"), Result(Refused{Refusal::no_leader}));
}

}  // namespace
}  // namespace store
