#include "levels.hpp"

#include <algorithm>
#include <map>

#include "anomaly_picture.hpp"
#include "transaction_file.hpp"
#include "wire/file_text.hpp"

namespace isolation {

namespace {

using linearize::concat;
using linearize::json_array;
using linearize::Report;
using linearize::Status;
using wire::json_quoted;
using History = std::vector<check::Transaction>;

bool is_committed(const check::Transaction& one) { return one.ending == check::Ending::committed; }

std::string table_of_levels(const History& history, const std::vector<check::Anomaly>& anomalies) {
  std::string text = concat(history.size(), " transactions, ",
                            std::ranges::count_if(history, is_committed), " committed\n");
  std::string found;
  for (std::size_t level = 0; level < check::isolation_names.size(); ++level) {
    for (const check::Anomaly& anomaly : anomalies) {
      if (static_cast<std::size_t>(anomaly.violates) == level)
        found += (found.empty() ? "" : ", ") + anomaly.name;
    }
    std::string name(check::isolation_names[level]);
    name.resize(21, ' ');
    text += concat("  ", name, found.empty() ? "holds" : "violated: " + found, "\n");
  }
  return text;
}

bool reads(const check::Transaction& one) {
  return std::ranges::any_of(one.accesses, [](const auto& access) { return !access.appended; });
}

Report undecided(std::string_view cause) {
  return {Status::undecided,
          concat("undecided: nothing was checked, because ", cause,
                 ".\n"
                 "Find out why they failed or went unanswered, and record the history again.\n")};
}

/// Only the reads of committed transactions can show an anomaly, and only if some append took
/// effect. Otherwise every level holds, and this is the report.
std::optional<Report> missing_evidence(const History& history) {
  const auto any = [&](auto test) { return std::ranges::any_of(history, test); };
  if (!any(is_committed)) return undecided("no transaction committed");
  if (!any(reads)) {
    return Report{.status = Status::holds,
                  .text = "nothing was checked: no transaction reads\n",
                  .nothing_checked = true};
  }
  if (!any([](const auto& one) { return is_committed(one) && reads(one); }))
    return undecided("no transaction that reads committed");
  bool has_appends = false;
  for (const check::Transaction& one : history) {
    for (const check::ListAccess& access : one.accesses) {
      if (is_committed(one) && (access.appended || !access.found.empty())) return std::nullopt;
      has_appends = has_appends || access.appended;
    }
  }
  return has_appends ? std::optional(undecided("no append committed or was read")) : std::nullopt;
}

/// Acknowledged appends that the last read of their key lacks, although it began later. Every level
/// but the strongest allows that, because it may order the read before the append.
std::string vanished_appends(const History& history, std::string_view level) {
  struct Read {
    const check::Transaction* reader = nullptr;
    const std::vector<check::Element>* found = nullptr;
  };
  std::map<std::string, Read> last_reads;  // by key
  for (const check::Transaction& one : history) {
    for (const check::ListAccess& access : one.accesses) {
      if (!is_committed(one) || access.appended) continue;
      Read& last = last_reads[access.key];
      if (last.reader == nullptr || last.reader->called < one.called) last = {&one, &access.found};
    }
  }
  std::size_t count = 0;
  std::string example;
  for (const check::Transaction& one : history) {
    for (const check::ListAccess& access : one.accesses) {
      const auto last = last_reads.find(access.key);
      if (!is_committed(one) || !access.appended || last == last_reads.end()) continue;
      const auto& [reader, found] = last->second;
      if (reader->called <= one.returned || std::ranges::count(*found, *access.appended) > 0)
        continue;
      if (++count > 1) continue;
      example = one.name + " appended " + std::to_string(*access.appended) + " to " + access.key +
                " and committed, but " + reader->name + " began later and read " +
                check::list_text(*found);
    }
  }
  if (count == 0) return "";
  return concat("\nWarning: ", level, " holds, but ", count,
                count == 1 ? " acknowledged write has" : " acknowledged writes have",
                " vanished from later reads.\n  ", example, ".\n",
                "Either the write was lost or the read was stale, and this level allows both.\n",
                "To fail such a history, use --level strict-serializable.\n");
}

std::string json_of_anomaly(const check::Anomaly& anomaly, const History& history) {
  const auto name_of = [&](std::uint32_t at) { return json_quoted(history[at].name); };
  const auto step_of = [&](const check::CycleStep& step) {
    return concat(R"({"transaction":)", name_of(step.transaction), R"(,"reason":)",
                  json_quoted(step.reason), "}");
  };
  return concat(R"({"name":)", json_quoted(anomaly.name), R"(,"violates":)",
                json_quoted(check::isolation_names[static_cast<std::size_t>(anomaly.violates)]),
                R"(,"problem":)", json_quoted(check::summary(anomaly)), R"(,"transactions":)",
                json_array(anomaly.transactions, name_of), R"(,"cycle":)",
                json_array(anomaly.cycle, step_of), "}");
}

}  // namespace

Report check_file(std::string_view content, std::string_view file_name, std::string_view level,
                  const linearize::Progress& progress) {
  const auto strongest =
      std::ranges::find(check::isolation_names, level) - check::isolation_names.begin();
  if (strongest == std::ssize(check::isolation_names))
    return {Status::invalid, "the levels are " + level_names()};
  progress("Reading the file");
  const auto text = wire::file_text(content);
  if (!text) return {Status::invalid, std::string(text.error())};
  const auto file = read_transactions(*text);
  if (!file) return {Status::invalid, file.error()};
  const History& history = file->transactions;
  if (history.empty()) return {Status::invalid, "has no transactions"};
  progress(concat("Searching ", history.size(), " transactions for cycles"));
  const auto anomalies = check::find_anomalies(history);
  if (!anomalies) return {Status::invalid, anomalies.error()};

  Report report = missing_evidence(history).value_or(
      Report{Status::holds, table_of_levels(history, *anomalies)});
  report.json_members = concat(
      R"(,"transactions":)", history.size(), R"(,"anomalies":)",
      json_array(*anomalies, [&](const auto& one) { return json_of_anomaly(one, history); }));
  const check::Anomaly* drawn = nullptr;  // the first with a cycle, or else the first
  for (const check::Anomaly& anomaly : *anomalies) {
    if (static_cast<int>(anomaly.violates) > strongest) break;
    if (drawn == nullptr || (drawn->cycle.empty() && !anomaly.cycle.empty())) drawn = &anomaly;
    report.text += "\n";
    for (const std::string& line : check::explain(anomaly, history)) report.text += line + "\n";
  }
  if (drawn != nullptr) {
    report.status = Status::violated;
    report.svg = picture_of(*drawn, *file, concat(file_name, ", checked with --level ", level));
  }
  if (report.status == Status::holds) report.text += vanished_appends(history, level);
  return report;
}

std::string level_names() {
  std::string names;
  for (const std::string_view name : check::isolation_names)
    names += concat(names.empty() ? "" : ", ", name);
  return names;
}

}  // namespace isolation
