#include "verdict.hpp"

#include <chrono>
#include <map>
#include <set>

#include "check/cas_register.hpp"
#include "check/key_value.hpp"
#include "check/linearizability.hpp"
#include "check/offence.hpp"
#include "check/register.hpp"
#include "core/with_commas.hpp"
#include "finds.hpp"
#include "history_file.hpp"
#include "problem.hpp"
#include "tell.hpp"

namespace linearize {

namespace {

constexpr std::chrono::seconds min_details(5);

using Clock = std::chrono::steady_clock;

check::Bounds until(Clock::time_point deadline) {
  return {.go_on = [deadline] { return Clock::now() < deadline; }};
}

/// The options of a check that has begun.
struct Run : Options {
  Clock::time_point start = Clock::now();
  Clock::time_point deadline = start + std::chrono::seconds(timeout_s);

  /// Improving an explanation may take as long as everything before it, or a few seconds.
  check::Bounds for_details() const {
    const Clock::time_point now = Clock::now();
    return until(std::min(deadline, now + std::max<Clock::duration>(now - start, min_details)));
  }
};

template <class M>
typename M::Action action_of(const Entry& entry) {
  const check::Value value{entry.value};
  if (entry.function == Function::read) {
    return entry.is_answered ? check::Read{value} : check::Read{};
  }
  if constexpr (!std::is_same_v<M, check::Register>) {
    if (entry.function == Function::cas) return check::CompareAndSet{{entry.from}, value};
  }
  if constexpr (std::is_same_v<M, check::KeyValue>) {
    if (entry.function == Function::append) return check::Append{*entry.value};
  }
  return check::Write{value};
}

// The checker only compares times; it is given nanoseconds as if they were its own unit.
template <class M>
check::History<M> history_of(const Entries& entries) {
  const auto instant = [](std::int64_t time) { return core::Instant(core::Duration(time)); };
  check::History<M> history;
  for (const Entry* entry : entries) {
    history.push_back({check::ProcessId{static_cast<std::uint64_t>(entry->process)}, entry->key,
                       instant(entry->called),
                       entry->is_answered ? std::optional(instant(entry->returned)) : std::nullopt,
                       action_of<M>(*entry)});
  }
  return history;
}

Entries without_failed(const Entries& entries) {
  return matching(entries, [](const Entry& entry) { return !entry.has_failed; });
}

std::uint64_t count_operations(const Entries& entries) {
  return matching(entries, [](const Entry& one) { return !one.has_failed && !one.is_initial(); })
      .size();
}

template <class M>
Report explain(const Entries& of_key, const check::Result& result, ModelName model,
               const Run& options) {
  options.progress("Shrinking the counterexample");
  const Entries checked = without_failed(of_key);
  const check::History<M> object = history_of<M>(checked);
  check::OffenceSearch<M> search(object);
  if (!search.locate(result.progress, until(options.deadline))) {
    const std::string problem =
        concat("no order explains ", name_of_object(result.key, model), " up to ",
               checked[search.last()]->location.text(),
               ", but the search reached its limit before it found the operation to blame");
    return {Status::violated,
            concat("not linearizable\nProblem: ", problem,
                   ".\nRaise --timeout, or check a shorter history.\n"),
            concat(R"(,"key":)", result.key.empty() ? "null" : result.key, R"(,"problem":)",
                   wire::json_quoted(problem), R"(,"counterexample":[])")};
  }
  const check::Bounds bounds = options.for_details();
  const auto shrink = [&] {
    Entries shrunk;
    for (const std::uint64_t i : search.shrink(bounds)) shrunk.push_back(checked[i]);
    return shrunk;
  };
  const Counterexample found = find_problem(of_key, *checked[search.last()], shrink, model);
  std::vector<Value> possible;
  for (const auto& value : possible_finds<M>(object, search.last(), bounds))
    possible.push_back(value.text);
  const std::string source = concat(options.file_name, ", checked with --model ", options.model,
                                    options.initial ? " --initial " + *options.initial : "");
  const Entries recorded = matching(of_key, [](const Entry& one) { return !one.is_initial(); });
  return tell(found, possible, recorded.size(), model, source);
}

/// Only a read or a compare-and-set can contradict an order.
bool observes(const Entry& entry) {
  return entry.function == Function::read || entry.function == Function::cas;
}

/// What a linearizable history lacks, so that any order would have explained it. Empty if nothing.
std::string missing_evidence(const std::vector<Entry>& entries, const Value& initial) {
  const auto any = [&](auto test) { return std::ranges::any_of(entries, test); };
  if (entries.empty()) return "the history has no operations";
  if (!any(&Entry::is_answered)) return "no operation succeeded";
  if (any(observes) && !any([](const Entry& one) { return one.is_answered && observes(one); }))
    return "no read or cas succeeded";
  const auto writes = [](const Entry& one) { return one.function != Function::read; };
  const auto shows_a_write = [&](const Entry& one) {
    return one.is_answered && (writes(one) || one.value != initial);
  };
  return any(writes) && !any(shows_a_write) ? "no write succeeded or was read" : "";
}

template <class M>
Report judge(const Entries& entries, ModelName model, const Run& options) {
  options.progress(concat("Ordering ", with_commas(count_operations(entries)), " operations"));
  const check::Bounds bounds = until(options.deadline);
  const check::Result result =
      check::check_linearizable<M>(history_of<M>(without_failed(entries)), bounds);
  if (result.verdict == check::Verdict::linearizable) {
    return {Status::holds,
            concat("linearizable: ", with_commas(count_operations(entries)), " operations\n")};
  }
  if (result.verdict == check::Verdict::not_linearizable) {
    const auto has_key = [&](const Entry& entry) { return entry.key == result.key; };
    return explain<M>(matching(entries, has_key), result, model, options);
  }
  return {Status::undecided,
          concat("undecided: ", name_of_object(result.key, model), ": ",
                 bounds.go_on() ? with_commas(bounds.configurations) + " steps of the search"
                                : concat(options.timeout_s, " s"),
                 " and no order was found, nor that there is none.\n"
                 "Fewer clients on one key, or values that differ more, make a history easier to "
                 "judge.\n")};
}

/// The models begin with null, so another initial value is a write that precedes everything.
std::vector<Entry> initial_writes(const std::vector<Entry>& entries, const Value& initial) {
  if (!initial) return {};
  std::set<std::string> keys;
  for (const Entry& entry : entries) keys.insert(entry.key);
  std::vector<Entry> writes;
  for (const std::string& key : keys) {
    writes.push_back({.process = -1,
                      .key = key,
                      .function = Function::write,
                      .is_answered = true,
                      .value = initial,
                      .called = -1,
                      .returned = -1});
  }
  return writes;
}

Report check_entries(const std::vector<Entry>& recorded, const Value& initial, ModelName model,
                     const Run& options) {
  const std::vector<Entry> before = initial_writes(recorded, initial);
  Entries entries;
  for (const Entry& entry : before) entries.push_back(&entry);
  for (const Entry& entry : recorded) entries.push_back(&entry);
  Report report = model == ModelName::reg  ? judge<check::Register>(entries, model, options)
                  : model == ModelName::kv ? judge<check::KeyValue>(entries, model, options)
                                           : judge<check::CasRegister>(entries, model, options);
  report.json_members = concat(R"(,"operations":)", count_operations(entries), report.json_members);
  if (report.status != Status::holds) return report;
  if (const std::string missing = missing_evidence(recorded, initial); !missing.empty()) {
    report.status = Status::undecided;
    report.text = concat("undecided: nothing was checked, because ", missing, ".\nFind out why",
                         recorded.empty() ? "" : " they failed or went unanswered",
                         ", and record the history again.\n");
  } else if (std::ranges::none_of(recorded, observes)) {
    report.text += "None of them reads, so nothing was checked.\n";
    report.nothing_checked = true;
  }
  return report;
}

}  // namespace

Report check_file(std::string_view content, const Options& options) {
  const std::map<std::string, ModelName> models = {{"register", ModelName::reg},
                                                   {"cas", ModelName::cas},
                                                   {"kv", ModelName::kv},
                                                   {"lock", ModelName::lock}};
  const auto model = models.find(options.model);
  if (model == models.end()) return {Status::invalid, "choose --model register, cas, kv or lock."};
  const auto initial = options.initial ? read_initial(*options.initial, model->second) : Value();
  if (!initial) return {Status::invalid, initial.error()};
  options.progress("Reading the file");
  const Run run{options};
  const auto is_in_time = until(run.deadline).go_on;
  const auto entries = read_history(content, model->second, is_in_time);
  if (!entries && !is_in_time()) {
    return {Status::undecided, concat("undecided: reading the file took more than ",
                                      options.timeout_s, " s. Raise --timeout.\n")};
  }
  if (!entries) return {Status::invalid, entries.error()};
  return check_entries(*entries, *initial, model->second, run);
}

}  // namespace linearize
