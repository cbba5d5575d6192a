#include "generic/patterns.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <ranges>
#include <set>

#include "generic/report.hpp"

namespace generic {
namespace {

/// A node's actions with one name, such as a timer's or a message's type.
struct Series {
  std::string node;
  std::string name;
  std::uint64_t count = 0;
  core::Instant last = {};
  std::string place = {};  // of the last action, in the reader's code
  core::Instant due = {};  // of a timer, when it would have fired if it had been left alone

  void add(const Step& step, std::size_t action) {
    ++count;
    last = step.at;
    place = step.places.at(action).text();
  }
};

using SeriesByName = std::map<std::pair<std::string, std::string>, Series>;

Series& series_of(SeriesByName& all, const std::string& node, const std::string& name) {
  return all.try_emplace({node, name}, Series{node, name}).first->second;
}

std::string sentence_of(const Series& series, const Names& names, const std::string& fact) {
  const std::string place = series.place.empty() ? "" : ", most recently from " + series.place;
  return names.of(series.node) + " " + fact + place;
}

/// For each timer that is set at the end: how often it was set since it last fired.
SeriesByName pending_timers(const Trace& trace) {
  SeriesByName timers;
  for (const Step& step : trace.steps) {
    if (step.kind == Step::Kind::timer) timers.erase({step.node, step.body.text()});
    std::set<std::string> canceled;
    for (std::size_t i = 0; i < step.actions.size(); ++i) {
      const Json& action = step.actions[i];
      if (action.at(0) == "cancel") canceled.insert(action.at(1).text());
      if (action.at(0) != "timer") continue;
      canceled.erase(action.at(1).text());
      Series& timer = series_of(timers, step.node, action.at(1).text());
      if (timer.count == 0) timer.due = step.at + std::chrono::milliseconds(action.at(2).integer());
      timer.add(step, i);
    }
    for (const std::string& name : canceled) timers.erase({step.node, name});
  }
  return timers;
}

std::set<std::string> cited_nodes(const Trace& trace) {
  const workload::Violation& violation = trace.run.violations.front();
  std::set<std::string> cited;
  for (const auto i : violation.operations) cited.insert(trace.run.history.operations[i].node);
  return cited;
}

/// Of several, it prefers one on a node that the violation cites.
std::string starved_timer(const Trace& trace, const Names& names) {
  constexpr std::uint64_t fewest_settings = 3;
  const std::set<std::string> cited = cited_nodes(trace);
  std::vector<Series> starved;
  for (const auto& [key, timer] : pending_timers(trace)) {
    if (timer.count >= fewest_settings && timer.due < timer.last) starved.push_back(timer);
  }
  if (starved.empty()) return "";
  const Series& worst = *std::ranges::max_element(starved, {}, [&](const Series& one) {
    return std::pair(cited.contains(one.node), one.count);
  });
  return sentence_of(worst, names,
                     "set its timer " + Json(worst.name).dump() + " again " +
                         std::to_string(worst.count - 1) + " times without letting it fire");
}

/// A timeout rightly does nothing once the awaited message has come, but a timer from a node's
/// first start awaits no message.
bool may_be_obsolete(const Trace& trace, std::size_t fired) {
  const std::size_t set = trace.steps[fired].trigger.value_or(0);
  if (trace.steps[set].kind == Step::Kind::start && !trace.steps[set].trigger) return false;
  return std::ranges::any_of(std::views::iota(set + 1, fired), [&](std::size_t i) {
    const Step& step = trace.steps[i];
    return step.node == trace.steps[fired].node && step.kind == Step::Kind::message &&
           !step.changes.empty();
  });
}

/// The last timer that had no effect on a cited node, if that node sent no message afterwards.
std::string ignored_timer(const Trace& trace, const Names& names) {
  std::set<std::string> silent = cited_nodes(trace);
  for (std::size_t i = trace.steps.size(); i-- > 0;) {
    const Step& step = trace.steps[i];
    const auto is_message = [](const Json& action) { return action.at(0) == "send"; };
    if (step.is_crash || std::ranges::any_of(step.actions, is_message)) silent.erase(step.node);
    if (step.kind != Step::Kind::timer || !silent.contains(step.node) || step.has_failed) continue;
    if (!step.actions.empty() || !step.changes.empty() || may_be_obsolete(trace, i)) continue;
    return names.of(step.node) + " did nothing when its timer " + step.body.dump() + " fired at " +
           time_text(step.at) + ", and sent no message after that";
  }
  return "";
}

/// What became of the last of these messages that arrived, which is usually why they go on.
std::string last_response(const Trace& trace, const Names& names, const Series& messages) {
  for (const Step& step : trace.steps | std::views::reverse) {
    const bool is_delivery = step.kind == Step::Kind::message && step.from == messages.node;
    if (!is_delivery || step.body.type() != messages.name) continue;
    const std::string start =
        ". " + names.of(step.node) + " last got " + for_display(step.body).brief();
    for (const Json& action : step.actions) {
      if (action.at(0) != "send" || action.at(1) != Json(step.from)) continue;
      return start + ", and responded " + for_display(body_of(action)).brief();
    }
    return start + ", and sent nothing back in that step";
  }
  return "";
}

/// The most frequent message after the last request, if most messages came after that request.
std::string endless_message(const Trace& trace, const Names& names) {
  core::Instant last_request;
  for (const workload::Operation& one : trace.run.history.operations) {
    if (!one.is_final) last_request = std::max(last_request, one.called);
  }
  SeriesByName messages;
  std::uint64_t total = 0;
  for (const Step& step : trace.steps) {
    for (std::size_t i = 0; step.at > last_request && i < step.actions.size(); ++i) {
      if (step.actions[i].at(0) != "send") continue;
      ++total;
      // A response only follows the message that is being repeated.
      const bool is_response = step.actions[i].at(1) == Json(step.from) && step.trigger &&
                               trace.steps[*step.trigger].kind == Step::Kind::timer;
      if (!is_response)
        series_of(messages, step.node, body_of(step.actions[i]).type()).add(step, i);
    }
  }
  if (messages.empty() || 2 * total <= trace.run.history.messages) return "";
  const Series& most =
      std::ranges::max_element(messages, {}, [](auto& one) { return one.second.count; })->second;
  const auto seconds = std::chrono::round<std::chrono::seconds>(most.last - last_request);
  return sentence_of(most, names,
                     "sent " + most.name + " " + std::to_string(most.count) +
                         " more times in the " + std::to_string(seconds.count()) +
                         " s after the last request") +
         last_response(trace, names, most);
}

}  // namespace

std::string pattern_in(const Trace& trace, const Names& names) {
  if (trace.run.violations.front().promise == workload::message_budget.name) {
    return endless_message(trace, names);
  }
  // Elsewhere, a timer that is always set again is usually intended, as an election timeout is.
  const std::string starved = trace.run.history.deadline ? starved_timer(trace, names) : "";
  return starved.empty() && !trace.is_of_programs ? ignored_timer(trace, names) : starved;
}

}  // namespace generic
