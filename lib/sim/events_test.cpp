#include "sim/events.hpp"

#include <gtest/gtest.h>

#include "sim/toy_test.hpp"

namespace sim::test {
namespace {

TEST(EventsTest, ConvertsEveryPartOfTheTextForm) {
  EXPECT_EQ(json_of_text(R"(a{n=-1 t=2ms on=true lane=bulk message=ping l=[b{s="\"\x0a"} 3]})"),
            R"({"type":"a","n":-1,"t":2000,"on":true,"lane":"bulk","message":{"type":"ping"},)"
            R"("l":[{"type":"b","s":"\"\u000a"},3]})");
  EXPECT_EQ(json_of_text(R"(a{result=error:unknown s="x"...(9 bytes) n=9007199254740993})"),
            R"({"type":"a","result":{"error":"unknown"},"s":"x...","n":"9007199254740993"})");
  for (const char* text : {"", "two words", "a{", "a{b}", "[1", "\"x"}) {
    EXPECT_EQ(json_of_text(text), std::nullopt) << text;
  }
}

/// The events of `plan`. Recording them must not change the run.
std::string events_of(const Plan& plan) {
  std::string events;
  Transcript transcript = Transcript::of_events([&](std::string_view line) { events += line; });
  auto world = ToyWorld::make(plan).value();
  world.tell(&transcript);
  world.run();
  EXPECT_EQ(world.hash(), run_toy(plan).result.hash);
  return events;
}

Plan short_plan(const std::string& lines) {
  return parse_plan(
             "sim-plan 1\nsystem toy\nseed 1\noptions\nconditions{peer_min=3ms}\n"
             "10ms #8 client 1: add{number=7}\n" +
             lines + "1s #9 end\n")
      .value();
}

/// When the first message from node 1 to node 2 has an event of this kind, or -1.
std::int64_t time_of_first_message(const std::string& events, const std::string& kind) {
  const std::size_t found =
      events.find(kind + R"(","data":{"type":"message","from":1,"to":2,"lane":"bulk","number":0})");
  if (found == std::string::npos) return -1;
  return std::stoll(events.substr(events.rfind("\"at\":", found) + 5));
}

TEST(EventsTest, AShortPlanStopsAtItsEndAndReportsEveryKindOfActivity) {
  const Plan plan = short_plan("");
  const RunResult result = judge_toy(plan);
  EXPECT_EQ(result.checker, "");
  EXPECT_EQ(result.simulated, seconds(1));
  const std::string events = events_of(plan);
  for (const std::string kind : {"cluster", "up", "connect", "call", "input", "write", "send",
                                 "timer", "reply", "outcome", "fault"}) {
    EXPECT_TRUE(events.contains("\"kind\":\"" + kind)) << kind;
  }
}

TEST(EventsTest, OneMessageCanBeDroppedOrDelayed) {
  const std::string plain = events_of(short_plan(""));
  const std::int64_t arrival = time_of_first_message(plain, "arrive");
  EXPECT_EQ(arrival, time_of_first_message(plain, "depart") + 3'000);
  const std::string id = "from=1 to=2 lane=bulk number=0";
  const std::string dropped = events_of(short_plan("10ms #1 drop{" + id + "}\n"));
  EXPECT_EQ(time_of_first_message(dropped, "arrive"), -1);
  EXPECT_EQ(time_of_first_message(dropped, "lost"), arrival);
  const std::string delayed = events_of(short_plan("10ms #1 delay{" + id + " by=200ms}\n"));
  EXPECT_EQ(time_of_first_message(delayed, "arrive"), arrival + 200'000);
  EXPECT_FALSE(ToyWorld::make(short_plan("10ms #1 drop{from=1 to=9 lane=bulk number=0}\n")));
}

TEST(EventsTest, ATimeoutLineFiresTheTimerAtOnce) {
  const std::string fired = R"({"at":30000,"node":1,"kind":"input","data":{"type":"timeout"}})";
  EXPECT_FALSE(events_of(short_plan("")).contains(fired));
  EXPECT_TRUE(events_of(short_plan("30ms #1 timeout{node=1}\n")).contains(fired));
}

}  // namespace
}  // namespace sim::test
