#include "sim/explain.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "sim/campaign.hpp"
#include "sim/sentences.hpp"

namespace sim {
namespace {

using Rows = std::vector<std::string>;

constexpr std::size_t max_columns = 100;
constexpr std::string_view invalid_plan = "invalid-plan";

// ---- Running a core that may crash --------------------------------------------------------------

RunResult in_child(std::uint32_t max_seconds, const std::function<RunResult()>& run) {
  const auto quiet = [](std::uint64_t, std::uint64_t) {};
  const auto only = [&](std::uint64_t) { return run(); };
  return run_seeds({0, 0}, 1, Until::all_done, only, quiet, max_seconds).at(0);
}

/// What `make` returns, or nothing if its process died.
std::optional<std::string> text_from_child(std::uint32_t max_seconds,
                                           const std::function<std::string()>& make) {
  const RunResult received = in_child(max_seconds, [&] {
    RunResult sent;
    sent.what = make();
    return sent;
  });
  return received.violated() ? std::nullopt : std::optional(received.what);
}

bool has_crashed(const RunResult& run) { return run.checker == "abort" || run.checker == "crash"; }

/// Then the time of the failure is unknown.
bool has_died(const RunResult& run) {
  return has_crashed(run) || run.checker == "hang" || run.checker == "core";
}

RunResult first_violation(const Program& program, const Plan& plan, core::Instant until) {
  auto result = program.run_until ? program.run_until(plan, until)
                                  : program.run(plan, nullptr, Hashing::without);
  if (result) return std::move(*result);
  RunResult rejected;
  rejected.checker = invalid_plan;
  rejected.what = result.error();
  return rejected;
}

// ---- What happened ------------------------------------------------------------------------------

Account account_of_plan(const Failure& failure) {
  Account account;
  for (const Line& line : failure.plan.lines) {
    const bool happened = has_died(failure.result)
                              ? !std::holds_alternative<Heal>(line.action)
                              : line.at <= core::Instant(failure.result.simulated);
    if (happened) account.events.push_back(timed(line.at, sentence_of(line.action)));
  }
  return account;
}

/// The most detailed account that the system offers.
Account account_of(const Program& program, const Failure& failure) {
  const RunResult& result = failure.result;
  if (program.narrate) return program.narrate(failure.plan, {result.checker, result.what});
  Account account = account_of_plan(failure);
  if (program.tell && result.about) {
    if (auto story = program.tell(failure.plan, *result.about)) account.events = story->lines;
  } else if (failure.plan.lines.empty()) {  // an exercise without a network: a short transcript
    Transcript transcript(false, [&](std::string_view line) {
      account.events.emplace_back(line.substr(0, line.find('\n')));
    });
    const bool ran = program.run(failure.plan, &transcript, Hashing::without).has_value();
    core::require(ran, "a plan that ran once runs again");
  }
  return account;
}

// ---- Fitting it on a screen ---------------------------------------------------------------------

std::string clipped(std::string row) {
  std::ranges::replace(row, '\n', ' ');
  if (row.size() <= max_columns) return row;
  std::size_t end = max_columns - 3;
  while (end > 0 && (static_cast<unsigned char>(row[end]) & 0xC0) == 0x80) --end;  // inside UTF-8
  return row.substr(0, end) + "...";
}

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
  if (failure.plan.lines.size() == 1) return seed + ", shrunk to the requests that end every run:";
  return seed + ", shrunk from " + std::to_string(original.lines.size() - 1) +
         " requests and faults to " + std::to_string(failure.plan.lines.size() - 1) + ":";
}

/// A failed check of the standard library begins with three lines of template arguments.
std::string cause_of(const RunResult& result) {
  const std::size_t assertion = result.what.find("Assertion '");
  if (!has_crashed(result) || assertion == std::string::npos) return result.what;
  return "an invalid access, such as an index out of range: " + result.what.substr(assertion);
}

Rows conclusion_of(const Program& program, const RunResult& result, const Account& account) {
  constexpr std::size_t max_state_rows = 12;
  Rows rows = account.state;
  rows.resize(std::min(rows.size(), max_state_rows));
  if (!rows.empty()) rows.emplace(rows.begin());
  rows.emplace_back();
  append_wrapped("broken: " + result.checker + ": " + cause_of(result), rows);
  const auto promise = std::ranges::find(program.promises, result.checker, &Promise::name);
  if (!account.rule.empty()) {
    append_wrapped("rule: " + account.rule, rows);
  } else if (promise != program.promises.end()) {
    append_wrapped("rule: " + std::string(promise->sentence), rows);
  }
  if (!account.reading.empty()) append_wrapped("read: " + account.reading, rows);
  return rows;
}

std::string laid_out(const std::string& heading, Rows events, const Rows& conclusion) {
  const std::size_t space = max_explanation_lines - 1 - conclusion.size();
  if (events.size() > space) {
    const std::size_t omitted = events.size() - space + 1;
    events.erase(events.begin() + 1, events.begin() + static_cast<std::ptrdiff_t>(omitted));
    events.front() = "  (" + std::to_string(omitted) + " earlier events omitted)";
  }
  std::string text = clipped(heading) + "\n";
  for (const std::string& row : events) text += clipped(row) + "\n";
  for (const std::string& row : conclusion) text += clipped(row) + "\n";
  return text;
}

}  // namespace

std::expected<Failure, std::string> find_and_shrink(const Program& program, const Plan& plan,
                                                    std::uint32_t max_seconds) {
  constexpr core::Instant end = core::Instant::max();
  const Trial direct = std::bind_front(first_violation, std::cref(program));
  const Trial isolated = [&](const Plan& candidate, core::Instant) {
    return in_child(max_seconds, [&] { return direct(candidate, end); });
  };
  Failure failure{plan, isolated(plan, end)};
  if (failure.result.checker == invalid_plan) return std::unexpected(failure.result.what);
  if (!failure.result.violated() || plan.lines.size() < 2) return failure;
  if (has_crashed(failure.result)) return shrink(failure, isolated);
  if (has_died(failure.result)) return failure;
  // One child for all trials, so that a core's interpreters are started once.
  const auto text =
      text_from_child(max_seconds, [&] { return print(shrink(failure, direct).plan); });
  const auto shrunk = parse_plan(text.value_or(""));
  if (!shrunk) return failure;
  RunResult result = isolated(*shrunk, end);
  if (result.checker != failure.result.checker) return failure;  // the core is not deterministic
  return Failure{*shrunk, std::move(result)};
}

std::string explain(const Program& program, const Plan& original, const Failure& failure,
                    std::uint32_t max_seconds) {
  const auto text_of = [&](const Account& account) {
    return laid_out(heading_of(original, failure, account), account.events,
                    conclusion_of(program, failure.result, account));
  };
  std::string basic = text_of(account_of_plan(failure));
  if (has_died(failure.result)) return basic;
  const auto detailed = [&] { return text_of(account_of(program, failure)); };
  return text_from_child(max_seconds, detailed).value_or(basic);
}

}  // namespace sim
