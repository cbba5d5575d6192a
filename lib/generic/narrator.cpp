#include "generic/narrator.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <ranges>
#include <set>

#include "generic/names.hpp"
#include "generic/patterns.hpp"
#include "generic/report.hpp"
#include "sim/explain.hpp"
#include "sim/sentences.hpp"

namespace generic {
namespace {

using sim::rows_of;

constexpr std::size_t columns = sim::event_columns;
constexpr const char* unchanged = "changed nothing on its disk or in its view";

bool fits_in(std::size_t rows, const std::string& text) { return rows_of(text).size() <= rows; }

/// How much of a message is shown.
struct Detail {
  std::size_t items = 0;
  int depth = 0;

  std::string of(const Json& body) const { return cut(for_display(body), depth).brief(items); }

  static Json cut(const Json& value, int levels) {
    if (value.items().empty()) return value;
    if (levels == 0) return Json::fraction("...");  // which is printed without quotes
    Json kept = value.keys().empty() ? Json::array() : Json::object();
    for (std::size_t i = 0; i < value.items().size(); ++i) {
      if (value.keys().empty()) {
        kept.push(cut(value.at(i), levels - 1));
      } else {
        kept.add(value.keys()[i], cut(value.at(i), levels - 1));
      }
    }
    return kept;
  }
};

constexpr std::array details{Detail{8, 6}, Detail{8, 3}, Detail{8, 2}, Detail{5, 2}, Detail{5, 1}};

/// Puts a set of chosen steps into words.
class Wording {
 public:
  Wording(const Trace& trace, std::vector<Cause> chosen)
      : steps_(trace.steps),
        names_(trace.roles, trace.has_first_names),
        rejected_(trace.rejected),
        chosen_(std::move(chosen)) {
    std::ranges::sort(chosen_, {},
                      [&](const Cause& one) { return std::pair(steps_[one.step].at, one.step); });
    for (const Cause& cause : chosen_) {
      const Step& step = steps_[cause.step];
      if (step.kind == Step::Kind::message && step.trigger) {
        received_.emplace(*step.trigger, step.body);
        followed_.insert({*step.trigger, step.trigger_action});
      }
      if (step.kind == Step::Kind::timer && step.has_stale_clock) {
        interrupted_timers_.emplace(*step.pause, step.body);
      }
    }
    for (const std::size_t operation : trace.run.violations.front().operations) {
      cited_.insert(trace.run.keys.at(operation));
    }
  }

  std::vector<Sentence> sentences() const {
    std::vector<Sentence> all;
    std::string subjects;
    for (const Cause& cause : chosen_) {
      const std::string subject = names_.with_id(steps_[cause.step].node);
      if (!all.empty() && are_alike(all.back().causes.front(), cause)) {
        subjects += ", " + subject;
        all.back().causes.push_back(cause);
      } else {
        subjects = subject;
        all.push_back({{cause}, ""});
      }
      all.back().text = text_of(subjects, cause);
      all.back().label = label_of(cause);
    }
    return all;
  }

 private:
  /// Whether two nodes reacted in the same way to one broadcast.
  bool are_alike(const Cause& a, const Cause& b) const {
    const Step& first = steps_[a.step];
    const Step& second = steps_[b.step];
    return first.kind == Step::Kind::message && second.kind == first.kind &&
           first.trigger == second.trigger && first.node != second.node &&
           second.at - first.at < std::chrono::milliseconds(5) && text_of("", a) == text_of("", b);
  }

  std::string text_of(const std::string& subject, const Cause& cause) const {
    const Step& step = steps_[cause.step];
    if (interrupted_timers_.contains(cause.step)) {
      return subject + ": timer " + interrupted_timers_.at(cause.step).dump() + " fired; it" +
             step.text.substr(step.node.size());
    }
    if (!step.is_handler()) return names_.in(step.text);
    std::string text = handler_text(subject, cause);
    if (step.kind == Step::Kind::start) return text;
    // Changes get a row of their own only where nothing else tells what happened.
    const bool needs_changes = std::ranges::none_of(step.actions, is_output);
    const std::size_t rows = needs_changes ? 2 : rows_of(text).size();
    bool is_first = true;
    for (const Change& change : step.changes) {
      if (change.is_saved && !step.changes.back().is_saved) continue;  // the view tells it
      const std::string longer = text + (is_first ? "; " : ", ") + change_text(change, is_first);
      if (!fits_in(rows, longer)) continue;
      text = longer;
      is_first = false;
    }
    return text;
  }

  /// In two rows if possible. If less detail is not enough, the outputs that the report is about
  /// come first, and only as many other actions follow as fit.
  std::string handler_text(const std::string& subject, const Cause& cause) const {
    constexpr std::size_t max_others = 8;
    const Step& step = steps_[cause.step];
    std::vector<std::size_t> shown;
    for (std::size_t i = 0; i < step.actions.size(); ++i) {
      if (is_output(step.actions[i]) || changes_disk(step.actions[i])) shown.push_back(i);
    }
    const std::size_t total = shown.size();
    const auto text_with = [&](const Detail& detail) {
      return subject + input_of(cause, detail) + effects_of(cause.step, shown, detail) +
             omitted_text(total - shown.size()) +
             (cause.is_ignored ? std::string("; ") + unchanged : "");
    };
    for (const Detail& detail : details) {
      if (fits_in(2, text_with(detail))) return text_with(detail);
    }
    const auto rank = [&](std::size_t action) { return rank_of({cause.step, action}); };
    std::ranges::stable_sort(shown, {}, rank);
    const auto essential = static_cast<std::size_t>(
        std::ranges::count_if(shown, [&](std::size_t one) { return rank(one) != Rank::other; }));
    shown.resize(std::min(total, essential + max_others));
    while (shown.size() > std::max<std::size_t>(essential, 1) &&
           !fits_in(2, text_with(details.back()))) {
      shown.pop_back();
    }
    return text_with(details.back());
  }

  enum class Rank : std::uint8_t { marked, followed, other };

  Rank rank_of(ActionId id) const {
    if (id == rejected_) return Rank::marked;
    const Json& action = steps_[id.step].actions[id.action];
    const bool is_cited_reply =
        action.at(0) == "reply" && cited_.contains({action.at(1).text(), action.at(2).integer()});
    return is_cited_reply || followed_.contains(id) ? Rank::followed : Rank::other;
  }

  static std::string omitted_text(std::size_t count) {
    if (count == 0) return "";
    return " (and " + std::to_string(count) +
           (count == 1 ? " other message or save)" : " other messages or saves)");
  }

  /// What the diagram says beside the step's arrows.
  std::string label_of(const Cause& cause) const {
    const Step& step = steps_[cause.step];
    if (!step.is_handler()) return names_.in(step.text, true);
    if (step.kind == Step::Kind::start) return input_of(cause, details.back()).substr(1);
    std::string label = step.kind == Step::Kind::timer ? "timer " + step.body.text() : "";
    const auto add = [&](const std::string& fact) { label += (label.empty() ? "" : "; ") + fact; };
    if (step.has_stale_clock) add("its clock reading is from " + time_text(steps_[*step.pause].at));
    if (cause.is_ignored) add(unchanged);
    const bool draws_save =
        !step.places.is_null() && std::ranges::any_of(step.actions, changes_disk);
    if (!step.changes.empty() && !draws_save) add(change_text(step.changes.back(), true));
    return label;
  }

  static std::string change_text(const Change& change, bool is_first) {
    const std::string after = for_display(change.after).brief(4);
    if (!change.is_partial) {
      return (is_first ? "now " : "") + change.path +
             (change.after.is_null() ? " is unset" : "=" + after);
    }
    if (change.before.items().empty()) return change.path + " gained " + after;
    return change.path + " lost " + for_display(change.before).brief(4) +
           (change.after.items().empty() ? "" : " and gained " + after);
  }

  static std::string restart_text(const Step& step, const Detail& detail) {
    std::string lost;
    std::size_t count = 0;
    for (const Change& change : step.changes) {
      const bool was_empty = change.before.is_null() || change.before == Json::array();
      if (was_empty || ++count > detail.items) continue;
      lost += (lost.empty() ? " without " : ", ") + change.path + "=" + detail.of(change.before);
    }
    return " restarted" + lost;
  }

  std::string input_of(const Cause& cause, const Detail& detail) const {
    const Step& step = steps_[cause.step];
    if (step.kind == Step::Kind::start) {
      return step.trigger ? restart_text(step, detail) : " started";
    }
    const std::string clock =
        step.has_stale_clock ? " with the clock reading from " + time_text(steps_[*step.pause].at)
                             : "";
    if (step.kind == Step::Kind::timer) {
      if (step.body.is_null()) return step.pause ? " resumed; a timer fired" : ": a timer fired";
      if (step.has_stale_clock) return " resumed in timer " + step.body.dump() + clock;
      return (step.pause ? " resumed; timer " : ": timer ") + step.body.dump() + " fired";
    }
    std::string text = step.pause ? " resumed" + clock + "; got " : " got ";
    text += detail.of(step.body) + " from ";
    for (const std::size_t echo : cause.echoes) text += names_.of(steps_[echo].from) + ", ";
    text += step.kind == Step::Kind::request ? names_.with_id(step.from) : names_.of(step.from);
    if (step.retry > 0) text += " (retry " + std::to_string(step.retry) + ")";
    if (step.is_duplicate) return text + " (a duplicate)";
    return step.is_late ? text + " (sent at " + time_text(steps_[*step.trigger].at) + ")" : text;
  }

  /// Of the actions in `shown`. A message to several nodes is one clause. A message's fields are
  /// shown once: where it is received, if that step is shown too.
  std::string effects_of(std::size_t index, const std::vector<std::size_t>& shown,
                         const Detail& detail) const {
    const Step& step = steps_[index];
    if (step.has_failed) return " and failed";
    std::string text;
    const Json* previous = nullptr;
    for (const std::size_t i : shown) {
      const Json& action = step.actions[i];
      const std::string& name = action.at(1).text();
      const bool is_same_verb = previous != nullptr && previous->at(0) == action.at(0);
      const Json& body = body_of(action);
      if (action.at(0) == "send") {
        const bool is_shown = received_.contains({index, body});
        text += is_same_verb && body_of(*previous) == body
                    ? ", "
                    : "; sent " + (is_shown ? body.type() : detail.of(body)) + " to ";
        text += names_.of(name);
      } else if (action.at(0) == "reply") {
        text +=
            "; replied " + detail.of(body) + (step.from == name ? "" : " to " + names_.of(name));
      } else {
        text += (is_same_verb ? ", " : "; " + action.at(0).text() + "d ") + name;
        if (step.is_write_lost) text += " (lost in the crash)";
      }
      if (is_output(action) && !step.arrivals.contains(i)) {
        text += step.in_flight.contains(i) ? " (still in flight)" : " (not received)";
      }
      previous = &action;
    }
    return step.remark.empty() ? text : text + " (" + step.remark + ")";
  }

  const std::vector<Step>& steps_;
  Names names_;
  std::optional<ActionId> rejected_;
  std::set<ActionId> followed_;  // the messages that a chosen step receives
  std::set<RequestKey> cited_;   // by the violation
  std::vector<Cause> chosen_;
  std::set<std::pair<std::size_t, Json>> received_;  // by a chosen step: the sender and the body
  std::map<std::size_t, Json> interrupted_timers_;   // by the pause
};

std::size_t rows_in(const std::vector<Sentence>& sentences) {
  std::size_t rows = 0;
  for (const Sentence& sentence : sentences) rows += rows_of(sentence.text).size();
  return rows;
}

/// The most important causes that fit into `space` rows.
std::vector<Cause> choose(const Trace& trace, std::size_t space) {
  std::vector<Cause> chosen;
  for (const Cause& cause : causes_of(trace, 2 * space)) {
    std::vector<Cause> more = chosen;
    const auto add = [&](const Cause& one) {
      if (std::ranges::count(more, one.step, &Cause::step) == 0) more.push_back(one);
    };
    add(cause);
    for (std::size_t i = cause.step; trace.steps[cause.step].is_crash && i < trace.steps.size();
         ++i) {
      if (trace.steps[i].trigger == cause.step) add({.step = i});  // its restart
    }
    if (rows_in(Wording(trace, more).sentences()) <= space) chosen = std::move(more);
  }
  return chosen;
}

/// The first lines that each chosen step logged, and more of a step that failed, for its stack.
std::vector<sim::TimedEvent> logs_of(const Trace& trace, const std::vector<Sentence>& sentences) {
  std::vector<sim::TimedEvent> rows;
  for (const Sentence& sentence : sentences) {
    const Step& step = trace.steps[sentence.causes.front().step];
    std::size_t left = step.has_failed ? sim::max_explanation_prints / 2 : 2;
    for (const auto line : std::views::split(step.log, '\n')) {
      if (line.empty()) continue;
      if (left-- == 0) break;
      const std::string text(line.begin(), line.end());
      rows.push_back(sim::timed(step.at, step.node + " printed: " + text));
    }
  }
  const std::size_t kept = std::min(rows.size(), sim::max_explanation_prints);
  return {rows.end() - static_cast<std::ptrdiff_t>(kept), rows.end()};
}

}  // namespace

sim::Account narrate(const Subject& subject, const sim::Plan& plan) {
  const auto trace = trace_of(subject, plan);
  if (!trace) return {};
  const workload::Violation& violation = trace->run.violations.front();
  constexpr std::size_t rows_around = 10;  // the heading, the marks, the gaps and the conclusion
  const std::size_t wrapped =
      std::min<std::size_t>(3, (violation.promise.size() + violation.what.size() + 10) / columns);
  const std::size_t views = std::min(trace->views.size(), max_views);
  const Names names(trace->roles, trace->has_first_names);
  const std::string pattern = pattern_in(*trace, names);
  const std::size_t reserved = wrapped + views + (pattern.empty() ? 0 : rows_of(pattern).size());
  const std::vector<Cause> chosen =
      choose(*trace, sim::max_explanation_lines - rows_around - reserved);
  const std::vector<Sentence> sentences = Wording(*trace, chosen).sentences();
  sim::Report report = report_of(*trace, sentences);
  report.cause_label = pattern;
  report.omitted = trace->steps.size() - chosen.size();
  for (const Cause& cause : chosen) report.omitted -= cause.echoes.size();
  sim::Account account = report.account({violation.promise,
                                         names.in(violation.what, true),
                                         {},
                                         {.rejected = rejected_output(*trace)}},
                                        violation.at);
  if (trace->is_of_programs) account.prints = logs_of(*trace, sentences);
  return account;
}

}  // namespace generic
