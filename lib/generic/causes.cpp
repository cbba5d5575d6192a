// A step's score is its relevance times its interest. Relevance starts at 1 in the blamed steps and
// spreads along causal links, losing a little at each. Interest is high for what is unusual, and
// near 0 for what repeats itself or does nothing.
#include "generic/causes.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <set>
#include <string>

namespace generic {
namespace {

using Words = std::set<std::string>;
using Fields = std::set<std::pair<std::string, std::string>>;  // names and values

// The relevance that a step starts with.
constexpr double of_blamed = 1;
constexpr double of_fault = 1;
constexpr double of_undoing = 0.9;
constexpr double of_disturbed = 0.7;
constexpr double of_topic = 0.65;
constexpr double of_request = 0.6;
constexpr double of_any = 0.25;
// The share of a step's relevance that passes to another.
constexpr double to_sender = 0.95;
constexpr double to_source = 0.9;  // of a value that it sent
constexpr double to_effect = 0.85;
constexpr double to_related_change = 0.8;
constexpr double to_latest_change = 0.5;
constexpr double to_other_topic = 0.25;  // in addition
constexpr double min_score = 0.3;

std::vector<std::string> words_in(std::string_view text) {
  std::vector<std::string> words;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(" ,;:./='\"()[]{}"), text.size());
    if (end > 0) words.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return words;
}

bool is_word(const Json& value) { return value.is_integer() || value.kind() == Json::Kind::string; }
std::string word_of(const Json& value) { return value.is_integer() ? value.dump() : value.text(); }

/// Its numbers and strings, and the keys of its maps.
void collect(const Json& value, Words& words) {
  if (is_word(value)) words.insert(word_of(value));
  for (std::size_t i = 0; i < value.items().size(); ++i) {
    const bool has_key = i < value.keys().size();
    if (has_key && value.type().empty()) words.insert(value.keys()[i]);
    if (!has_key || value.keys()[i] != "type") collect(value.at(i), words);
  }
}

void collect(const Json& value, Fields& fields) {
  for (const std::string& key : value.keys()) {
    if (key != "type" && is_word(value[key])) fields.emplace(key, word_of(value[key]));
  }
  for (const Json& item : value.items()) collect(item, fields);
}

template <class Set>
bool overlap(const Set& a, const Set& b) {
  return std::ranges::any_of(a, [&](const auto& one) { return b.contains(one); });
}

/// What the violation is about, such as order 12.
struct Topic {
  Fields named;  // by its checker, or else in its verdict, or else all that are cited
  Fields cited;  // also in the requests that it cites
  Words names;   // of `cited`
  Words values;  // of `named`
};

/// The requests' fields that the verdict mentions. A reader's check() has no other way to say what
/// it is about. The result only chooses which events are drawn.
Fields mentioned_in(const Run& run) {
  Fields requested;
  for (const auto& operation : run.history.operations) collect(operation.request, requested);
  Fields mentioned;
  const std::vector<std::string> words = words_in(run.violations.front().what);
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (requested.contains({words[i - 1], words[i]})) mentioned.emplace(words[i - 1], words[i]);
  }
  return mentioned;
}

Topic topic_of(const Run& run) {
  const workload::Violation& violation = run.violations.front();
  Topic topic;
  collect(violation.about, topic.named);
  if (topic.named.empty()) topic.named = mentioned_in(run);
  topic.cited = topic.named;
  for (const std::size_t i : violation.operations) {
    collect(run.history.operations[i].request, topic.cited);
  }
  if (topic.named.empty()) topic.named = topic.cited;
  for (const auto& [name, value] : topic.cited) topic.names.insert(name);
  for (const auto& [name, value] : topic.named) topic.values.insert(value);
  topic.values.erase("0");  // the initial value of everything
  return topic;
}

struct Link {
  std::size_t step = 0;
  double share = 0;
};

/// What is known about one step.
struct Facts {
  Cause cause;
  Words taken = {};
  Words changed = {};
  Words sent = {};
  Words names = {};        // of the fields that it took or sent
  std::string input = {};  // its node's role, and the type of its input
  std::string shape = {};  // that, and the types of its outputs and the fields that it changed
  bool has_effect = false;
  bool has_loss = false;
  bool is_suspect = false;
  bool is_on_topic = false;
  bool is_off_topic = false;
  bool undoes_topic = false;     // it removed one of the topic's values from its node's state
  std::vector<Link> links = {};  // to earlier steps of its node whose state it probably used
  double relevance = 0;
  double interest = 1;
};

/// Whether a number fell, or a list lost items.
bool goes_back(const Change& change) {
  if (change.is_partial) return !change.before.items().empty();
  if (change.before.is_integer()) return change.after < change.before;
  return change.after.items().size() < change.before.items().size();
}

/// A program shows no state, so the values that it logs or receives for the first time stand in.
void guess_changes(const Step& step, Words& known, Facts& facts) {
  for (const std::string& word : facts.taken) {
    if (known.insert(word).second) facts.changed.insert(word);
  }
  for (const std::string& word : words_in(step.log.substr(0, step.log.find('\n')))) {
    if (word.find_first_not_of("0123456789") == word.npos) facts.changed.insert(word);
  }
  facts.has_effect = !facts.changed.empty() || !step.log.empty();
}

/// `known` is null unless the node is a program.
Facts facts_of(const Step& step, const std::string& role, const Topic& topic, Words* known) {
  Facts facts{.cause = {}, .has_effect = !step.changes.empty()};
  Fields fields;
  Words telling;  // where a bare value, without its field's name, shows the topic
  collect(step.body, facts.taken);
  collect(step.body, fields);
  facts.input = role + " " + std::to_string(static_cast<int>(step.kind)) + step.body.type();
  if (step.kind == Step::Kind::timer) {
    for (const std::string& word : words_in(step.body.text())) facts.taken.insert(word);
    telling = facts.taken;
    facts.input += step.body.text().substr(0, step.body.text().find_first_of("0123456789"));
  }
  if (known != nullptr) guess_changes(step, *known, facts);
  Words parts;
  for (std::size_t i = 0; i < step.actions.size(); ++i) {
    if (!is_output(step.actions[i])) continue;
    const Json& body = body_of(step.actions[i]);
    collect(body, facts.sent);
    collect(body, fields);
    parts.insert(body.type());
    facts.has_effect = true;
    if (step.arrivals.contains(i)) continue;
    facts.has_loss = true;
    collect(body, telling);
  }
  for (const Change& change : step.changes) {
    const std::vector<std::string> path = words_in(change.path);
    if (!path.empty()) {
      parts.insert(path.front() + (goes_back(change) ? "-" : ""));
      facts.changed.insert(path.begin() + 1, path.end());
    }
    Words before;
    Words after;
    collect(change.before, before);
    collect(change.after, after);
    const auto is_removed = [&](const std::string& word) {
      const bool was_key = change.after.is_null() && !path.empty() && path.back() == word;
      return was_key || (before.contains(word) && !after.contains(word));
    };
    const bool is_counting = change.before.is_integer() && change.after.is_integer();
    if (!is_counting && std::ranges::any_of(topic.values, is_removed)) facts.undoes_topic = true;
    std::ranges::set_symmetric_difference(before, after,
                                          std::inserter(facts.changed, facts.changed.end()));
  }
  for (const auto& [name, value] : fields) facts.names.insert(name);
  facts.shape = facts.input;
  for (const std::string& part : parts) facts.shape += " " + part;
  telling.insert(facts.changed.begin(), facts.changed.end());
  facts.is_off_topic =
      !facts.undoes_topic && overlap(facts.names, topic.names) && !overlap(fields, topic.cited);
  facts.is_on_topic =
      overlap(fields, topic.named) || (!facts.is_off_topic && overlap(telling, topic.values));
  return facts;
}

/// Follows one node's steps, to link each to earlier ones and to notice repetition.
class NodeMemory {
 public:
  void take(std::size_t index, const std::vector<Step>& steps, std::vector<Facts>& all) {
    const Step& step = steps[index];
    Facts& facts = all[index];
    if (step.kind == Step::Kind::start && step.trigger) {
      seen_.clear();
      fresh_steps_ = steps_after_restart + 1;
    }
    if (facts.has_effect) link_to_state(step, facts);
    if (facts.has_effect && fresh_steps_ > 0) {
      --fresh_steps_;
      facts.cause.is_disturbed = true;
    }
    const std::size_t repeats = count_repeats(step, facts);
    if (!facts.has_effect) {
      facts.interest = repeats > 0 ? 0.1 : facts.is_on_topic ? 0.45 : 0.25;
    } else if (repeats > (step.changes.empty() ? 0U : 1U)) {
      facts.interest = 0.15;
    }
    if (facts.has_effect) link_to_quorum(index, steps, all);
    if (!facts.has_effect && repeats == 0 && step.kind == Step::Kind::message) {
      waiting_[step.body.type()].push_back(index);
    }
    for (const std::string& word : facts.changed) by_value_[word] = index;
    for (const Change& change : step.changes) by_path_[change.path] = index;
    if (!step.changes.empty()) latest_change_ = index;
  }

 private:
  static constexpr int steps_after_restart = 2;

  void link_to_state(const Step& step, Facts& facts) const {
    const auto link = [&](const auto& changers, const std::string& key, double share) {
      const auto found = changers.find(key);
      if (found != changers.end()) facts.links.push_back({found->second, share});
    };
    for (const std::string& word : facts.sent) {
      if (!facts.taken.contains(word)) link(by_value_, word, to_source);
    }
    for (const std::string& word : facts.taken) link(by_value_, word, to_related_change);
    for (const std::string& name : facts.names) link(by_path_, name, to_related_change);
    for (const Change& change : step.changes) link(by_path_, change.path, to_related_change);
    if (latest_change_) facts.links.push_back({*latest_change_, to_latest_change});
  }

  /// A message without an effect is also a repeat if the node has already acted on an equal one.
  std::size_t count_repeats(const Step& step, const Facts& facts) {
    std::string key = step.from + " " + step.body.dump();
    if (!facts.has_effect) return seen_[key]++ + seen_[step.body.dump()];
    ++seen_[step.body.dump()];
    for (const Json& action : step.actions) {
      if (is_output(action)) key += action.dump();
    }
    return seen_[key]++;
  }

  /// Votes that are counted outside the view seem to do nothing, until the last one arrives.
  void link_to_quorum(std::size_t index, const std::vector<Step>& steps, std::vector<Facts>& all) {
    const Step& step = steps[index];
    if (step.kind != Step::Kind::message) return waiting_.clear();
    const std::vector<std::size_t> votes = std::exchange(waiting_[step.body.type()], {});
    if (votes.size() > max_votes || std::ranges::none_of(step.actions, is_output)) return;
    for (const std::size_t vote : votes) {
      all[index].links.push_back({vote, to_source});
      const bool is_echo = steps[vote].body == step.body && !all[vote].cause.is_disturbed;
      all[vote].interest = is_echo ? 0 : 1.3;
      if (is_echo) all[index].cause.echoes.push_back(vote);
    }
  }

  static constexpr std::size_t max_votes = 4;
  std::map<std::string, std::size_t> by_value_;  // the latest step that added or removed each
  std::map<std::string, std::size_t> by_path_;
  std::optional<std::size_t> latest_change_;
  std::map<std::string, std::size_t> seen_;
  std::map<std::string, std::vector<std::size_t>> waiting_;  // messages without effect, by type
  int fresh_steps_ = 0;
};

std::map<std::string, std::string> roles_by_node(const Trace& trace) {
  std::map<std::string, std::string> roles;
  for (const std::string& role : trace.roles) roles.emplace(node_name(roles.size() + 1), role);
  return roles;
}

std::vector<Facts> facts_of(const Trace& trace) {
  const Topic topic = topic_of(trace.run);
  std::map<std::string, std::string> roles = roles_by_node(trace);
  std::vector<Facts> all;
  std::map<std::string, Words> known;  // by node
  for (const Step& step : trace.steps) {
    all.push_back(facts_of(step, roles[step.node], topic,
                           trace.is_of_programs ? &known[step.node] : nullptr));
    // To set a timer is an effect if the timer had one.
    if (step.kind == Step::Kind::timer && all.back().has_effect &&
        trace.steps[*step.trigger].kind == Step::Kind::message) {
      all[*step.trigger].has_effect = true;
    }
  }
  std::map<std::string, NodeMemory> memories;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const Step& step = trace.steps[i];
    Facts& facts = all[i];
    facts.cause.step = i;
    facts.cause.is_disturbed = step.pause || step.is_late || step.is_write_lost ||
                               !step.remark.empty() || (step.is_duplicate && facts.has_effect) ||
                               (step.kind == Step::Kind::start && step.trigger);
    if (step.trigger && step.kind != Step::Kind::start && !facts.is_on_topic) {
      const bool is_same_work = step.kind == Step::Kind::message || facts.sent.empty();
      facts.is_off_topic = facts.is_off_topic || (is_same_work && all[*step.trigger].is_off_topic);
    }
    if (step.is_handler()) memories[step.node].take(i, trace.steps, all);
  }
  return all;
}

void lift(Facts& facts, double relevance) {
  facts.relevance =
      std::max(facts.relevance, relevance * (facts.is_off_topic ? to_other_topic : 1));
}

void blame(const Trace& trace, std::vector<Facts>& all) {
  const workload::Violation& violation = trace.run.violations.front();
  std::set<RequestKey> cited;
  for (const std::size_t i : violation.operations) cited.insert(trace.run.keys[i]);
  std::set<RequestKey> telling;  // the final requests tell little once others are cited
  for (std::size_t i = 0; i < trace.run.keys.size(); ++i) {
    if (cited.empty() || !trace.run.history.operations[i].is_final) {
      telling.insert(trace.run.keys[i]);
    }
  }
  Words changed_later;
  for (std::size_t i = all.size(); i-- > 0;) {
    const Step& step = trace.steps[i];
    Facts& facts = all[i];
    lift(facts, facts.cause.is_disturbed ? of_disturbed : facts.is_on_topic ? of_topic : of_any);
    if (facts.undoes_topic) lift(facts, of_undoing);
    if (step.kind == Step::Kind::fault) lift(facts, of_fault);
    if (step.kind == Step::Kind::note && step.requests.empty()) lift(facts, min_score);
    // A check that cites nothing may have looked at the last views.
    const bool is_last_change = !step.changes.empty() && changed_later.insert(step.node).second;
    if (is_last_change && cited.empty()) lift(facts, of_request);
    for (const RequestKey& key : step.requests) {
      if (telling.contains(key)) lift(facts, of_request);
      if (cited.contains(key)) facts.cause.is_blamed = true;
    }
    // An invariant is broken, or an exception thrown, by the last step.
    if (i + 1 == all.size() && step.is_handler() && step.at == violation.at) {
      facts.cause.is_blamed = true;
    }
    if (trace.rejected && trace.rejected->step == i) facts.cause.is_blamed = true;
    if (facts.cause.is_blamed) facts.relevance = of_blamed;
  }
}

/// A message that a program does not answer may still change it, such as an acknowledgment that
/// makes it forget something. Those around a blamed request are the likely ones.
void suspect_neighbors(const std::vector<Step>& steps, std::vector<Facts>& all) {
  constexpr std::size_t reach = 4;
  constexpr std::chrono::seconds window{2};
  std::map<std::string, std::vector<std::size_t>> inputs;  // by node
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const bool is_message = steps[i].kind == Step::Kind::message;
    if (is_message || all[i].cause.is_blamed) inputs[steps[i].node].push_back(i);
  }
  for (const auto& [node, own] : inputs) {
    for (std::size_t i = 0; i < own.size(); ++i) {
      if (!all[own[i]].cause.is_blamed) continue;
      for (std::size_t near = i - std::min(i, reach / 2); near <= i + reach; ++near) {
        if (near == own.size()) break;
        if (std::chrono::abs(steps[own[near]].at - steps[own[i]].at) > window) continue;
        Facts& facts = all[own[near]];
        facts.relevance = std::max(facts.relevance, of_request);
        facts.interest = std::max(facts.interest, 0.8);
      }
    }
  }
}

/// The calls behind a program's blamed reply matter even if they repeat earlier ones.
void keep_call_chains(const std::vector<Step>& steps, std::vector<Facts>& all) {
  for (std::size_t i = 0; i < steps.size(); ++i) {
    if (!all[i].cause.is_blamed) continue;
    for (std::size_t at = i; steps[at].kind == Step::Kind::message && steps[at].trigger;) {
      at = *steps[at].trigger;
      all[at].interest = std::max(all[at].interest, 1.0);
    }
  }
}

void spread(const std::vector<Step>& steps, std::vector<Facts>& all) {
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (steps[i].trigger) lift(all[i], all[*steps[i].trigger].relevance * to_effect);
  }
  for (std::size_t i = all.size(); i-- > 0;) {
    if (!all[i].has_effect && !all[i].cause.is_blamed) continue;
    for (const auto& [earlier, share] : all[i].links) lift(all[earlier], all[i].relevance * share);
    if (!steps[i].trigger) continue;
    double& relevance = all[*steps[i].trigger].relevance;  // whatever its topic
    const double share = steps[i].kind == Step::Kind::timer ? to_source : to_sender;
    relevance = std::max(relevance, all[i].relevance * share);
  }
}

void weigh_interest(const std::vector<Step>& steps, std::vector<Facts>& all) {
  constexpr std::size_t one_in = 5;
  std::map<std::string, std::size_t> inputs;
  std::map<std::string, std::size_t> shapes;
  for (const Facts& facts : all) {
    ++inputs[facts.input];
    ++shapes[facts.shape];
  }
  for (Facts& facts : all) {
    const Step& step = steps[facts.cause.step];
    const bool is_timeout = step.kind == Step::Kind::timer && shapes[facts.shape] < one_in;
    const bool is_rare_branch = shapes[facts.shape] * one_in <= inputs[facts.input];
    if (facts.has_effect && (is_timeout || is_rare_branch)) facts.interest *= 1.4;
    if (facts.cause.is_disturbed) facts.interest *= 1.5;
    if (facts.undoes_topic) facts.interest *= 1.3;
    if (facts.has_loss) facts.interest *= 1.15;
    if (step.kind == Step::Kind::message && step.from == step.node) facts.interest *= 0.8;
    if (step.kind == Step::Kind::fault || (step.kind == Step::Kind::start && step.trigger)) {
      facts.interest = 1.5;
    }
    if (facts.cause.is_blamed) facts.interest = 2;
    if (facts.is_suspect) facts.interest = 3;
  }
}

/// Shrinking removes the requests that a failure does not need. If few remain, all are shown, even
/// those about another topic.
void keep_few_requests(const Trace& trace, std::vector<Facts>& all) {
  constexpr std::size_t few = 5;
  std::set<RequestKey> unseen;
  for (std::size_t i = 0; i < trace.run.keys.size(); ++i) {
    if (!trace.run.history.operations[i].is_final) unseen.insert(trace.run.keys[i]);
  }
  if (unseen.size() > few) return;
  for (std::size_t i = 0; i < all.size(); ++i) {
    for (const RequestKey& key : trace.steps[i].requests) {
      if (unseen.erase(key) == 0) continue;
      all[i].relevance = of_blamed;
      all[i].interest = std::max(all[i].interest, 1.9);  // just below a blamed step
    }
  }
}

bool is_lost_for_good(const std::vector<Step>& steps, std::size_t index) {
  const Step& step = steps[index];
  for (std::size_t i = 0; i < step.actions.size(); ++i) {
    if (step.actions[i].at(0) != "send" || step.arrivals.contains(i)) continue;
    const auto sends_it = [&](const Step& other) {
      return other.node == step.node && std::ranges::count(other.actions, step.actions[i]) > 0;
    };
    if (std::ranges::none_of(steps | std::views::drop(index + 1), sends_it)) return true;
  }
  return false;
}

/// Makes sure that the most unusual step about the topic is shown, and of several the last.
void find_suspect(const Trace& trace, std::vector<Facts>& all) {
  enum class Oddity : std::uint8_t { none, lost, resumed, repeated, removed };
  const Words topic = topic_of(trace.run).values;
  std::map<std::string, int> changes;  // how often each message changed its receiver's state
  const auto key_of = [](const Step& step) { return step.node + step.body.dump(); };
  for (const Step& step : trace.steps) {
    if (!step.changes.empty()) ++changes[key_of(step)];
  }
  std::pair<Oddity, std::size_t> worst{Oddity::none, 0};
  for (std::size_t i = 0; i < all.size(); ++i) {
    const Step& step = trace.steps[i];
    const Facts& facts = all[i];
    const auto suspect = [&](Oddity oddity, bool holds) {
      worst = holds ? std::max(worst, {oddity, i}) : worst;
    };
    suspect(Oddity::removed, facts.undoes_topic && (step.kind == Step::Kind::timer ||
                                                    step.kind == Step::Kind::start));
    suspect(Oddity::resumed, step.has_stale_clock && std::ranges::any_of(step.actions, is_output));
    if (facts.is_off_topic || !(overlap(facts.taken, topic) || overlap(facts.sent, topic)))
      continue;
    suspect(Oddity::repeated, (step.kind == Step::Kind::message || step.retry > 0) &&
                                  !step.changes.empty() && changes[key_of(step)] > 1);
    suspect(Oddity::lost,
            worst.first <= Oddity::lost && facts.has_loss && is_lost_for_good(trace.steps, i));
  }
  if (worst.first == Oddity::none) return;
  all[worst.second].is_suspect = true;
  all[worst.second].relevance = of_blamed;
}

/// For each other node of the same role whose final reply differs: the values that only one has.
std::map<std::string, Words> disagreements_with(const workload::Operation& read,
                                                const Trace& trace) {
  std::map<std::string, std::string> roles = roles_by_node(trace);
  Words own;
  collect(read.reply, own);
  std::map<std::string, Words> differences;
  for (const workload::Operation& other : trace.run.history.operations) {
    if (!other.is_final || !other.returned || other.request != read.request) continue;
    if (other.node == read.node || roles[other.node] != roles[read.node]) continue;
    Words theirs;
    collect(other.reply, theirs);
    if (theirs == own) continue;
    Words& differing = differences[other.node];
    std::ranges::set_symmetric_difference(own, theirs, std::inserter(differing, differing.end()));
  }
  return differences;
}

/// Where final reads disagree, a node has usually ignored a message, which looks like routine. This
/// finds the last such message, and prefers one that has a value in dispute.
void find_ignored(const Trace& trace, std::vector<Facts>& all) {
  for (const std::size_t cited : trace.run.violations.front().operations) {
    const workload::Operation& read = trace.run.history.operations[cited];
    if (!read.is_final || !read.returned) continue;
    const std::map<std::string, Words> disputed = disagreements_with(read, trace);
    std::optional<std::pair<bool, std::size_t>> best;
    for (std::size_t i = 0; i < all.size() && trace.steps[i].at < *read.returned; ++i) {
      const Step& step = trace.steps[i];
      if (step.kind != Step::Kind::message || step.node != read.node) continue;
      if (!step.changes.empty() || !disputed.contains(step.from)) continue;
      best = std::max(best, {{overlap(all[i].taken, disputed.at(step.from)), i}});
    }
    if (!best) continue;
    Facts& facts = all[best->second];
    facts.cause.is_ignored = facts.is_suspect = true;
    facts.relevance = of_blamed;
  }
}

}  // namespace

std::vector<Cause> causes_of(const Trace& trace, std::size_t limit) {
  constexpr double after_one_alike = 0.93;
  std::vector<Facts> all = facts_of(trace);
  blame(trace, all);
  find_suspect(trace, all);
  if (trace.is_of_programs) {
    suspect_neighbors(trace.steps, all);
    keep_call_chains(trace.steps, all);
  } else {
    find_ignored(trace, all);
  }
  spread(trace.steps, all);
  weigh_interest(trace.steps, all);
  keep_few_requests(trace, all);
  if (trace.rejected) all[trace.rejected->step].interest = 4;  // above all others
  const auto score = [](const Facts& facts) { return facts.relevance * facts.interest; };
  std::vector<Cause> causes;
  while (causes.size() < limit) {
    const auto best = std::ranges::max_element(all, {}, score);
    if (best == all.end() || score(*best) < min_score) break;
    causes.push_back(best->cause);
    best->interest = 0;
    for (Facts& other : all) {
      if (other.shape == best->shape) other.interest *= after_one_alike;
    }
  }
  return causes;
}

}  // namespace generic
