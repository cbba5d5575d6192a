#include "generic/report.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "generic/names.hpp"
#include "sim/sentences.hpp"

namespace generic {
namespace {

Json time_of(std::optional<core::Instant> at) {
  return at ? Json(at->time_since_epoch().count()) : Json();
}

Json operations_of(const Run& run) {
  constexpr std::size_t max_operations = 12;
  Json operations = Json::array();
  for (const std::size_t index : run.violations.front().operations) {
    if (operations.items().size() == max_operations) break;
    const workload::Operation& one = run.history.operations[index];
    operations.push(Json::object({{"client", one.client},
                                  {"node", one.node},
                                  {"request", one.request.brief()},
                                  {"reply", one.returned ? Json(one.reply.brief()) : Json()},
                                  {"called", time_of(one.called)},
                                  {"returned", time_of(one.returned)}}));
  }
  return operations;
}

/// `print{order=1}` becomes `print: order=1`.
std::string label_of(const Json& body) {
  std::string label = for_display(body).brief(4);
  const std::size_t brace = body.type().size();
  if (brace == 0 || brace >= label.size() || !label.ends_with('}')) return label;
  label.pop_back();
  return label.replace(brace, 1, ": ");
}

sim::OutputId output_of(ActionId id) {
  return {(std::uint64_t{id.step} + 1) * NodeCore::max_actions_per_second + id.action};
}

sim::Origin origin_of(const Trace& trace, ActionId id) {
  return {output_of(id), trace.steps[id.step].places.at(id.action).text()};
}

/// What the step received, unless `drawn` has that message.
void add_input(const Trace& trace, const Step& step, const std::set<ActionId>& drawn,
               std::vector<sim::Arrow>& arrows) {
  sim::Arrow arrow{step.from, step.node, label_of(step.body), step.at, step.at};
  if (step.kind == Step::Kind::request) {
    const auto key = std::ranges::find(trace.run.keys, step.requests.front());
    if (step.retry > 0) {
      arrow.label += " (a retry)";
    } else if (key != trace.run.keys.end()) {
      const auto operation = trace.run.history.operations.begin() + (key - trace.run.keys.begin());
      arrow.sent = operation->called;
      if (operation->is_final) arrow.label += " (final check)";
    }
    arrows.push_back(std::move(arrow));
  } else if (step.kind == Step::Kind::message && step.trigger && step.from != step.node) {
    const ActionId sent{*step.trigger, step.trigger_action};
    if (drawn.contains(sent) && !step.is_duplicate && !step.is_late) return;
    if (step.is_duplicate)
      arrow.label += " (a duplicate)";
    else if (drawn.contains(sent))
      arrow.label += ", arriving now";
    arrow.sent = trace.steps[sent.step].at;
    arrow.origins = {{{}, origin_of(trace, sent).place}};
    arrows.push_back(std::move(arrow));
  }
}

std::string saved_part(const Change& change) {
  std::string text = change.path;
  const std::string after = for_display(change.after).brief(4);
  if (!change.is_partial) return text + (change.after.is_null() ? " as unset" : " = " + after);
  if (!change.after.items().empty()) text += " with " + after;
  if (!change.before.items().empty()) text += " without " + for_display(change.before).brief(4);
  return text;
}

/// The whole value if it fits, or else the parts that changed, which note_save() has listed.
std::string save_label(const Step& step, const Json& save) {
  const Json value = for_display(save.at(2), save.at(1).text());
  const std::string whole = "saves " + save.at(1).text() + " = " + value.brief(4);
  const bool fits = whole.size() <= sim::event_columns && value.brief(4) == value.brief(5);
  std::string parts;
  for (const Json& index : save.at(3).items()) {
    parts += parts.empty() ? "saves " : ", ";
    parts += saved_part(step.changes[static_cast<std::size_t>(index.integer())]);
  }
  return fits || parts.empty() ? whole : parts;
}

/// What the step sent, and the saves of a reader's node, in the order of the calls.
void add_outputs(const Trace& trace, std::size_t index, std::set<ActionId>& drawn,
                 std::vector<sim::Arrow>& arrows) {
  const Step& step = trace.steps[index];
  for (std::size_t i = 0; i < step.actions.size(); ++i) {
    const Json& action = step.actions[i];
    const std::string& name = action.at(1).text();
    sim::Arrow arrow{step.node, step.node, "", step.at, step.at, {origin_of(trace, {index, i})}};
    if (is_output(action) && name != step.node) {
      arrow.to = name;
      arrow.label = label_of(body_of(action));
      arrow.arrived = step.arrivals.contains(i) ? std::optional(step.arrivals.at(i)) : std::nullopt;
      arrow.is_in_flight = step.in_flight.contains(i);
      drawn.insert({index, i});
    } else if (changes_disk(action) && !step.places.is_null()) {
      const bool is_save = action.at(0) == "save";
      arrow.label =
          sim::clipped(is_save ? save_label(step, action) : "erases " + name, sim::event_columns);
      if (step.is_write_lost) arrow.label += " (lost in the crash)";
    }
    if (!arrow.label.empty()) arrows.push_back(std::move(arrow));
  }
}

/// Whether the violation dates from this step, or from the arrival of something that it sent.
bool is_noticed_at(const Step& step, core::Instant at) {
  return step.at == at ||
         std::ranges::any_of(step.arrivals, [&](const auto& one) { return one.second == at; });
}

}  // namespace

std::string time_text(core::Instant at) {
  std::string time = sim::timed(at, "").text;
  std::erase(time, ' ');
  return time;
}

Json for_display(const Json& value, const std::string& field) {
  if (value.items().empty()) return value;
  Json shown = value.keys().empty() ? Json::array() : Json::object();
  for (std::size_t i = 0; i < value.items().size(); ++i) {
    const Json& item = value.at(i);
    if (value.keys().empty()) {
      shown.push(for_display(item));
      continue;
    }
    const std::string& key = value.keys()[i];
    const bool is_caller = key == "caller" && std::ranges::count(item.keys(), "client") > 0;
    const bool repeats_field = key == "type" && item == Json(field);
    Json member = for_display(item, key);
    const bool is_empty_context = key == "context" && member == Json::object();
    if (!is_caller && !repeats_field && !is_empty_context) shown.add(key, std::move(member));
  }
  return shown;
}

sim::OutputId rejected_output(const Trace& trace) {
  return trace.rejected ? output_of(*trace.rejected) : sim::OutputId{};
}

sim::Report report_of(const Trace& trace, const std::vector<Sentence>& sentences) {
  using Kind = sim::Moment::Kind;
  const Names names(trace.roles, trace.has_first_names);
  const core::Instant at = trace.run.violations.front().at;
  sim::Report report;
  report.names = names.all();
  std::set<ActionId> drawn;
  for (const Sentence& sentence : sentences) {
    const Step& step = trace.steps[sentence.causes.front().step];
    const Kind kind = step.is_crash ? Kind::crash : static_cast<Kind>(step.kind);
    sim::Moment event{step.at, sentence.text, kind, {}, step.node, sentence.label, step.until};
    for (const Cause& cause : sentence.causes) {
      add_input(trace, trace.steps[cause.step], drawn, event.arrows);
      add_outputs(trace, cause.step, drawn, event.arrows);
      event.is_blamed = event.is_blamed || cause.is_blamed;
      if (cause.is_blamed && is_noticed_at(trace.steps[cause.step], at))
        report.cause = report.events.size();
    }
    report.events.push_back(std::move(event));
  }
  report.mark({.rejected = rejected_output(trace),
               .observed = report.cause ? "" : "the run up to here breaks the promise"},
              at);
  report.subject = "The nodes' last views";
  if (trace.views.size() > max_views) {
    report.subject +=
        " (" + std::to_string(max_views) + " of " + std::to_string(trace.views.size()) + ")";
  }
  for (std::size_t i = 1; i <= trace.roles.size() && report.state.size() < max_views; ++i) {
    const auto view = trace.views.find(node_name(i));
    if (view != trace.views.end())
      report.state.push_back(
          {view->first, {for_display(view->second).brief()}, names.with_id(view->first)});
  }
  report.extra["operations"] = operations_of(trace.run).dump();
  return report;
}

}  // namespace generic
