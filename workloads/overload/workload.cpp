// Contest night: the web server n1 gets thumbnails from the renderer n2, which the workload plays.
#include "workload/workload.hpp"

#include <algorithm>
#include <chrono>
#include <span>

#include "node/node_support.hpp"

namespace workload::overload {
namespace {

using core::Instant;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr std::int64_t render_ms = 100;
constexpr std::int64_t usual_per_second = 6;
constexpr seconds recovery_time{25};
constexpr seconds time_to_adapt{2};  // to a surge

struct Render {
  std::int64_t photo = 0;
  std::optional<std::int64_t> deadline;  // on the renderer's wall clock
  LAB_FIELDS(Render, photo, deadline)
};
struct Rendered {
  std::int64_t photo = 0;
  std::int64_t clock = 0;
  LAB_FIELDS(Rendered, photo, clock)
};
struct Skipped {
  std::int64_t photo = 0;
  std::int64_t clock = 0;
  LAB_FIELDS(Skipped, photo, clock)
};

class Renderer : public lab::Node {
 public:
  using Messages = std::variant<Render>;

  void on_message(const std::string& sender, const Render& job) {
    const std::int64_t done = wall_clock() + render_ms;
    if (job.deadline && done > *job.deadline) return send(sender, Skipped{job.photo, wall_clock()});
    streak_ = now() - started_ > render_ms + 10 ? 1 : streak_ + 1;
    started_ = now();
    busy(render_ms);
    send(sender, Rendered{job.photo, done});
  }

  Json view() const override {
    return Json::object({{"queue", backlog()}, {"seconds_busy", streak_ * render_ms / 1000}});
  }

 private:
  std::int64_t started_ = 0;  // the latest job
  std::int64_t streak_ = 0;   // jobs without a break
};

Json thumbnail(std::int64_t photo) {
  return Json::object({{"type", "thumbnail"}, {"photo", photo}});
}

/// Calm, trouble, time to recover, and calm again. Each calm loses a few messages.
std::vector<ScriptedFault> script(const Settings& settings, core::Prng& prng) {
  const auto load = [](std::int64_t first, std::int64_t per_second, std::int64_t lasts_s) {
    Json request = thumbnail(first);
    request.add("repeat", Json::object({{"per_second", per_second},
                                        {"times", per_second * lasts_s},
                                        {"field", "photo"}}));
    return request.dump();
  };
  const std::int64_t calm_s = prng.below(4) == 0 ? 70 : prng.between(9, 12);
  const std::string lasts = "for=" + std::to_string(prng.between(4'000, 6'000)) + "ms}";
  std::string trouble = prng.below(4) == 0 ? "partition{left=[2] " : "pause{node=2 inside=false ";
  trouble += lasts;
  if (settings.number("surges") > 0 && prng.below(2) == 0) {
    trouble = load(10'001, prng.between(9, 18), 9);
  }
  std::vector<ScriptedFault> lines{{milliseconds(100), load(1, usual_per_second, calm_s + 46)},
                                   {seconds(calm_s), trouble}};
  for (const std::int64_t at_s : {std::int64_t{4}, calm_s + 36, calm_s + 42}) {
    lines.push_back(
        {milliseconds(1000 * at_s + prng.between(0, 900)), "loss{ppm=1000000 for=80ms}"});
  }
  return lines;
}

std::string text_of(core::Duration time) {
  const std::int64_t tenths = time / milliseconds(100);
  return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " s";
}
std::string text_of(Instant at) { return text_of(at.time_since_epoch()); }

/// A request, and what the nodes did for it.
struct Request {
  std::size_t index = 0;
  std::string name;
  Instant called;
  Instant ended;  // by a reply, or by the client's timeout
  bool is_served = false;
  std::vector<Instant> attempts = {};
  std::vector<Instant> rendered = {};
  std::vector<const Sent*> lost = {};
};

class Checker {
 public:
  Checker(const Settings& settings, const History& history)
      : history_(history), timeout_(settings.milliseconds("timeout_ms")) {
    std::map<std::int64_t, std::size_t> by_photo;
    for (const Operation& one : history.operations) {
      by_photo[one.request["photo"].integer()] = requests_.size();
      requests_.push_back({requests_.size(), one.request.brief(), one.called,
                           one.returned.value_or(one.called + timeout_),
                           one.outcome() == Outcome::ok});
    }
    for (const Sent& sent : history.sent) {
      if (!sent.has_arrived) losses_.push_back(sent.at);
      const auto found = by_photo.find(sent.body["photo"].integer());
      if (found == by_photo.end()) continue;
      Request& request = requests_[found->second];
      if (sent.body.type() == "render") {
        jobs_.push_back(sent.at);
        if (!request.attempts.empty()) retries_.emplace_back(sent.at, request.index);
        request.attempts.push_back(sent.at);
      }
      if (sent.body.type() == "rendered") request.rendered.push_back(sent.at);
      if (!sent.has_arrived) request.lost.push_back(&sent);
    }
    for (const Interval& fault : history.faults) {
      if (fault.to - fault.from > milliseconds(200)) outages_.push_back(fault);
    }
    find_surges();
  }

  Violations check() {
    for (const Request& request : requests_) {
      check_work(request);
      if (request.is_served || !is_calm(request)) continue;
      request.lost.empty() ? check_recovery(request) : check_loss(request);
    }
    // Only at the end, so that a storm is reported as the outage that it causes.
    if (history_.is_complete) check_budget();
    for (const Interval& surge : surges_) {
      for (Instant from = surge.from + time_to_adapt; from + seconds(5) <= surge.to;
           from += seconds(1)) {
        check_surge(from);
      }
    }
    return found_;
  }

 private:
  /// Times with more than ten requests a second.
  void find_surges() {
    for (std::size_t i = 10; i < requests_.size(); ++i) {
      const Interval last{requests_[i - 10].called, requests_[i].called};
      if (last.to - last.from >= seconds(1)) continue;
      if (surges_.empty() || surges_.back().to < last.from) surges_.push_back(last);
      surges_.back().to = last.to;
    }
  }

  /// The end of the latest outage or surge that began before `at`.
  std::optional<Instant> trouble_before(Instant at) const {
    std::optional<Instant> end;
    for (const auto* intervals : {&outages_, &surges_}) {
      for (const auto& [from, to] : *intervals) {
        if (from < at) end = std::max(end.value_or(to), to);
      }
    }
    return end;
  }

  bool is_calm(const Request& request) const {
    const auto trouble = trouble_before(request.called + timeout_);
    return request.ended <= history_.end &&
           (!trouble || *trouble + recovery_time <= request.called);
  }

  /// The requests that were sent in this time.
  std::span<const Request> during(Instant from, core::Duration lasts) const {
    return {std::ranges::lower_bound(requests_, from, {}, &Request::called),
            std::ranges::lower_bound(requests_, from + lasts, {}, &Request::called)};
  }

  static std::int64_t count(const std::vector<Instant>& times, Instant from, Instant to) {
    return std::ranges::lower_bound(times, to) - std::ranges::lower_bound(times, from);
  }

  void report(const char* promise, const Request& request, Instant at, const std::string& what) {
    if (at <= history_.end) found_.push_back({promise, what, at, {request.index}});
  }

  void check_work(const Request& request) {
    if (request.is_served && (request.rendered.empty() || request.rendered[0] > request.ended)) {
      report("rendered", request, request.ended,
             request.name + " got thumbnail_ok before the renderer had finished it");
      if (request.ended <= history_.end) found_.back().rejected_reply = request.index;
    }
    if (request.attempts.size() > 3) {
      report("bounded-attempts", request, request.attempts[3],
             request.name + " was sent to the renderer a fourth time; the limit is 3");
    }
    for (const Instant done : request.rendered) {
      const core::Duration age = done - milliseconds(render_ms) - request.called;
      const auto has_interrupted = [&](const Interval& outage) {
        return outage.from <= done && done < outage.to + milliseconds(render_ms / 2);
      };
      if (age <= timeout_ + milliseconds(20) || std::ranges::any_of(outages_, has_interrupted))
        continue;
      report("no-expired-work", request, done,
             "the renderer started on " + request.name + " " +
                 std::to_string(age / milliseconds(1)) +
                 " ms after it was requested, but its client gave up after " + text_of(timeout_));
    }
  }

  void check_loss(const Request& request) {
    const Sent& lost = *request.lost[0];
    const bool was_working = request.index > 0 && requests_[request.index - 1].is_served;
    if (!was_working || count(losses_, lost.at - seconds(4), lost.at + seconds(4)) > 1) return;
    report("survives-loss", request, request.ended,
           request.name + " was not served, although all that went wrong was one lost " +
               lost.body.type() + " message; it was sent to the renderer " +
               std::to_string(request.attempts.size()) + " of 3 allowed times");
  }

  void check_recovery(const Request& first) {
    if (first.index + 10 > requests_.size()) return;
    const auto ten = std::span(requests_).subspan(first.index, 10);
    const auto is_fine = [](const Request& one) { return one.is_served || !one.lost.empty(); };
    if (!is_calm(ten.back()) || std::ranges::count_if(ten, is_fine) >= 9) return;
    const auto trouble = trouble_before(first.called);
    report("recovery", first, std::ranges::max(ten, {}, &Request::ended).ended,
           (trouble ? text_of(first.called - *trouble) + " after the trouble ended"
                    : "before any trouble") +
               ", " + std::to_string(std::ranges::count_if(ten, &Request::is_served)) +
               " of 10 requests were served, from " + first.name +
               " on, but at least 9 must be. In the next second the renderer, which can do 10 "
               "jobs, was sent " +
               std::to_string(count(jobs_, first.called, first.called + seconds(1))) + " for " +
               std::to_string(during(first.called, seconds(1)).size()) + " new requests");
  }

  void check_budget() {
    constexpr seconds window{10};
    for (auto first = retries_.begin(); first != retries_.end(); ++first) {
      const auto retries =
          std::ranges::lower_bound(retries_, std::pair(first->first + window, std::size_t{0})) -
          first;
      const auto requests = std::ssize(during(first->first, window));
      const auto most = 20 + requests / 5;
      if (retries <= most) continue;
      return report("retry-budget", requests_[first->second], history_.end,
                    "the 10 s from " + text_of(first->first) + " on had " +
                        std::to_string(retries) + " retries for " + std::to_string(requests) +
                        " requests; the limit is " + std::to_string(most));
    }
  }

  /// Judges five seconds of a surge.
  void check_surge(Instant from) {
    const Instant at = from + seconds(5) + timeout_;
    const auto overlaps = [&](const Interval& one) {
      return one.from < at && from < one.to + recovery_time;
    };
    if (std::ranges::any_of(outages_, overlaps)) return;
    const auto all = during(from, seconds(5));
    const std::string of_all =
        " of the " + std::to_string(all.size()) + " requests in 5 s of a surge ";
    const auto is_slow = [](const Request& one) { return one.ended - one.called > seconds(1); };
    if (const auto slow = std::ranges::count_if(all, is_slow); 10 * slow > std::ssize(all)) {
      report("fast-replies", *std::ranges::find_if(all, is_slow), at,
             std::to_string(slow) + of_all +
                 "got neither a thumbnail nor an error within 1 s; the limit is " +
                 std::to_string(all.size() / 10));
    }
    if (const auto served = std::ranges::count_if(all, &Request::is_served); served < 40) {
      report("goodput", *std::ranges::min_element(all, {}, &Request::is_served), at,
             "only " + std::to_string(served) + of_all +
                 "were served; the renderer can do 50, and at least 40 must be");
    }
  }

  const History& history_;
  core::Duration timeout_;
  std::vector<Request> requests_;  // by the index of the operation
  std::vector<Instant> jobs_;
  std::vector<std::pair<Instant, std::size_t>> retries_;  // with the index of the request
  std::vector<Instant> losses_;
  std::vector<Interval> outages_;
  std::vector<Interval> surges_;
  Violations found_;
};

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of workloads calls it
Workload define() {
  return {
      .name = "overload",
      .promises = {well_formed,
                   {"rendered", "A thumbnail is reported only after it has been rendered."},
                   {"bounded-attempts", "A request is sent to the renderer at most 3 times."},
                   {"survives-loss", "While all else is well, one lost message fails no request."},
                   {"recovery", "From 25 s after any trouble, 9 of any 10 requests are served."},
                   budget("retry-budget",
                          "Any 10 s have at most 20 retries, plus 1 for every 5 requests."),
                   {"no-expired-work", "The renderer starts no job whose client has given up."},
                   {"fast-replies", "In a surge, 9 of 10 requests get some reply within 1 s."},
                   {"goodput", "In a surge, at least 8 requests a second are served."}},
      .settings = {{"nodes", "2", {"2"}},
                   {"faults", "none"},
                   {"seconds", "120"},
                   {"latency_ms", "10"},
                   {"timeout_ms", "3000"},
                   {"in_flight", "1000"},
                   {"surges", "1"}},
      .roles = {"web", "renderer"},
      .generate =
          [](const Draw& draw) {
            return draw.role == "web" ? thumbnail(20'000 + draw.number) : Json();
          },
      .check = [](const Settings& settings,
                  const History& history) { return Checker(settings, history).check(); },
      .reads_messages = true,
      .services = [](lab::Protocol& protocol) { protocol.add<Renderer>("renderer"); },
      .script = script,
  };
}

}  // namespace workload::overload
