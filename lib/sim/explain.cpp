#include "sim/explain.hpp"

#include <algorithm>
#include <cstdio>
#include <deque>
#include <optional>
#include <utility>

#include "sim/campaign_progress.hpp"
#include "sim/prints.hpp"
#include "sim/report.hpp"
#include "sim/sentences.hpp"
#include "sim/text.hpp"
#include "sim/workers.hpp"
#include "wire/to_json.hpp"

namespace sim {
namespace {

using Rows = std::vector<std::string>;

constexpr std::size_t max_columns = 100;
constexpr std::string_view invalid_plan = "invalid-plan";

// ---- Running a core that may crash --------------------------------------------------------------

/// What `make` returns, or nothing if its process died.
std::optional<std::string> text_from_child(std::uint32_t max_seconds,
                                           const std::function<std::string()>& make) {
  Workers child(1, max_seconds, [&](const std::string&) {
    RunResult sent;
    sent.what = make();
    return sent;
  });
  const RunResult received = child.run({1, [](std::uint64_t) { return std::string(); }}).at(0);
  return received.violated() ? std::nullopt : std::optional(received.what);
}

bool has_crashed(const RunResult& run) { return run.checker == "abort" || run.checker == "crash"; }

// ---- What happened ------------------------------------------------------------------------------

Account account_of_plan(const Failure& failure) {
  Account account;
  for (const Line& line : failure.plan.lines) {
    const bool happened = has_died(failure.result)
                              ? !std::holds_alternative<Heal>(line.action)
                              : line.at <= core::Instant(failure.result.simulated);
    if (!happened) continue;
    account.events.push_back(timed(line.at, sentence_of(as_run(line, failure.plan.lines).action)));
  }
  return account;
}

/// The most detailed account that the system offers.
Account account_of(const Program& program, const Failure& failure) {
  const RunResult& result = failure.result;
  if (program.narrate)
    return program.narrate(failure.plan, {result.checker, result.what, result.about});
  Account account = account_of_plan(failure);
  if (program.tell && result.about) {
    if (const auto story = program.tell(failure.plan, *result.about)) {
      account.events.clear();
      for (const std::string& line : story->lines) account.events.push_back({{}, line});
    }
  } else if (failure.plan.lines.empty()) {  // an exercise without a network: a short transcript
    const std::string end = seconds(core::Instant(result.simulated));
    Transcript transcript(false, [&](std::string_view line) {
      if (line.substr(0, end.size()) > end) return;
      account.events.push_back({{}, std::string(line.substr(0, line.find('\n')))});
    });
    const bool ran = program.run(failure.plan, &transcript, Hashing::without).has_value();
    core::require(ran, "a plan that ran once runs again");
    transcript.flush_prints();
  }
  return account;
}

/// For an account without a report of its own: its rows, without their times and padding.
std::string report_of_rows(const Account& account, const Finding& finding, core::Instant at) {
  Report report;
  for (const TimedEvent& row : account.events) {
    const std::size_t time_end = row.text.find("s  ");
    std::string text = row.text.substr(time_end == std::string::npos ? 0 : time_end + 3);
    const auto padding =
        std::ranges::unique(text, [](char a, char b) { return a == ' ' && b == ' '; });
    text.erase(padding.begin(), padding.end());
    report.events.push_back({row.at, std::move(text)});
  }
  return report.json(finding, at);
}

/// The last lines that the core printed before the violation. A short transcript has them already.
std::vector<TimedEvent> prints_of(const Program& program, const Failure& failure) {
  if (!has_print_source() || failure.plan.lines.empty()) return {};
  std::deque<TimedEvent> prints;
  std::uint64_t omitted = 0;
  Transcript transcript =
      Transcript::of_prints([&](core::Instant at, std::string_view who, std::string_view text) {
        if (at > core::Instant(failure.result.simulated)) return;
        prints.push_back(timed(at, std::string(who) + " printed: " + std::string(text)));
        if (prints.size() <= max_explanation_prints) return;
        prints.pop_front();
        ++omitted;
      });
  first_violation(program, failure.plan, core::Instant::max(), &transcript);
  transcript.flush_prints();
  if (omitted > 0) {
    prints.front().text = "  (" + std::to_string(omitted + 1) + " earlier prints omitted)";
  }
  return {prints.begin(), prints.end()};
}

// ---- Fitting it on a screen ---------------------------------------------------------------------

/// Appends `text` as up to four rows.
void append_wrapped(std::string text, Rows& rows) {
  for (int row = 1; row < 4 && text.size() > max_columns; ++row) {
    const std::size_t space = text.rfind(' ', max_columns);
    if (space == std::string::npos || space < 2) break;
    rows.push_back(text.substr(0, space));
    text.replace(0, space, 1, ' ');
  }
  rows.push_back(std::move(text));
}

std::string heading_of(const Plan& original, const Failure& failure, const Account& account) {
  const std::string seed = "Seed " + std::to_string(original.seed);
  if (!account.title.empty()) return seed + ", " + account.title + ":";
  if (failure.plan.lines.size() == original.lines.size()) return seed + ":";
  if (failure.plan.lines.size() == 1)
    return seed + ", which fails even without its faults and its random requests:";
  return seed + ", shrunk from " + std::to_string(original.lines.size() - 1) +
         " requests and faults to " + std::to_string(failure.plan.lines.size() - 1) + ":";
}

/// A failed check of the standard library begins with three lines of template arguments.
std::string cause_of(const RunResult& result) {
  const std::size_t assertion = result.what.find("Assertion '");
  if (!has_crashed(result) || assertion == std::string::npos) return result.what;
  return "an invalid access, such as an index out of range: " + result.what.substr(assertion);
}

std::string rule_of(const Program& program, const RunResult& result, const Account& account) {
  const auto promise = std::ranges::find(program.promises, result.checker, &Promise::name);
  if (!account.rule.empty() || promise == program.promises.end()) return account.rule;
  return std::string(promise->sentence);
}

Rows conclusion_of(const RunResult& result, const Account& account) {
  constexpr std::size_t max_state_rows = 12;
  Rows rows = account.state;
  rows.resize(std::min(rows.size(), max_state_rows));
  if (!rows.empty()) rows.emplace(rows.begin());
  rows.emplace_back();
  append_wrapped("broken: " + result.checker + ": " + cause_of(result), rows);
  if (!account.rule.empty()) append_wrapped("rule: " + account.rule, rows);
  if (!account.reading.empty()) append_wrapped("read: " + account.reading, rows);
  return rows;
}

/// Replaces the earliest events with their count until `space` rows are left. Returns that count.
std::size_t omit_earliest(std::vector<TimedEvent>& rows, std::size_t space) {
  if (rows.size() <= space) return 0;
  const auto begins_event = [](const TimedEvent& row) {
    return !row.text.starts_with(continuation_indent);
  };
  const auto kept =
      std::find_if(rows.end() - static_cast<std::ptrdiff_t>(space - 1), rows.end(), begins_event);
  const auto omitted = static_cast<std::size_t>(std::count_if(rows.begin(), kept, begins_event));
  rows.erase(rows.begin() + 1, kept);
  const char* noun = omitted == 1 ? " earlier event" : " earlier events";
  rows.front().text = "  (" + std::to_string(omitted) + noun + " omitted)";
  return omitted;
}

std::string laid_out(const std::string& heading, const std::vector<TimedEvent>& events,
                     const std::vector<TimedEvent>& prints, const Rows& conclusion) {
  std::string text;
  const auto add = [&](const std::string& row) { text += clipped(row, max_columns) + "\n"; };
  add(heading);
  auto print = prints.begin();
  const auto add_prints_until = [&](core::Instant at) {
    for (; print != prints.end() && print->at <= at; ++print) add(print->text);
  };
  for (const TimedEvent& event : events) {
    add_prints_until(event.at);
    add(event.text);
  }
  add_prints_until(core::Instant::max());
  std::ranges::for_each(conclusion, add);
  return text;
}

struct Explanation {
  std::string text;
  std::string heading;
  std::vector<TimedEvent> prints;
  Account account;
  std::size_t earlier = 0;  // events at the start of the report that the text omits
};

std::string json_of(const Explanation& explanation) {
  std::string prints;
  for (const auto& [at, text] : explanation.prints) {
    const std::string time = timed(at, "").text;
    prints += prints.empty() ? R"({"at":)" : R"(,{"at":)";
    prints += std::to_string(at.time_since_epoch().count()) + R"(,"text":)" +
              wire::json_quoted(text.substr(text.starts_with(time) ? time.size() : 0)) + "}";
  }
  const std::string& heading = explanation.heading;
  return R"({"explanation":)" + wire::json_quoted(explanation.text) + R"(,"heading":)" +
         wire::json_quoted(heading.substr(0, heading.size() - 1)) + R"(,"prints":[)" + prints +
         R"(],"rule":)" + wire::json_quoted(explanation.account.rule) + R"(,"read":)" +
         wire::json_quoted(explanation.account.reading) + R"(,"earlier":)" +
         std::to_string(explanation.earlier) + R"(,"report":)" + explanation.account.report + "}";
}

std::string explain_as(const std::function<std::string(const Explanation&)>& format,
                       const Program& program, const Plan& original, const Failure& failure,
                       std::uint32_t max_seconds) {
  const RunResult& result = failure.result;
  const auto text_of = [&](Account account, const std::vector<TimedEvent>& prints) {
    account.rule = rule_of(program, result, account);
    if (account.report.empty()) {
      account.report = report_of_rows(account, {result.checker, cause_of(result)},
                                      core::Instant(result.simulated));
    }
    const std::string heading = heading_of(original, failure, account);
    const Rows conclusion = conclusion_of(result, account);
    const std::size_t earlier =
        omit_earliest(account.events, max_explanation_lines - 1 - conclusion.size());
    return format(
        {laid_out(heading, account.events, prints, conclusion), heading, prints, account, earlier});
  };
  std::string basic = text_of(account_of_plan(failure), {});
  if (has_died(failure.result)) return basic;
  const auto detailed = [&] {
    const Account account = account_of(program, failure);
    return text_of(account, account.prints ? *account.prints : prints_of(program, failure));
  };
  return text_from_child(max_seconds, detailed).value_or(basic);
}

}  // namespace

RunResult first_violation(const Program& program, const Plan& plan, core::Instant until,
                          Transcript* transcript) {
  auto result = program.run_until ? program.run_until(plan, until, transcript)
                                  : program.run(plan, transcript, Hashing::without);
  if (result) return std::move(*result);
  RunResult rejected;
  rejected.checker = invalid_plan;
  rejected.what = result.error();
  return rejected;
}

std::expected<Failure, std::string> find_and_shrink(const Program& program, const Plan& plan,
                                                    std::uint32_t max_seconds, std::uint32_t jobs,
                                                    std::uint32_t effort) {
  // A request is a time limit in microseconds and a plan. The empty one stands for the original.
  Workers workers(jobs, max_seconds, [&](const std::string& request) {
    if (request.empty()) return first_violation(program, plan);
    const std::size_t space = request.find(' ');
    const auto until = from_text<std::int64_t>(request.substr(0, space));
    const auto candidate = parse_plan(request.substr(space + 1));
    core::require(until && candidate, "a printed plan can be parsed");
    return first_violation(program, *candidate, core::Instant(core::Duration(*until)));
  });
  Failure failure{plan, workers.run({1, [](std::uint64_t) { return std::string(); }}).at(0)};
  if (failure.result.checker == invalid_plan) return std::unexpected(failure.result.what);
  if (!failure.result.violated() || plan.lines.size() < 2) return failure;
  if (has_died(failure.result) && !has_crashed(failure.result)) return failure;
  if (std::ranges::count(program.budgets, failure.result.checker) > 0) return failure;
  ShrinkProgress progress(effort);
  std::uint64_t tried = 0;
  bool has_stopped = false;
  const std::uint64_t start = real_milliseconds();
  const Trials trials = [&](const std::vector<Plan>& plans, core::Instant until,
                            const Accept& accept) {
    std::fputs(progress.update(tried, real_milliseconds() - start).c_str(), stderr);
    if (has_stopped || progress.is_over()) return std::vector<RunResult>(plans.size());
    const auto request = [&](std::uint64_t number) {
      return std::to_string(until.time_since_epoch().count()) + " " + print(plans[number]);
    };
    const auto is_last = [&](const RunResult& result) {
      has_stopped |= program.stops_at_time_limit && is_out_of_time(result);
      return has_stopped || accept(result);
    };
    std::vector<RunResult> results = workers.run({plans.size(), request, is_last});
    tried += results.size();
    return results;
  };
  return shrink(std::move(failure), trials, effort);
}

std::string explain(const Program& program, const Plan& original, const Failure& failure,
                    std::uint32_t max_seconds) {
  return explain_as(&Explanation::text, program, original, failure, max_seconds);
}

std::string explain_as_json(const Program& program, const Plan& original, const Failure& failure,
                            std::uint32_t max_seconds) {
  return explain_as(json_of, program, original, failure, max_seconds);
}

}  // namespace sim
