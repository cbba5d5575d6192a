// A consumer group: the broker n1, which the workload plays, logs the views of photos. The
// consumers, from n3 on, must get each of them counted once in the store n2.
#include "workload/workload.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <set>

#include "node/node_support.hpp"

namespace workload::consumers {
namespace {

using std::chrono::milliseconds;

constexpr std::array photo_names{"owl.jpg",  "sunset.jpg", "heron.jpg",
                                 "wren.jpg", "peak.jpg",   "hut.jpg"};
constexpr std::int64_t partition_count = 3;
constexpr std::int64_t max_batch = 20;
constexpr std::int64_t session_timeout_ms = 1'000;
constexpr milliseconds max_lag{3'000};
constexpr std::uint64_t max_bytes = 2'000;

struct View {
  std::string photo;
  LAB_FIELDS(View, photo)
};
struct ViewOk {
  LAB_FIELDS(ViewOk)
};
struct Heartbeat {
  LAB_FIELDS(Heartbeat)
};
struct Assignment {
  std::int64_t generation = 0;
  std::vector<std::int64_t> partitions;
  std::vector<std::int64_t> committed;  // of every partition
  LAB_FIELDS(Assignment, generation, partitions, committed)
};
struct Fetch {
  std::int64_t partition = 0;
  std::int64_t offset = 0;
  LAB_FIELDS(Fetch, partition, offset)
};
struct Records {
  std::int64_t partition = 0;
  std::int64_t offset = 0;
  std::vector<std::string> photos;
  LAB_FIELDS(Records, partition, offset, photos)
};
struct Commit {
  std::int64_t generation = 0;
  std::int64_t partition = 0;
  std::int64_t offset = 0;
  LAB_FIELDS(Commit, generation, partition, offset)
};
struct Committed {
  std::int64_t partition = 0;
  std::int64_t offset = 0;
  bool ok = false;
  LAB_FIELDS(Committed, partition, offset, ok)
};

/// A crash loses only the members, who join again with their next heartbeat.
class Broker : public lab::Node {
 public:
  using Requests = std::variant<View>;
  using Messages = std::variant<Heartbeat, Fetch, Commit>;

  void on_start() override {
    generation_ = load("generation", generation_);
    committed_ = load("committed", committed_);
    const std::vector<std::string> keys = saved_keys();
    while (std::ranges::binary_search(keys, next_key())) append(load<std::string>(next_key()));
  }

  void on_request(const lab::Caller& caller, const View& request) {
    save(next_key(), request.photo);
    append(request.photo);
    reply(caller, ViewOk{});
  }

  void on_message(const std::string& sender, const Heartbeat&) {
    if (std::ranges::count(nodes_of("consumer"), sender) == 0) return;
    if (members_.insert(sender).second) save("generation", ++generation_);
    set_timer(sender, session_timeout_ms);
    send(sender, Assignment{generation_, partitions_of(sender), committed_});
  }

  void on_message(const std::string& sender, const Fetch& fetch) {
    if (!owns(sender, fetch.partition) || fetch.offset < 0) return;
    const std::vector<std::string>& log = logs_[static_cast<std::size_t>(fetch.partition)];
    const std::int64_t size = std::ssize(log);
    const std::int64_t first = std::min(fetch.offset, size);
    const std::int64_t end = std::min(first + max_batch, size);
    send(sender, Records{fetch.partition, fetch.offset, {log.begin() + first, log.begin() + end}});
  }

  void on_message(const std::string& sender, const Commit& commit) {
    const bool ok = commit.generation == generation_ && owns(sender, commit.partition);
    if (ok) {
      committed_[static_cast<std::size_t>(commit.partition)] = commit.offset;
      save("committed", committed_);
    }
    send(sender, Committed{commit.partition, commit.offset, ok});
  }

  void on_timer(const std::string& member) override {
    members_.erase(member);
    save("generation", ++generation_);
  }

  Json view() const override {
    Json owners = Json::object();
    for (const std::string& member : members_) {
      owners.add(member, lab::to_json(partitions_of(member)));
    }
    return Json::object({{"generation", generation_},
                         {"owners", owners},
                         {"logs", lab::to_json(logs_)},
                         {"committed", lab::to_json(committed_)}});
  }

 private:
  std::string next_key() const { return "record " + std::to_string(records_); }

  void append(const std::string& photo) {
    const auto index = std::ranges::find(photo_names, photo) - photo_names.begin();
    logs_[static_cast<std::size_t>(index % partition_count)].push_back(photo);
    ++records_;
  }

  /// The members take the partitions in turn.
  std::vector<std::int64_t> partitions_of(const std::string& member) const {
    std::vector<std::int64_t> owned;
    const auto found = members_.find(member);
    if (found == members_.end()) return owned;
    for (std::int64_t partition = std::distance(members_.begin(), found);
         partition < partition_count; partition += std::ssize(members_)) {
      owned.push_back(partition);
    }
    return owned;
  }

  bool owns(const std::string& member, std::int64_t partition) const {
    return std::ranges::count(partitions_of(member), partition) > 0;
  }

  std::array<std::vector<std::string>, partition_count> logs_;
  std::int64_t records_ = 0;  // in all of the logs
  std::vector<std::int64_t> committed_ = std::vector<std::int64_t>(partition_count);
  std::set<std::string> members_;
  std::int64_t generation_ = 0;
};

/// Only these runs are held to `timely`, because their script leaves the group able to work.
bool has_only_scripted_faults(const Settings& settings) {
  return settings.text("faults") == "none";
}

/// Two consumers crash or are paused, one after the other, each for longer than the allowed lag.
std::vector<ScriptedFault> script(const Settings& settings, core::Prng& prng) {
  std::vector<ScriptedFault> lines;
  if (!has_only_scripted_faults(settings)) return lines;
  for (const std::int64_t earliest_ms : {500, 6'500}) {
    const milliseconds at(earliest_ms + prng.between(0, 1'000));
    const std::string node = std::to_string(prng.between(3, settings.number("nodes")));
    lines.push_back({at, prng.below(2) == 0
                             ? "pause{node=" + node + " inside=false for=4500ms}"
                             : "crash{node=" + node + " power=true at_sync=false down=4500ms}"});
  }
  return lines;
}

std::string views_text(std::int64_t count) {
  return std::to_string(count) + (count == 1 ? " view" : " views");
}

/// Compares what the reads say about one photo with that photo's views.
class PhotoChecker {
 public:
  PhotoChecker(const History& history, std::string photo, Violations& found)
      : operations_(history.operations), photo_(std::move(photo)), found_(found) {
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      const Operation& one = operations_[i];
      if (one.request.type() == "read" && one.outcome() == Outcome::ok) reads_.push_back(i);
      if (one.request["photo"].text() == photo_) views_.push_back(i);
    }
  }

  void check(const Settings& settings) {
    for (const std::size_t read : reads_) {
      check_not_too_high(read);
      check_monotonic(read);
      if (operations_[read].is_final) {
        check_includes("counted", read, milliseconds(0), "by then");
      } else if (has_only_scripted_faults(settings)) {
        check_includes("timely", read, max_lag, "more than 3 s earlier");
      }
    }
  }

 private:
  std::int64_t total(std::size_t read) const {
    return operations_[read].reply["views"][photo_].integer();
  }

  /// Cites the read, and the last of the operations that contradict it.
  void report(const char* promise, std::size_t read, const std::string& but,
              const std::vector<std::size_t>& others) {
    const Operation& one = operations_[read];
    std::vector<std::size_t> cited{read};
    if (!others.empty()) cited.push_back(others.back());
    found_.push_back(
        rejecting({promise,
                   std::string(one.is_final ? "the final read" : "a read") + " shows " +
                       views_text(total(read)) + " of " + photo_ + ", but " + but,
                   *one.returned, cited},
                  read));
  }

  /// A view without a reply may be in the log, so it may be counted.
  void check_not_too_high(std::size_t read) {
    std::vector<std::size_t> sent = views_;
    std::erase_if(sent, [&](std::size_t view) {
      return operations_[view].called > *operations_[read].returned;
    });
    if (total(read) <= std::ssize(sent)) return;
    report("counted-once", read, "it has had only " + views_text(std::ssize(sent)), sent);
  }

  void check_monotonic(std::size_t read) {
    const auto higher = std::ranges::find_if(reads_, [&](std::size_t other) {
      return *operations_[other].returned <= operations_[read].called && total(other) > total(read);
    });
    if (higher == reads_.end()) return;
    report("monotonic", read, "an earlier read showed " + std::to_string(total(*higher)),
           {*higher});
  }

  void check_includes(const char* promise, std::size_t read, core::Duration lag, const char* when) {
    std::vector<std::size_t> due = views_;
    std::erase_if(due, [&](std::size_t view) {
      const Operation& one = operations_[view];
      return one.outcome() != Outcome::ok || *one.returned + lag >= operations_[read].called;
    });
    if (total(read) >= std::ssize(due)) return;
    report(promise, read, "the broker had acknowledged " + std::to_string(due.size()) + " " + when,
           due);
  }

  const std::vector<Operation>& operations_;
  std::string photo_;
  Violations& found_;
  std::vector<std::size_t> reads_;  // those that succeeded
  std::vector<std::size_t> views_;
};

/// The setting max_stored_bytes would limit the broker's log too.
void check_state(const History& history, Violations& found) {
  for (const auto& [node, bytes] : history.stored_bytes) {
    if (node == "n1" || bytes <= max_bytes || !history.is_complete) continue;
    found.push_back({"small-state",
                     node + " ends with " + std::to_string(bytes) +
                         " bytes of saved keys and values; the limit is " +
                         std::to_string(max_bytes),
                     history.end});
  }
}

Violations check(const Settings& settings, const History& history) {
  std::set<std::string> photos;
  for (const Operation& one : history.operations) {
    if (one.request.type() == "view") photos.insert(one.request["photo"].text());
    photos.insert(one.reply["views"].keys().begin(), one.reply["views"].keys().end());
  }
  Violations found;
  for (const std::string& photo : photos) PhotoChecker(history, photo, found).check(settings);
  check_state(history, found);
  return found;
}

Json generate(const Draw& draw) {
  if (draw.role == "store") return Json::object({{"type", "read"}});
  if (draw.role != "broker") return {};
  return lab::to_json(View{photo_names[draw.prng.below(photo_names.size())]});
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return {
      .name = "consumers",
      .promises = {well_formed,
                   progress,
                   available,
                   {"counted-once", "No read shows more views of a photo than it has had."},
                   {"monotonic", "No read shows a lower total than an earlier read."},
                   {"counted", "The final read includes every acknowledged view."},
                   {"timely", "While at most one consumer is down, a view is counted within 3 s."},
                   budget("small-state",
                          "The store and each consumer keep at most 2,000 bytes on disk.")},
      .settings = {{"nodes", "5", {"4", "5"}},
                   {"requests", "160"},
                   {"latency_ms", "10"},
                   {"calm", "1"}},
      .roles = {"broker", "store", "consumer"},
      .reply_fields = {{"read", "views", Json::Kind::object}},
      .generate = generate,
      .final_requests =
          [](const Draw& draw) {
            return draw.role == "store" ? std::vector{generate(draw)} : std::vector<Json>();
          },
      .check = check,
      .services = [](lab::Protocol& protocol) { protocol.add<Broker>("broker"); },
      .script = script,
  };
}

}  // namespace workload::consumers
