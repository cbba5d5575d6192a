#include "sim/explain.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/campaign_progress.hpp"
#include "sim/prints.hpp"
#include "sim/report.hpp"
#include "sim/sentences.hpp"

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
    const bool is_timing_right = plan.seed % 5 == 2 || plan.lines.size() == 100;
    return is_timing_right && has(plan, 7) ? violation("no-loss", 100) : RunResult();
  });
  EXPECT_TRUE(text.starts_with("Seed 0, shrunk from 99 requests and faults to 1:")) << text;
}

TEST_F(ExplainTest, DropsTheStartOfTheRun) {
  const std::string text = explained([](const Plan& plan) {
    const auto line = std::ranges::find(plan.lines, 90U, &Line::stream);
    if (line == plan.lines.end()) return RunResult();
    RunResult result = violation("no-loss", 0);
    result.simulated = line->at.time_since_epoch() + std::chrono::seconds(1);
    return result;
  });
  EXPECT_TRUE(text.contains("to 1:\n  4.687s  client 90 lost its connection\n")) << text;
}

TEST_F(ExplainTest, ShrinksACrash) {
  const std::string text = explained([](const Plan& plan) {
    if (has(plan, 7)) std::abort();
    return RunResult();
  });
  EXPECT_TRUE(text.contains("to 1:\n  7.000s  client 7 lost its connection\n\nbroken: abort"))
      << text;
}

TEST_F(ExplainTest, ACrashWhileShrinkingRulesOutOnlyThatPlan) {
  const std::string text = explained([](const Plan& plan) {
    if (!has(plan, 7)) std::abort();
    return violation("no-loss", 50);
  });
  EXPECT_TRUE(text.contains("to 1:\n  7.000s  client 7 lost its connection\n\nbroken: no-loss"))
      << text;
}

TEST_F(ExplainTest, TheShrunkPlanDoesNotDependOnTheNumberOfWorkers) {
  program_.run = [](const Plan& plan, Transcript*, Hashing) {
    const auto odd = std::ranges::count_if(plan.lines, [](auto& line) { return line.stream % 2; });
    return odd >= 3 ? violation("no-loss", 100) : RunResult();  // any three will do
  };
  const Plan alone = find_and_shrink(program_, plan_, 120, 1).value().plan;
  EXPECT_EQ(alone.lines.size(), 4U);
  EXPECT_EQ(print(find_and_shrink(program_, plan_, 120, 5).value().plan), print(alone));
}

TEST_F(ExplainTest, KeepsACauseThatComesAfterTheTimeOfItsViolation) {
  program_.run = [](const Plan& plan, Transcript*, Hashing) {
    return has(plan, 80) ? violation("no-loss", 50) : RunResult();
  };
  const Plan shrunk = find_and_shrink(program_, plan_, 120).value().plan;
  EXPECT_TRUE(has(shrunk, 80));
  EXPECT_EQ(shrunk.lines.size(), 2U);
}

TEST_F(ExplainTest, MoreEffortShrinksARunThatIsExpensive) {
  program_.run = [](const Plan& plan, Transcript*, Hashing) {
    RunResult result = has(plan, 7) && has(plan, 60) ? violation("no-loss", 100) : RunResult();
    result.events = 100'000;
    return result;
  };
  EXPECT_GT(find_and_shrink(program_, plan_, 120).value().plan.lines.size(), 3U);
  EXPECT_EQ(find_and_shrink(program_, plan_, 120, 1, 10).value().plan.lines.size(), 3U);
}

TEST_F(ExplainTest, GivesUpSoonIfEverySmallerRunHangs) {
  std::size_t tried = 0;
  const Trials trials = [&](const std::vector<Plan>& plans, core::Instant, const Accept&) {
    tried += plans.size();
    return std::vector(plans.size(), violation("hang", 0));
  };
  shrink({plan_, violation("no-loss", 100)}, trials, 1);
  EXPECT_LE(tried, 12U);
}

TEST(ShrinkProgress, ReportsNowAndThenAndEndsAtALimitThatGrowsWithTheEffort) {
  ShrinkProgress progress(2);
  EXPECT_EQ(progress.update(3, ShrinkProgress::interval_ms - 1), "");
  EXPECT_EQ(progress.update(5, ShrinkProgress::interval_ms), "shrinking: 5 smaller runs tried\n");
  EXPECT_EQ(progress.update(7, 599'000), "shrinking: 7 smaller runs tried\n");
  EXPECT_FALSE(progress.is_over());
  EXPECT_TRUE(progress.update(9, 600'000).contains("stopped after 600 s"));
  EXPECT_TRUE(progress.is_over());
}

TEST_F(ExplainTest, ShowsTheLastPrintsBetweenTheEvents) {
  std::string printed;
  set_print_source([&] { return std::exchange(printed, {}); });
  program_.run = [&](const Plan& plan, Transcript* transcript, Hashing) {
    for (int second = 1; second <= 60 && transcript != nullptr; ++second) {
      transcript->line(core::Instant(std::chrono::seconds(second)), "node 2", "takes", "timeout");
      printed += "step " + std::to_string(second) + "\n";
    }
    return has(plan, 49) ? violation("no-loss", 50) : RunResult();
  };
  const std::string text =
      explain(program_, plan_, find_and_shrink(program_, plan_, 120).value(), 120);
  set_print_source(nullptr);
  EXPECT_TRUE(text.contains(":\n  (11 earlier prints omitted)\n 12.000s  node 2 printed: step 12"))
      << text;
  EXPECT_TRUE(
      text.contains("step 49\n 49.000s  client 49 lost its connection\n"
                    " 50.000s  node 2 printed: step 50\n\nbroken"))
      << text;
}

TEST_F(ExplainTest, AnyAccountFitsOneScreen) {
  program_.narrate = [](const Plan&, const Finding&) {
    std::string words;
    for (int i = 0; i < 200; ++i) words += "two\nlines ";
    const std::vector<std::string> rows(100, words);
    return Account{words, std::vector<TimedEvent>(100, {{}, words}), rows, words, words};
  };
  const std::string text = explained([](const Plan&) { return violation("no-loss", 50); });
  EXPECT_EQ(std::ranges::count(text, '\n'), 40);
  EXPECT_LE(text.size(), 40U * 101);
  EXPECT_TRUE(text.contains("\nbroken: no-loss: it is gone\nrule: two lines")) << text;
}

TEST_F(ExplainTest, TheTextAndThePictureOmitTheSameWholeEvents) {
  program_.narrate = [](const Plan&, const Finding& finding) {
    const std::string two_rows = std::string(80, 'a') + " " + std::string(20, 'b');
    Report report;
    report.events.assign(50, {{}, two_rows, Moment::Kind::message, {{"n1", "n2", "vote"}}});
    return report.account(finding, {});
  };
  const std::string text = explained([](const Plan&) { return violation("no-loss", 50); });
  int omitted = 50;
  for (auto at = text.find("s  a"); at != std::string::npos; at = text.find("s  a", at + 1))
    --omitted;
  EXPECT_TRUE(text.contains("(" + std::to_string(omitted) + " earlier events omitted)\n  0.000s"))
      << text;
  const std::string json = explain_as_json(program_, plan_, {plan_, violation("no-loss", 50)}, 120);
  EXPECT_TRUE(json.contains("\"earlier\":" + std::to_string(omitted) + ","));
  for (int event = omitted; event < 50; ++event)
    EXPECT_TRUE(json.contains("\"event\":" + std::to_string(event) + ","));
}

TEST_F(ExplainTest, WrapsALongEventInsteadOfClippingIt) {
  program_.narrate = [](const Plan&, const Finding& finding) {
    Report report;
    const std::string text = std::string(90, 'a') + " " + std::string(150, 'b') + " the reply";
    report.events = {{core::Instant(std::chrono::seconds(1'200)), text}};
    return report.account(finding, {});
  };
  const std::string text = explained([](const Plan&) { return violation("no-loss", 50); });
  EXPECT_TRUE(text.contains("b the reply\n")) << text;
  EXPECT_FALSE(text.contains("...")) << text;
}

TEST(Sentences, DescribeWhatAFaultDid) {
  using std::chrono::milliseconds;
  const core::NodeId n2{2};
  EXPECT_EQ(sentence_of(Bridge{{n2, {3}}, n2, milliseconds(783)}),
            "a partition separated node 3 from all other nodes except node 2 for 783 ms");
  EXPECT_EQ(sentence_of(ClockJump{n2, milliseconds(-60'000)}),
            "node 2's wall clock jumped 60 s back");
  EXPECT_EQ(sentence_of(Loss{300'000, milliseconds(20)}),
            "for 20 ms, the network dropped each message with a probability of 30.0%");
  const Line pause{core::Instant(milliseconds(100)), 1, Pause{n2, false, milliseconds(900)}};
  const Line heal{core::Instant(milliseconds(400)), 2, Heal{{n2}}};
  EXPECT_EQ(sentence_of(as_run(pause, {pause, heal}).action), "node 2 was paused for 300 ms");
}

TEST(Report, SaysGoesWrongOnlyOfTheRejectedOutput) {
  const auto sent = [](std::uint64_t output, const char* place) {
    return Moment{{},
                  "",
                  Moment::Kind::message,
                  {{.from = "n1", .to = "n2", .label = "ack", .origins = {{{output}, place}}}}};
  };
  const auto mark_of = [&](const Evidence& evidence) {
    Report report;
    report.events = {sent(1, "node.py:10"), sent(2, "node.py:20")};
    report.mark(evidence, {}, {sent(3, "")});
    return std::to_string(report.cause.value_or(9)) + " " + report.mark_text(evidence.rejected);
  };
  EXPECT_EQ(mark_of({.rejected = {1}}), "0 goes wrong here (sent from node.py:10)");
  EXPECT_EQ(mark_of({.rejected = {3}}), "2 goes wrong here");
  EXPECT_EQ(mark_of({.is_overdue = true}), "2 noticed here");
}

TEST_F(ExplainTest, AnInvalidPlanIsAnError) {
  program_.run = [](const Plan&, Transcript*, Hashing) {
    return std::unexpected<std::string>("no such node");
  };
  EXPECT_EQ(find_and_shrink(program_, plan_, 120), std::unexpected<std::string>("no such node"));
}

}  // namespace
}  // namespace sim
