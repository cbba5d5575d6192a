// A node in a case that the simulator reaches too rarely.
#include "store.hpp"

#include <gtest/gtest.h>

#include <chrono>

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

}  // namespace
}  // namespace store
