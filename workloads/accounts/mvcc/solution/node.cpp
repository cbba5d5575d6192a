// A database of lists that keeps every version. Storage is done; the rules for reads, appends and
// commits are yours.
#include <algorithm>

#include "node_support.hpp"

constexpr int conflict = 30;

struct Read {
  std::string key;
  LAB_FIELDS(Read, key)
};
struct ReadOk {
  std::vector<std::int64_t> values;
  LAB_FIELDS(ReadOk, values)
};
struct Append {
  std::string key;
  std::int64_t value = 0;
  LAB_FIELDS(Append, key, value)
};
struct AppendOk {
  LAB_FIELDS(AppendOk)
};
struct Commit {
  LAB_FIELDS(Commit)
};
struct CommitOk {
  LAB_FIELDS(CommitOk)
};
struct Rollback {
  LAB_FIELDS(Rollback)
};
struct RollbackOk {
  LAB_FIELDS(RollbackOk)
};

struct Transaction {
  bool is_committed = false;

  // Since step 2: how many transactions had committed when this one began, and when it committed.
  std::int64_t snapshot = 0;
  std::int64_t commit_number = 0;

  // Since step 3: what it has done so far.
  std::set<std::string> keys_read;
  bool has_appended = false;
};
using Txn = std::shared_ptr<Transaction>;

struct Version {
  std::int64_t value = 0;
  Txn writer;
};

class Database : public lab::Node {
 public:
  using Requests = std::variant<Read, Append, Commit, Rollback>;

  bool is_visible(const Version& version, const Txn& txn) {
    if (version.writer == txn) return true;
    // Step 1: hide what may still be rolled back.
    if (!version.writer->is_committed) return false;

    // Step 2: show one moment's data.
    if (version.writer->commit_number > txn->snapshot) return false;

    return true;
  }

  bool may_append(const std::string& key, const Txn& txn) {
    // Step 2: lose no update.
    if (has_changed(key, txn)) return false;

    // A key has one open writer at a time.
    return std::ranges::all_of(versions_[key], [&](const Version& version) {
      return version.writer == txn || version.writer->is_committed;
    });
  }

  bool may_commit([[maybe_unused]] const Txn& txn) {
    // Step 3: commit only what fits a serial order.
    if (txn->has_appended) {
      for (const std::string& key : txn->keys_read) {
        if (has_changed(key, txn)) return false;
      }
    }

    return true;
  }

  // Since step 2: whether a transaction has committed to the key since the snapshot.
  bool has_changed(const std::string& key, const Txn& txn) {
    return std::ranges::any_of(versions_[key], [&](const Version& version) {
      return version.writer->commit_number > txn->snapshot;
    });
  }

  Txn begin() {
    Txn txn = std::make_shared<Transaction>();

    // Since step 2: take the snapshot.
    txn->snapshot = commits_;

    return txn;
  }

  void on_request(const lab::Caller& caller, const Read& request) {
    const Txn txn = transaction_of(caller);
    ReadOk result;
    for (const Version& version : versions_[request.key]) {
      if (is_visible(version, txn)) result.values.push_back(version.value);
    }

    // Since step 3: remember the read.
    txn->keys_read.insert(request.key);

    reply(caller, result);
  }

  void on_request(const lab::Caller& caller, const Append& request) {
    const Txn txn = transaction_of(caller);
    if (!may_append(request.key, txn)) return discard(caller, lab::Error{conflict});
    versions_[request.key].push_back({request.value, txn});

    // Since step 3: it is no longer read-only.
    txn->has_appended = true;

    reply(caller, AppendOk{});
  }

  void on_request(const lab::Caller& caller, const Commit&) {
    const Txn txn = transaction_of(caller);
    if (!may_commit(txn)) return discard(caller, lab::Error{conflict});
    txn->is_committed = true;

    // Since step 2: all its versions get the same number.
    txn->commit_number = ++commits_;

    open_.erase(caller.client);
    reply(caller, CommitOk{});
  }

  void on_request(const lab::Caller& caller, const Rollback&) { discard(caller, RollbackOk{}); }

  /// A question mark follows a value that is not committed.
  lab::Json view() const override {
    std::map<std::string, std::vector<std::string>> lists;
    for (const auto& [key, versions] : versions_) {
      for (const auto& [value, writer] : versions) {
        lists[key].push_back(std::to_string(value) + (writer->is_committed ? "" : "?"));
      }
    }
    return lab::to_json(lists);
  }

 private:
  Txn transaction_of(const lab::Caller& caller) {
    if (!open_.contains(caller.client)) open_[caller.client] = begin();
    return open_[caller.client];
  }

  /// Ends the caller's transaction, and removes its versions.
  void discard(const lab::Caller& caller, const std::variant<RollbackOk, lab::Error>& result) {
    const Txn txn = transaction_of(caller);
    for (auto& [key, versions] : versions_) {
      std::erase_if(versions, [&](const Version& version) { return version.writer == txn; });
    }
    open_.erase(caller.client);
    reply(caller, result);
  }

  std::map<std::string, std::vector<Version>> versions_;  // by key, oldest first
  std::map<std::string, Txn> open_;                       // by client

  // Since step 2: a logical clock, which ticks at each commit.
  std::int64_t commits_ = 0;
};

void lab::define(Protocol& protocol) { protocol.add<Database>(); }
