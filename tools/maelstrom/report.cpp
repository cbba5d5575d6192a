#include "report.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <sstream>

namespace maelstrom {
namespace {

using workload::Operation;
using workload::Promise;
using workload::Violation;

constexpr std::size_t columns = 100;

/// Maelstrom's transaction levels do not demand this promise, so by default it is only a note.
constexpr std::string_view convergence = "convergence";

void check_demands(const Options& options, const Figures& figures, Run& run) {
  const auto report = [&](const Promise& promise, std::string what) {
    run.violations.push_back({std::string(promise.name), std::move(what), run.history.end});
  };
  const double needed = options.availability * static_cast<double>(figures.operations);
  if (options.availability < 1 && static_cast<double>(figures.served) < needed) {
    report(mostly_available,
           fmt::format("only {} of {} requests were served", figures.served, figures.operations));
    const std::vector<Operation>& all = run.history.operations;
    const auto first =
        std::ranges::find_if_not(all, [&](auto& one) { return options.workload.is_served(one); });
    run.violations.back().operations = {static_cast<std::size_t>(first - all.begin())};
  }
  const auto [messages, median_ms, max_ms] = options.budget;
  if (messages == 0) return;
  if (figures.messages_per_operation >= messages) {
    report(workload::message_budget,
           fmt::format("the nodes sent {:.1f} messages per operation, which must be under {}",
                       figures.messages_per_operation, messages));
  }
  if (figures.stable.median_ms >= median_ms || figures.stable.max_ms >= max_ms) {
    report(workload::latency_budget,
           fmt::format("the stable latency has a median of {:.0f} ms and a maximum of {:.0f} ms, "
                       "which must be under {} and {} ms",
                       figures.stable.median_ms, figures.stable.max_ms, median_ms, max_ms));
  }
}

std::string wrapped(const std::string& text) {
  std::string lines;
  std::size_t width = 0;
  std::istringstream words(excerpt(text, 7 * columns));
  for (std::string word; words >> word; width += word.size() + 1) {
    if (width > 0 && width + word.size() > columns) width = 0;
    if (!lines.empty()) lines += width == 0 ? '\n' : ' ';
    lines += word;
  }
  return lines + "\n";
}

double seconds_of(Instant at) { return static_cast<double>(at.time_since_epoch().count()) / 1e6; }

using Timeline = std::multimap<Instant, std::string>;

/// The first few messages that the operation's node sent to other servers after the call.
void add_messages(const Traffic& traffic, const Operation& operation, Timeline& timeline) {
  const Instant until = operation.returned.value_or(operation.called) + std::chrono::seconds(1);
  int shown = 0;
  for (auto one = std::ranges::lower_bound(traffic.log, operation.called, {}, &Flight::sent);
       one != traffic.log.end() && one->sent < until && shown < 4; ++one) {
    if (one->from != operation.node || is_client(one->to)) continue;
    timeline.emplace(one->sent, fmt::format("  {} -> {}{}  {}", one->from, one->to,
                                            one->is_lost ? " LOST" : "", one->body));
    ++shown;
  }
}

std::string timeline_of(const Run& run, const Violation& violation) {
  constexpr std::size_t max_operations = 6;
  Timeline timeline;
  std::set<const Partition*> partitions;
  for (std::size_t i = 0; i < std::min(violation.operations.size(), max_operations); ++i) {
    const Operation& one = run.history.operations[violation.operations[i]];
    timeline.emplace(one.called, fmt::format("{} -> {}  {}{}", one.client, one.node,
                                             one.is_final ? "final " : "", one.request.brief()));
    if (i == 0) add_messages(run.traffic, one, timeline);
    timeline.emplace(one.returned.value_or(one.called + std::chrono::seconds(5)),
                     one.returned
                         ? fmt::format("{} <- {}  {}", one.client, one.node, one.reply.brief())
                         : one.client + " times out");
    const auto& all = run.traffic.partitions;
    const auto during = std::ranges::upper_bound(all, one.called, {}, &Partition::ends);
    if (during == all.end() || during->begins > one.called + std::chrono::seconds(1)) continue;
    if (partitions.size() >= 2 || !partitions.insert(&*during).second) continue;
    timeline.emplace(during->begins, fmt::format("a partition separates {} from the other nodes",
                                                 fmt::join(during->side, " ")));
    timeline.emplace(during->ends, "the partition heals");
  }
  std::string text;
  for (const auto& [at, line] : timeline) {
    text += fmt::format("{:9.4f} s  {}\n", seconds_of(at), excerpt(line, columns - 16));
  }
  return text.empty() ? "" : "\n" + text;
}

/// A stale answer during one of the cited operations, or else the last one before the violation.
std::string stale_answer_of(const Run& run, const Violation& violation) {
  const StaleAnswer* shown = nullptr;
  for (const StaleAnswer& answer : run.traffic.stale_answers) {
    if (answer.at > violation.at) break;
    shown = &answer;
    const auto was_waiting = [&](std::size_t i) {
      const Operation& one = run.history.operations[i];
      return one.node == answer.node && one.called <= answer.at && answer.at <= one.returned;
    };
    if (std::ranges::any_of(violation.operations, was_waiting)) break;
  }
  if (shown == nullptr) return "";
  return "\n" + wrapped(fmt::format(
                    "A possible cause is a stale answer. At {:.4f} s, {}. That service may answer "
                    "from a past state, so your nodes must allow for it, or use lin-kv.",
                    seconds_of(shown->at), shown->what));
}

std::string latency_line(const char* title, const Latencies& all) {
  if (all.count == 0) return "";
  return fmt::format("{:16}median {:.1f} ms, 95% {:.1f}, 99% {:.1f}, maximum {:.1f}\n", title,
                     all.median_ms, all.p95_ms, all.p99_ms, all.max_ms);
}

}  // namespace

std::vector<Promise> promises_for(const Options& options) {
  std::vector<Promise> promises = options.workload.promises;
  std::erase_if(promises, [&](const Promise& one) {
    return one.name == workload::available.name ||
           (one.name == convergence && !options.must_converge) ||
           (one.name == "read-committed" && options.settings.text("level") != one.name);
  });
  promises.push_back(workload::served);
  if (options.availability > 0) {
    promises.push_back(options.availability == 1 ? workload::available : mostly_available);
  }
  if (options.budget.max_ms > 0) {
    promises.insert(promises.end(), {workload::message_budget, workload::latency_budget});
  }
  return promises;
}

void judge(const Options& options, const Figures& figures, Run& run) {
  workload::Workload judged = options.workload;
  judged.promises = promises_for(options);
  // The checker takes the replies, which may be large.
  std::vector<Operation> whole = std::exchange(run.history.operations, {});
  workload::History history = run.history;
  for (Operation& one : whole) {
    Json reply = std::exchange(one.reply, pruned(one.reply));
    run.history.operations.push_back(one);
    one.reply = std::move(reply);
  }
  history.operations = std::move(whole);
  for (Violation& one : workload::judge(judged, options.settings, std::move(history), 1)) {
    if (one.promise != convergence || options.must_converge) {
      run.violations.push_back(std::move(one));
    } else {
      run.notes.push_back("The nodes did not converge, which this level allows: " + one.what);
    }
  }
  if (!run.is_cut_short) check_demands(options, figures, run);
  std::ranges::stable_sort(run.violations, {}, [](const Violation& one) {
    return std::pair(one.promise == "undecided", one.at);
  });
  std::set<std::string> broken;
  std::erase_if(run.violations, [&](auto& one) { return !broken.insert(one.promise).second; });
}

std::string report_of(const Options& options, const Figures& figures, const Run& run) {
  std::string text = fmt::format(
      "requests        {}: {} served, {} errors, {} timeouts\n"
      "messages        {:.2f} per operation: {} between servers, {} of them lost\n",
      figures.operations, figures.served, figures.operations - figures.served - figures.timeouts,
      figures.timeouts, figures.messages_per_operation, run.history.messages, run.traffic.lost);
  text += latency_line("reply latency", figures.replies);
  text += latency_line("stable latency", figures.stable) + "\n";
  for (const std::string& note : run.notes) text += wrapped("Note: " + note + ".") + "\n";
  const std::vector<Promise> promises = promises_for(options);
  std::vector<std::string_view> names;
  if (figures.operations == 0) {
    return text + "The nodes ran, but nothing was checked, because there were no requests.\n";
  }
  if (run.violations.empty()) {
    for (const Promise& promise : promises) names.push_back(promise.name);
    return text + wrapped(fmt::format("PASS: {}", fmt::join(names, ", ")));
  }
  const Violation& first = run.violations.front();
  const auto promise = std::ranges::find(promises, first.promise, &Promise::name);
  if (promise == promises.end()) {
    return text + wrapped("UNDECIDED: " + first.what + ". Try a lower --rate or --concurrency.");
  }
  for (const Violation& one : run.violations) names.push_back(one.promise);
  return text + wrapped(fmt::format("Promise {}: {}", first.promise, promise->sentence)) +
         wrapped("Broken: " + first.what + ".") + timeline_of(run, first) +
         stale_answer_of(run, first) + fmt::format("\nFAIL: {}\n", fmt::join(names, ", "));
}

}  // namespace maelstrom
