// The parts of an explanation other than its timeline, which task_story_test.cpp covers.
#include "explanation.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <string>

#include "difference.hpp"
#include "messages_wire.hpp"
#include "promises.hpp"
#include "sim/text.hpp"

namespace queue {
namespace {

std::string contrast_of(const Result& actual, const Result& expected) {
  return contrast(sim::to_text(actual), sim::to_text(expected));
}

TaskInfo letter_of(std::uint64_t task, std::uint32_t attempts, const std::string& payload = "") {
  TaskInfo info;
  info.task = TaskId{task};
  info.queue = "mail";
  info.attempts = attempts;
  info.payload = core::Bytes(payload);
  return info;
}

TEST(QueueExplanation, EachRuleCitesASectionOfTheBook) {
  for (const sim::RuleText& rule : rule_texts()) {
    std::ifstream file(LAB_ROOT "/" + std::string(rule.page));
    const std::string page(std::istreambuf_iterator<char>(file), {});
    EXPECT_TRUE(page.contains("# " + std::string(rule.section) + "\n")) << rule.name;
  }
}

TEST(QueueExplanation, EachPromiseHasAReading) {
  for (const sim::Promise& promise : all_promises) {
    EXPECT_NE(account_of({std::string(promise.name), ""}, {}).reading, "") << promise.name;
  }
}

TEST(QueueDifference, NamesTheFieldItsTaskAndBothValues) {
  const std::string payload = R"({"a": [1], "b": "} task=9"})";
  EXPECT_EQ(contrast_of(DeadLetters{{letter_of(1, 3, payload), letter_of(7, 2)}, false},
                        DeadLetters{{letter_of(1, 3, payload), letter_of(7, 3)}, false}),
            "has attempts=2 for task 7; expected attempts=3");
}

TEST(QueueDifference, AFieldAfterAListBelongsToNoTask) {
  EXPECT_EQ(
      contrast_of(DeadLetters{{letter_of(7, 3)}, false}, DeadLetters{{letter_of(7, 3)}, true}),
      "has more=false; expected more=true");
}

TEST(QueueDifference, NamesAMissingEntry) {
  EXPECT_EQ(contrast_of(DeadLetters{}, DeadLetters{{letter_of(7, 3)}, false}),
            "has nothing more; expected task_info{task=7 ...");
}

TEST(QueueDifference, ShowsValuesOfDifferentTypesWhole) {
  EXPECT_EQ(contrast_of(Done{}, Refused{Refusal::stale_lease}),
            "is done; expected refused{reason=stale_lease}");
}

TEST(QueueDifference, ShowsWhereLongPayloadsDiffer) {
  const std::string same(500, '-');
  EXPECT_EQ(contrast_of(letter_of(7, 3, same + "a" + same), letter_of(7, 3, same + "b" + same)),
            "has payload=...----------a---------... for task 7; "
            "expected payload=...----------b---------...");
}

}  // namespace
}  // namespace queue
