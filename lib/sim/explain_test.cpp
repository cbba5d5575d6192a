#include "sim/explain.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>

namespace sim {
namespace {

class ExplainTest : public testing::Test {
 protected:
  /// Line n, at second n, disconnects client n.
  ExplainTest() {
    plan_.system = "toy";
    plan_.options = "options{}";
    for (std::uint32_t n = 1; n <= 100; ++n) {
      plan_.lines.push_back({core::Instant(std::chrono::seconds(n)), n, Cut{{n}}});
    }
    plan_.lines.back().action = Heal{{{1}}};
    program_.promises = {{"no-loss", "Nothing is lost."}};
  }

  static bool has(const Plan& plan, std::uint64_t line) {
    return std::ranges::count(plan.lines, line, &Line::stream) > 0;
  }

  static RunResult violation(const std::string& checker, int second) {
    RunResult result;
    result.checker = checker;
    result.what = "it is gone";
    result.simulated = std::chrono::seconds(second);
    return result;
  }

  std::string explained(const std::function<RunResult(const Plan&)>& run) {
    program_.run = [run](const Plan& plan, Transcript*, Hashing) { return run(plan); };
    return explain(program_, plan_, find_and_shrink(program_, plan_, 120).value(), 120);
  }

  Plan plan_;
  Program program_;
};

TEST_F(ExplainTest, KeepsTheLinesWithoutWhichTheFailureVanishesChangesOrComesLater) {
  const std::string text = explained([](const Plan& plan) {
    if (!has(plan, 7)) return RunResult();
    return violation(has(plan, 20) ? "no-loss" : "other", has(plan, 41) ? 50 : 101);
  });
  EXPECT_EQ(text,
            "Seed 0, shrunk from 99 requests and faults to 3:\n"
            "  7.000s  client 7 lost its connection\n"
            " 20.000s  client 20 lost its connection\n"
            " 41.000s  client 41 lost its connection\n\n"
            "broken: no-loss: it is gone\n"
            "rule: Nothing is lost.\n");
}

TEST_F(ExplainTest, TriesOtherSeedsToDropLinesThatOnlyAffectTiming) {
  const std::string text = explained([](const Plan& plan) {
    const bool is_timing_right = plan.seed == 2 || plan.lines.size() == 100;
    return is_timing_right && has(plan, 7) ? violation("no-loss", 100) : RunResult();
  });
  EXPECT_TRUE(text.starts_with("Seed 0, shrunk from 99 requests and faults to 1:")) << text;
}

TEST_F(ExplainTest, ShrinksACrash) {
  const std::string text = explained([](const Plan& plan) {
    if (has(plan, 7)) std::abort();
    return RunResult();
  });
  EXPECT_TRUE(text.contains("to 1:\n  7.000s  client 7 lost its connection\n\nbroken: abort"))
      << text;
}

TEST_F(ExplainTest, ACrashWhileShrinkingLeavesTheEndOfTheOriginalRun) {
  const std::string text = explained([](const Plan& plan) {
    if (!has(plan, 7)) std::abort();
    return violation("no-loss", 50);
  });
  EXPECT_TRUE(text.starts_with("Seed 0:\n  (15 earlier events omitted)\n 16.000s")) << text;
  EXPECT_TRUE(text.contains("client 50 lost its connection\n\nbroken: no-loss")) << text;
}

TEST_F(ExplainTest, AnyAccountFitsOneScreen) {
  program_.narrate = [](const Plan&, const Finding&) {
    std::string words;
    for (int i = 0; i < 200; ++i) words += "two\nlines ";
    const std::vector<std::string> rows(100, words);
    return Account{words, rows, rows, words, words};
  };
  const std::string text = explained([](const Plan&) { return violation("no-loss", 50); });
  EXPECT_EQ(std::ranges::count(text, '\n'), 40);
  EXPECT_LE(text.size(), 40U * 101);
  EXPECT_TRUE(text.contains("\nbroken: no-loss: it is gone\nrule: two lines")) << text;
}

TEST_F(ExplainTest, AnInvalidPlanIsAnError) {
  program_.run = [](const Plan&, Transcript*, Hashing) {
    return std::unexpected<std::string>("no such node");
  };
  EXPECT_EQ(find_and_shrink(program_, plan_, 120), std::unexpected<std::string>("no such node"));
}

}  // namespace
}  // namespace sim
