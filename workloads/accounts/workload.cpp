// List-append transactions, one statement per request, so the plan decides how they interleave. A
// transaction ends with a commit, a rollback or an error, and the next request begins another.
#include "workload/workload.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <set>

#include "workload/transactions.hpp"

namespace workload::accounts {
namespace {

using check::Ending;
using check::ListAccess;
using check::Transaction;

constexpr std::array account_names = {"cash", "bank", "pat", "ann"};

constexpr Promise no_waiting{"no-waiting", "Every request gets a result or an abort at once."};
constexpr Promise few_aborts{
    "few-aborts", "Only a transaction that appends is aborted, and only because of a conflict."};
constexpr Promise fresh{"fresh-reads",
                        "A transaction sees everything that had committed before it began."};

Violation unusable(const Operation& operation, std::size_t index, core::Instant end) {
  const core::Instant at = operation.returned.value_or(end);
  if (operation.outcome() == Outcome::ok) {
    return {std::string(well_formed.name),
            operation.name() + " got " + operation.reply.brief() + ", which must list integers",
            at,
            {index}};
  }
  return {std::string(no_waiting.name),
          operation.name() + " got " + (operation.returned ? operation.reply.brief() : "no reply") +
              ", but it needs a result, or the error CONFLICT (30)",
          at,
          {index}};
}

/// Stops at a request without a clear outcome, because nobody knows which transaction follows it.
Transactions transactions_of(const History& history, Violations& found) {
  Transactions transactions;
  std::map<std::string, std::size_t> open;  // by client
  std::map<std::string, int> begun;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& operation = history.operations[i];
    const auto [entry, is_new] = open.try_emplace(operation.client, transactions.all.size());
    if (is_new) {
      const int number = ++begun[operation.client];
      const std::string name = operation.client + (number > 1 ? "#" + std::to_string(number) : "");
      transactions.all.push_back({name, Ending::unknown, operation.called, history.end, {}});
      transactions.operations.emplace_back();
    }
    Transaction& transaction = transactions.all[entry->second];
    transactions.operations[entry->second].push_back(i);
    const std::string& type = operation.request.type();
    const std::string& key = operation.request["key"].text();
    const auto values = elements_of(operation.reply["values"]);
    if (type == "append") {
      transaction.accesses.push_back({key, operation.request["value"].integer(), {}});
    }
    if (operation.outcome() == Outcome::unknown || !values) {
      if (!operation.is_excused) found.push_back(rejecting(unusable(operation, i, history.end), i));
      break;
    }
    if (type == "read") transaction.accesses.push_back({key, std::nullopt, *values});
    const bool is_aborted = operation.outcome() == Outcome::failed || type == "rollback";
    if (!is_aborted && type != "commit") continue;
    transaction.ending = is_aborted ? Ending::aborted : Ending::committed;
    transaction.returned = *operation.returned;
    open.erase(entry);
  }
  return transactions;
}

/// Whether they overlap in time, and one appends to a key that the other uses.
bool conflict(const Transaction& one, const Transaction& other) {
  if (&one == &other || one.returned < other.called || other.returned < one.called) return false;
  return std::ranges::any_of(one.accesses, [&](const ListAccess& mine) {
    return std::ranges::any_of(other.accesses, [&](const ListAccess& theirs) {
      return mine.key == theirs.key && (mine.appended || theirs.appended);
    });
  });
}

void check_abort(const History& history, const Transactions& transactions, std::size_t at,
                 Violations& found) {
  const Transaction& victim = transactions.all[at];
  const Operation& last = history.operations[transactions.operations[at].back()];
  if (victim.ending != Ending::aborted || last.request.type() == "rollback") return;
  const bool writes = std::ranges::any_of(
      victim.accesses, [](const ListAccess& access) { return access.appended.has_value(); });
  const auto is_rival = [&](const Transaction& other) { return conflict(victim, other); };
  if (writes && std::ranges::any_of(transactions.all, is_rival)) return;
  found.push_back(
      rejecting({std::string(few_aborts.name),
                 last.name() + " was aborted, but should have succeeded, because " +
                     (writes ? "no overlapping transaction conflicts with " + victim.name
                             : victim.name + " only reads"),
                 victim.returned, transactions.operations[at]}));
}

void check_fresh(const History& history, const Transactions& transactions, std::size_t reader_at,
                 std::size_t writer_at, Violations& found) {
  const Transaction& reader = transactions.all[reader_at];
  const Transaction& writer = transactions.all[writer_at];
  if (reader.ending != Ending::committed || writer.ending != Ending::committed) return;
  if (writer.returned >= reader.called) return;
  for (const ListAccess& read : reader.accesses) {
    for (const ListAccess& write : writer.accesses) {
      if (read.appended || !write.appended || read.key != write.key) continue;
      if (std::ranges::count(read.found, *write.appended) > 0) continue;
      std::vector<std::size_t> cited = transactions.operations[writer_at];
      std::ranges::copy(transactions.operations[reader_at], std::back_inserter(cited));
      found.push_back({std::string(fresh.name),
                       reader.name + " read " + read.key + " as " + check::list_text(read.found) +
                           ", without the " + std::to_string(*write.appended) + " that " +
                           writer.name + " had committed before " + reader.name + " began",
                       reader.returned, cited});
      const auto is_that_read = [&](std::size_t i) {
        const Operation& one = history.operations[i];
        return one.request.type() == "read" && one.request["key"] == read.key &&
               elements_of(one.reply["values"]) == read.found;
      };
      const std::vector<std::size_t>& own = transactions.operations[reader_at];
      if (const auto stale = std::ranges::find_if(own, is_that_read); stale != own.end())
        found.back().rejected_reply = *stale;
      return;
    }
  }
}

/// The isolation checker would also find these, but only once both transactions have ended.
void check_dirty_reads(const History& history, const Transactions& transactions,
                       Violations& found) {
  std::map<std::size_t, std::size_t> owners;  // by operation: its transaction
  for (std::size_t at = 0; at < transactions.all.size(); ++at) {
    for (const std::size_t i : transactions.operations[at]) owners[i] = at;
  }
  std::map<std::pair<Json, Json>, std::size_t> appends;  // by key and value: the operation
  for (const auto& [i, at] : owners) {
    const Json& request = history.operations[i].request;
    if (request.type() != "append") continue;
    std::size_t& known = appends.try_emplace({request["key"], request["value"]}, i).first->second;
    if (transactions.all[owners[known]].ending == Ending::aborted) known = i;  // a retry
  }
  for (const auto& [i, reader] : owners) {
    const Operation& read = history.operations[i];
    for (const Json& value : read.reply["values"].items()) {
      const auto append = appends.find({read.request["key"], value});
      if (append == appends.end() || owners[append->second] == reader) continue;
      const std::size_t writer = owners[append->second];
      const Operation& last = history.operations[transactions.operations[writer].back()];
      if (last.request.type() == "commit" && last.called <= *read.returned) continue;
      found.push_back(rejecting(
          {"read-committed",
           "dirty read: " + transactions.all[reader].name + " read " + read.request["key"].text() +
               " as " + read.reply["values"].brief() + ", but should not see the " + value.dump() +
               ", because " + transactions.all[writer].name + " had not committed it",
           *read.returned,
           {append->second, i}}));
      return;
    }
  }
}

/// In a playground, a retry appends the same value again. A read of it counts as one of the retry.
void forget_retried_appends(std::vector<Transaction>& all) {
  std::set<std::pair<std::string, check::Element>> later;
  for (Transaction& transaction : std::views::reverse(all)) {
    std::erase_if(transaction.accesses, [&](const ListAccess& access) {
      const bool is_repeated =
          access.appended && !later.emplace(access.key, *access.appended).second;
      return is_repeated && transaction.ending == Ending::aborted;
    });
  }
}

Violations check_accounts(const Settings&, const History& history) {
  Violations found;
  Transactions transactions = transactions_of(history, found);
  for (std::size_t at = 0; at < transactions.all.size(); ++at) {
    check_abort(history, transactions, at, found);
    for (std::size_t earlier = 0; earlier < at; ++earlier) {
      check_fresh(history, transactions, at, earlier, found);
    }
  }
  check_dirty_reads(history, transactions, found);
  forget_retried_appends(transactions.all);
  for (Violation& one :
       check_isolation(transactions, check::Isolation::serializable, history.end)) {
    if (one.promise == "read-uncommitted") one.promise = "read-committed";
    found.push_back(std::move(one));
  }
  return found;
}

Json request_of(const char* type) { return Json::object({{"type", type}}); }
Json read_of(const char* key) { return Json::object({{"type", "read"}, {"key", key}}); }

Json generate(const Draw& draw) {
  const char* key = account_names[draw.prng.below(account_names.size())];
  const std::uint64_t percent = draw.prng.below(100);
  if (percent < 45) return read_of(key);
  if (percent < 70) return Json::object({{"type", "append"}, {"key", key}, {"value", draw.number}});
  return request_of(percent < 95 ? "commit" : "rollback");
}

/// The reads reveal the order of the last appends.
std::vector<Json> final_requests(const Draw&) {
  std::vector<Json> requests = {request_of("commit")};
  for (const char* key : account_names) requests.push_back(read_of(key));
  requests.push_back(request_of("commit"));
  return requests;
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return {
      .name = "accounts",
      .promises = {well_formed,
                   no_waiting,
                   few_aborts,
                   fresh,
                   {"read-committed",
                    "A transaction sees its own appends, and otherwise only committed ones."},
                   {"snapshot-isolation",
                    "A transaction sees one moment's data, and no update is lost."},
                   {"serializable",
                    "The committed transactions could have run one after the other."}},
      .settings = {{"nodes", "1"},
                   {"clients", "3"},
                   {"requests", "200"},
                   {"faults", "none", {"none"}},
                   {"in_flight", "1", {"1"}},
                   {"settle_ms", "0"}},
      .reply_fields = {{"read", "values", Json::Kind::array}},
      .generate = generate,
      .final_requests = final_requests,
      .check = check_accounts,
  };
}

}  // namespace workload::accounts
