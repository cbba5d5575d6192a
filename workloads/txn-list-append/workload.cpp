// Maelstrom's txn-list-append: a request is a whole transaction.
#include "workload/workload.hpp"

#include <algorithm>

#include "workload/transactions.hpp"

namespace workload::txn_list_append {
namespace {

constexpr Promise isolated{"isolation",
                           "The transactions show no anomaly that the setting `level` forbids."};

Json request_of(Json steps) { return Json::object({{"type", "txn"}, {"txn", std::move(steps)}}); }

/// Fills in what the reads found. False if the reply's steps are not those of the request.
bool read_results(const Operation& operation, check::Transaction& transaction) {
  const std::vector<Json>& asked = operation.request["txn"].items();
  const std::vector<Json>& done = operation.reply["txn"].items();
  if (asked.size() != done.size()) return false;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    if (transaction.accesses[i].appended) {
      if (done[i] != asked[i]) return false;
      continue;
    }
    auto found = elements_of(done[i].at(2));
    if (!found || done[i] != Json::array({"r", asked[i].at(1), done[i].at(2)})) return false;
    transaction.accesses[i].found = std::move(*found);
  }
  return true;
}

check::Transaction transaction_of(const Operation& operation, std::size_t index) {
  check::Transaction transaction{
      "T" + std::to_string(index + 1),
      operation.outcome() == Outcome::failed ? check::Ending::aborted : check::Ending::unknown,
      operation.called,
      operation.returned.value_or(operation.called),
      {}};
  for (const Json& step : operation.request["txn"].items()) {
    check::ListAccess& access = transaction.accesses.emplace_back();
    access.key = "key " + step.at(1).dump();
    if (step.at(0) == "append") access.appended = step.at(2).integer();
  }
  return transaction;
}

Violations check_transactions(const Settings& settings, const History& history) {
  Violations found;
  Transactions transactions;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& operation = history.operations[i];
    check::Transaction transaction = transaction_of(operation, i);
    if (operation.outcome() == Outcome::ok && read_results(operation, transaction)) {
      transaction.ending = check::Ending::committed;
    } else if (operation.outcome() == Outcome::ok) {
      found.push_back(
          rejecting({std::string(well_formed.name),
                     operation.name() + " got " + operation.reply.brief() +
                         ", which must repeat each step, with a list of integers for a read",
                     transaction.returned,
                     {i}}));
    }
    // A final append only tests progress: it may be repeated, and nobody reads its key.
    if (operation.is_final && transaction.accesses.front().appended) continue;
    transactions.all.push_back(std::move(transaction));
    transactions.operations.push_back({i});
  }
  const auto level = static_cast<check::Isolation>(
      std::ranges::find(check::isolation_names, settings.text("level")) -
      check::isolation_names.begin());
  for (Violation& violation : check_isolation(transactions, level, history.end)) {
    if (!violation.operations.empty()) {
      violation.what = violation.promise + " is violated by " + violation.what;
      violation.promise = isolated.name;
    }
    for (const std::size_t i : violation.operations) {
      violation.what += "; T" + std::to_string(i + 1) + " is " + history.operations[i].name();
    }
    found.push_back(std::move(violation));
  }
  return found;
}

std::vector<Json> final_requests(const Draw& draw) {
  constexpr std::int64_t unused_keys = 2'000'000'000;
  Json reads = Json::array();
  for (std::uint32_t key = 0; key < std::clamp(draw.settings.number("keys"), 1U, 10U); ++key) {
    reads.push(Json::array({"r", key, Json()}));
  }
  return {request_of(std::move(reads)),
          request_of(Json::array({Json::array({"append", unused_keys + draw.number, 1})}))};
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return {
      .name = "txn-list-append",
      .promises = {well_formed, progress, isolated},
      .settings = {{"nodes", "3"},
                   {"clients", "4"},
                   {"settle_ms", "0"},
                   {"level",
                    "strict-serializable",
                    {check::isolation_names.begin(), check::isolation_names.end()}},
                   {"keys", "4"},
                   {"max_txn_length", "4"},
                   {"max_writes_per_key", "32"}},
      .needs_only_majority = true,
      .reply_fields = {{"txn", "txn", Json::Kind::array}},
      .generate = [](const Draw& draw) { return request_of(draw_transaction(draw, "append")); },
      .final_requests = final_requests,
      .check = check_transactions,
  };
}

}  // namespace workload::txn_list_append
