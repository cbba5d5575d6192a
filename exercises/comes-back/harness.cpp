// Checks an answer's room. In each seed, people join, lose their connections, and reconnect before
// the server has noticed.
#include "harness.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "cases.hpp"
#include "interface.hpp"

namespace exercise {

namespace {

constexpr std::array<sim::Promise, 2> promises = {{
    {"heard-by-all", "Every open connection receives each message once."},
    {"who-is-there", "The list names everybody who is connected, once."},
}};

constexpr std::array<const char*, 3> names = {"Ann", "Bob", "Pat"};

struct Open {
  std::string name;
  bool is_cut = false;  // and the server has not noticed yet
};

/// Of the connections that the server has not seen end.
using Connections = std::map<int, Open>;

std::string in_words(int connection) { return "connection " + std::to_string(connection); }

bool is_connected(const std::string& name, const Connections& open) {
  return std::ranges::any_of(open, [&](const auto& connection) {
    return connection.second.name == name && !connection.second.is_cut;
  });
}

void judge_listeners(Case& one, const Presence& room, const Connections& open) {
  const std::vector<int>& listeners = room.listeners;
  for (const auto& [connection, who] : open) {
    const auto times = std::ranges::count(listeners, connection);
    if (times == 1 || (times == 0 && who.is_cut)) continue;
    one.broken("heard-by-all", who.name + " is on " + in_words(connection) + ", but receives " +
                                   (times == 0 ? "nothing" : "everything twice"));
  }
  for (const int connection : listeners) {
    if (open.contains(connection)) continue;
    one.broken("heard-by-all", in_words(connection) + " is closed, but is still a listener");
  }
}

void judge_people(Case& one, const Presence& room, const Connections& open) {
  const std::vector<std::string>& people = room.people;
  for (const std::string name : names) {
    const auto is_theirs = [&](const auto& each) { return each.second.name == name; };
    const auto times = std::ranges::count(people, name);
    if (times == 0 && is_connected(name, open)) {
      one.broken("who-is-there", name + " is connected, but not in the list");
    }
    if (times > 0 && std::ranges::none_of(open, is_theirs)) {
      one.broken("who-is-there", name + " has left, but is still in the list");
    }
    if (times > 1) one.broken("who-is-there", name + " is in the list twice");
  }
}

void judge(Case& one) {
  Replay replay;
  Replayer replayer;
  Connections open;
  int last = 0;
  for (int steps = 0; steps < 12 && one.found().empty(); ++steps) {
    const std::uint64_t drawn = one.prng.below(open.size() + 1);
    if (drawn == open.size()) {
      const std::string name = names[one.prng.below(names.size())];
      const bool has_a_second = one.prng.below(8) == 0;  // a phone beside the laptop
      if (!has_a_second && is_connected(name, open)) continue;
      open[++last] = {name};
      one.tell(name, "joins", "on " + in_words(last));
      replay.events.push_back({Action::join, last, name});
    } else {
      const auto chosen = std::next(open.begin(), static_cast<std::ptrdiff_t>(drawn));
      const auto [connection, who] = *chosen;
      if (!who.is_cut) {
        chosen->second.is_cut = true;
        one.tell(who.name, "loses", in_words(connection) + "; the server doesn't know yet");
        continue;
      }
      open.erase(chosen);
      one.tell("server", "notices",
               "that " + in_words(connection) + " of " + who.name + " is closed");
      replay.events.push_back({Action::closed, connection, who.name});
    }
    const Presence room = replayer(replay);
    judge_listeners(one, room, open);
    judge_people(one, room, open);
  }
}

sim::Program program(std::uint32_t judged, std::string flags) {
  return program_of_cases("chat", {promises.begin(), promises.begin() + static_cast<int>(judged)},
                          std::move(flags), judge);
}

}  // namespace

Harness harness() { return {promises.size(), program, call_process, serve_calls<Replay>}; }

}  // namespace exercise
