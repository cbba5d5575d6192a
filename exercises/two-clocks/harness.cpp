// Checks an answer's state machine. A seed is a log of requests, which the leader applies at once
// and the other nodes later.
#include "harness.hpp"

#include <array>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "cases.hpp"
#include "interface.hpp"

namespace exercise {

namespace {

constexpr std::array<sim::Promise, 2> promises = {{
    {"as-asked", "The leader's settings are what the last request asked for."},
    {"same-settings", "Nodes that have applied the same entries have the same settings."},
}};

std::string in_words(Minute time) {
  const auto two = [](int number) { return (number < 10 ? "0" : "") + std::to_string(number); };
  return two(time / 60) + ":" + two(time % 60);
}

std::string in_words(const Request& request) {
  switch (request.kind) {
    case Kind::photo_mb:
      return "photos up to " + std::to_string(request.number) + " MB";
    case Kind::close_uploads:
      return "close for " + std::to_string(request.number) + " minutes";
    case Kind::open_uploads:
      break;
  }
  return "open";
}

std::string in_words(const Settings& settings) {
  const std::string size = std::to_string(settings.photo_mb) + " MB, ";
  return size +
         (settings.closed_until == 0 ? "open" : "closed until " + in_words(settings.closed_until));
}

Request draw_request(core::Prng& prng) {
  const auto kind = static_cast<Kind>(prng.below(3));
  if (kind == Kind::photo_mb) return {kind, static_cast<int>(prng.between(1, 50))};
  if (kind == Kind::close_uploads) return {kind, static_cast<int>(prng.between(5, 90))};
  return {kind, 0};
}

bool is_as_asked(const Settings& settings, const Request& request, Minute now) {
  switch (request.kind) {
    case Kind::photo_mb:
      return settings.photo_mb == request.number;
    case Kind::close_uploads:
      return settings.closed_until == now + request.number;
    case Kind::open_uploads:
      break;
  }
  return settings.closed_until <= now;
}

void judge(Case& one) {
  Replay replay;
  std::vector<Settings> expected;  // the leader's, after each entry
  Minute now = 8 * 60;
  const std::uint64_t requests = 1 + one.prng.below(6);
  for (std::uint64_t i = 0; i < requests; ++i) {
    now += static_cast<Minute>(one.prng.between(1, 60));
    Request& request = replay.log.emplace_back(draw_request(one.prng));
    request.logged_at = request.applied_at = now;
    ++replay.count;
    const Settings& leader = expected.emplace_back(call(replay));
    one.tell("leader", "at " + in_words(now), in_words(request) + ": " + in_words(leader));
    if (is_as_asked(leader, request, now)) continue;
    one.broken("as-asked", "at " + in_words(now) + " the request was: " + in_words(request) +
                               "; the leader has " + in_words(leader));
  }
  // One node is a little behind, and another was down: it applies the whole log when it is back.
  const Minute back = now + static_cast<Minute>(one.prng.between(60, 300));
  for (const std::string name : {"node-2", "node-3"}) {
    replay.count = 0;
    for (const Settings& leader : expected) {
      Request& request = replay.log[replay.count++];
      const auto late = static_cast<Minute>(one.prng.between(0, 3));
      request.applied_at = name == "node-2" ? request.logged_at + late : back;
      const Settings settings = call(replay);
      one.tell(name, "at " + in_words(request.applied_at), in_words(settings));
      if (settings == leader) continue;
      one.broken("same-settings",
                 "the leader has " + in_words(leader) + "; " + name + " has " + in_words(settings));
    }
  }
}

sim::Program program(std::uint32_t judged, std::string flags) {
  return program_of_cases("consensus",
                          {promises.begin(), promises.begin() + static_cast<int>(judged)},
                          std::move(flags), judge);
}

}  // namespace

Harness harness() { return {promises.size(), program, call_process, serve_calls<Replay>}; }

}  // namespace exercise
