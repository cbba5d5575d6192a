#include "records.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <fstream>

#include "node/fields.hpp"
#include "report.hpp"

namespace maelstrom {
namespace {

namespace fs = std::filesystem;

std::int64_t us(Instant at) { return at.time_since_epoch().count(); }

void close_checked(std::ofstream& file, const fs::path& folder) {
  file.close();
  if (!file) throw Failure("cannot write to " + folder.string() + ". Is the disk full?");
}

/// The viewer numbers its actors n1, n2 and c1, c2, and looks up the nodes' names.
class Viewed {
 public:
  Viewed(const Options& options, const Run& run) : run_(run), names_(options.nodes) {
    constexpr std::ptrdiff_t max_messages = 3000;
    const auto& log = run.traffic.log;
    if (!run.violations.empty()) cited_ = run.violations.front().operations;
    Instant pivot = run.violations.empty() ? Instant() : run.violations.front().at;
    if (!cited_.empty()) pivot = run.history.operations[cited_[0]].called;
    auto first = std::ranges::lower_bound(log, pivot, {}, &Flight::sent);
    first -= std::min(first - log.begin(),
                      std::max(max_messages / 4, max_messages - (log.end() - first)));
    const auto last = first + std::min(log.end() - first, max_messages);
    from_ = first == log.begin() ? Instant() : first->sent;
    until_ = last == log.end() && !log.empty() ? log.back().sent
             : last == log.end()               ? from_
                                               : last->sent;
    is_whole_ = first == log.begin() && last == log.end();
    for (auto one = first; one != last; ++one) {
      if (is_client(one->from) || is_client(one->to)) continue;
      add_message("peer", one->from, one->to, Json::parse(one->body).value_or(Json()),
                  {one->sent, one->ends}, one->is_lost);
    }
    for (std::size_t i = 0; i < run.history.operations.size(); ++i) add_operation(i);
    for (const Partition& partition : run.traffic.partitions) add_partition(partition);
  }

  Json to_json(const Options& options) {
    Json promises = Json::array();
    for (const auto& [name, sentence, limits_total] : promises_for(options)) {
      promises.push(
          Json::object({{"name", std::string(name)}, {"sentence", std::string(sentence)}}));
    }
    Json findings = Json::array();
    for (const auto& one : run_.violations) {
      findings.push(Json::object({{"at", us(one.at)}, {"name", one.promise}, {"text", one.what}}));
    }
    const std::string part = fmt::format(
        "This is a part of a long run: from {} to {} ms{}.", us(from_) / 1000, us(until_) / 1000,
        cited_.empty() ? "" : ", and the requests that show the failure");
    const auto in_order = [](const std::multimap<Instant, Json>& all) {
      Json list = Json::array();
      for (const auto& [at, one] : all) list.push(one);
      return list;
    };
    const Json settings =
        Json::object({{"type", "options"},
                      {"names", lab::to_json(names_)},
                      {"latency", seconds(std::max(options.latency_ms, 1.0) / 1000).count()},
                      {"caveat", is_whole_ ? "" : part}});
    return Json::object(
        {{"system", options.workload.name},
         {"plan", ""},
         {"hash", ""},
         {"nodes", names_.size()},
         {"clients", std::max<std::size_t>(options.clients, options.nodes.size())},
         {"options", settings},
         {"promises", promises},
         {"events", in_order(events_)},
         {"messages", in_order(messages_)},
         {"findings", findings},
         {"end", us(is_whole_ || !findings.items().empty() ? run_.history.end : until_)}});
  }

 private:
  /// A service gets the next number when it first appears.
  std::size_t number_of(const std::string& name) {
    if (is_client(name)) return std::stoul(name.substr(1));
    if (std::ranges::count(names_, name) == 0) names_.push_back(name);
    return static_cast<std::size_t>(std::ranges::find(names_, name) - names_.begin()) + 1;
  }

  void add_message(const char* kind, const std::string& from, const std::string& to, Json body,
                   std::pair<Instant, Instant> time, bool is_lost = false) {
    const auto actor = [&](const std::string& name) {
      return fmt::format("{}{}", is_client(name) ? 'c' : 'n', number_of(name));
    };
    if (body.type().empty()) body = Json::object({{"type", "message"}, {"body", body}});
    messages_.emplace(time.first, Json::object({{"kind", kind},
                                                {"from", actor(from)},
                                                {"to", actor(to)},
                                                {"body", body},
                                                {"sent", us(time.first)},
                                                {"ends", us(time.second) + 1},
                                                {"fate", is_lost ? "lost" : "delivered"}}));
  }

  void add_operation(std::size_t index) {
    const workload::Operation& one = run_.history.operations[index];
    const bool is_inside = one.called >= from_ && one.called <= until_;
    if (!is_inside && std::ranges::count(cited_, index) == 0) return;
    const auto event = [&](Instant at, const char* kind, const Json& data) {
      events_.emplace(
          at,
          Json::object(
              {{"at", us(at)}, {"client", number_of(one.client)}, {"kind", kind}, {"data", data}}));
    };
    const Json command = Json::object({{"id", index}, {"body", one.request}});
    const Json reply = pruned(one.reply);
    const Instant ends = one.returned.value_or(one.called + std::chrono::seconds(5));
    event(one.called, "connect",
          Json::object({{"type", "connection"}, {"node", number_of(one.node)}}));
    event(one.called, "call", Json::object({{"type", "call"}, {"command", command}}));
    event(ends, "outcome", Json::object({{"type", "completed"}, {"id", index}, {"reply", reply}}));
    add_message("request", one.client, one.node, one.request, {one.called, one.called});
    if (one.returned) add_message("reply", one.node, one.client, reply, {ends, ends});
  }

  void add_partition(const Partition& partition) {
    Json left = Json::array();
    for (const std::string& node : partition.side) left.push(number_of(node));
    const Json data = Json::object({{"type", "partition"},
                                    {"left", left},
                                    {"for", (partition.ends - partition.begins).count()}});
    events_.emplace(
        partition.begins,
        Json::object({{"at", us(partition.begins)}, {"kind", "fault"}, {"data", data}}));
  }

  const Run& run_;
  std::vector<std::string> names_;
  std::vector<std::size_t> cited_;
  Instant from_;
  Instant until_;
  bool is_whole_ = false;
  std::multimap<Instant, Json> events_;
  std::multimap<Instant, Json> messages_;
};

}  // namespace

fs::path new_run_folder(const fs::path& store, std::uint64_t seed) {
  constexpr std::size_t kept = 20;
  std::array<char, 32> time{};
  const std::time_t started = std::time(nullptr);
  std::strftime(time.data(), time.size(), "%Y%m%d-%H%M%S", std::gmtime(&started));
  const std::string name = fmt::format("run-{}-{}-{}", time.data(), ::getpid(), seed);
  fs::create_directories(store / name);
  std::set<fs::path> runs;
  for (const auto& entry : fs::directory_iterator(store)) {
    if (entry.path().filename().string().starts_with("run-")) runs.insert(entry.path());
  }
  std::error_code ignored;  // another run may be doing the same
  for (; runs.size() > kept; runs.erase(runs.begin())) fs::remove_all(*runs.begin(), ignored);
  fs::remove(store / "latest", ignored);
  fs::create_directory_symlink(name, store / "latest", ignored);
  return store / name;
}

void save_history(const fs::path& folder, const Run& run) {
  constexpr std::array outcomes = {"ok", "fail", "info"};  // Jepsen's names, by workload::Outcome
  std::ofstream history(folder / "history.jsonl");
  for (const workload::Operation& one : run.history.operations) {
    history << fmt::format(
        R"({{"client":"{}","node":"{}","called_us":{},"returned_us":{},"final":{},)"
        R"("outcome":"{}","request":{},"reply":{}}})"
        "\n",
        one.client, one.node, us(one.called),
        (one.returned ? Json(us(*one.returned)) : Json()).dump(), one.is_final,
        outcomes.at(static_cast<std::size_t>(one.outcome())), one.request.dump(), one.reply.dump());
  }
  close_checked(history, folder);
  std::ofstream messages(folder / "messages.jsonl");
  for (const Flight& one : run.traffic.log) {
    messages << fmt::format(R"({{"sent_us":{},"from":"{}","to":"{}","lost":{},"body":{}}})"
                            "\n",
                            us(one.sent), one.from, one.to, one.is_lost, one.body);
  }
  close_checked(messages, folder);
}

void save_for_viewer(const fs::path& folder, const Options& options, const Run& run) {
  std::ofstream file(folder / "viewer.json");
  file << Viewed(options, run).to_json(options).dump() << '\n';
  close_checked(file, folder);
}

}  // namespace maelstrom
