// One speaks, many listen: the course's chat beside a plain server on Node and NATS, all over
// WebSockets. Rounds go through all of them in turn.
#include <CLI/CLI.hpp>
#include <array>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "rig/place.hpp"
#include "rig/program.hpp"
#include "rig/rounds.hpp"
#include "rig/times.hpp"
#include "rival.hpp"

namespace {

using bench::Clock;

struct ChatAsked : bench::Asked {
  std::uint32_t people = 1'000;
  std::uint32_t messages = 0;
};

struct Measured {
  double deliveries_a_second = 0;
  double all_median = 0;  // from saying one message until everybody has it
  double all_p99 = 0;
  double server_us = 0;  // of processor time, for each delivery
  double memory_mb = 0;  // of the servers, when everybody is in and nothing was said
};

constexpr std::array fields = {
    bench::Field<Measured>{"deliveries_a_second", "deliveries/s", &Measured::deliveries_a_second},
    bench::Field<Measured>{"all_median_us", "all p50", &Measured::all_median},
    bench::Field<Measured>{"all_p99_us", "all p99", &Measured::all_p99},
    bench::Field<Measured>{"server_us_a_delivery", "server cpu", &Measured::server_us},
    bench::Field<Measured>{"idle_mb", "idle MB", &Measured::memory_mb},
};

constexpr std::uint32_t at_once = 50;  // few enough for the kernel to keep them for each listener
const std::string text(100, 'x');

constexpr std::chrono::milliseconds apart(10);  // of what is said one by one

struct Room {
  std::unique_ptr<bench::Rival> rival;
  std::vector<std::unique_ptr<bench::Member>> people;  // the first speaks
  double idle_mb = 0;
};

void say_and_hear(Room& room, std::uint32_t count) {
  for (std::uint32_t i = 0; i < count; ++i) room.people.front()->say(text);
  for (const auto& member : room.people) member->hear(count);
}

/// First as many messages as there are, then a hundred a second.
Measured measure(Room& room, std::uint32_t messages) {
  constexpr int alone = 100;
  const double server_before = room.rival->processor_seconds();
  const Clock::time_point begin = Clock::now();
  for (std::uint32_t left = messages; left > 0;) {
    const std::uint32_t some = std::min(left, at_once);
    say_and_hear(room, some);
    left -= some;
  }
  const double seconds = bench::microseconds(Clock::now() - begin) / 1e6;
  const double deliveries = static_cast<double>(messages) * static_cast<double>(room.people.size());
  const double server = room.rival->processor_seconds() - server_before;
  bench::Times times;
  Clock::time_point next = Clock::now();
  for (int i = 0; i < alone; ++i) {
    std::this_thread::sleep_until(next += apart);
    const Clock::time_point said = Clock::now();
    say_and_hear(room, 1);
    times.push_back(bench::microseconds(Clock::now() - said));
  }
  return {deliveries / seconds, bench::at_share(times, 0.5), bench::at_share(times, 0.99),
          server * 1e6 / deliveries, room.idle_mb};
}

/// Anew for each round: whoever only waits answers no ping, and would be taken for dead.
Room open(const bench::System& system, const std::string& folder, std::uint32_t people) {
  std::filesystem::remove_all(folder);
  std::filesystem::create_directories(folder);
  Room room{system.start(system.program, folder), {}, 0};
  for (std::uint32_t i = 0; i < people; ++i) room.people.push_back(room.rival->member());
  room.idle_mb = room.rival->memory_mb();
  say_and_hear(room, 1);
  return room;
}

void run(const ChatAsked& asked) {
  const bench::Place place(asked.folder, "bench-chat");
  const bench::Disk disk = place.disk();
  bench::show_disk(asked.folder, disk);
  std::vector<bench::System> systems = bench::all_systems();
  std::erase_if(systems, [&](const bench::System& system) {
    return !bench::is_to_run(system, asked.rivals);
  });
  std::vector<std::string> names;
  for (const bench::System& system : systems) names.push_back(system.name);
  const std::string title = "1 speaks, " + std::to_string(asked.people) + " listen";
  const bench::Amount amount{asked.messages * asked.people, at_once * asked.people, asked.rounds};
  const auto round = [&](std::size_t system, std::uint32_t deliveries) {
    Room room = open(systems[system], place.path() + "/" + names[system], asked.people);
    return bench::round_of<Measured>(fields, measure(room, deliveries / asked.people));
  };
  const bench::Table table{title, "\"people\": " + std::to_string(asked.people),
                           bench::measure_in_turn(title, names, amount, round)};
  std::printf(
      "Medians of %d rounds. Times in microseconds:\n"
      "  all    from sending a message until every client has received it\n"
      "  cpu    the servers' CPU time per delivery\n"
      "  idle   the servers' memory with all clients connected, before any message\n\n",
      asked.rounds);
  const std::vector<bench::Column> columns = bench::columns_of<Measured>(fields);
  bench::show(columns, table);
  if (!asked.json.empty()) bench::write_json(asked.json, disk, columns, {table});
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app("Compares the chat with a plain Node server and with NATS");
  ChatAsked asked;
  app.add_option("--people", asked.people, "Number of clients in the room")
      ->check(CLI::Range(1u, 10'000u))
      ->capture_default_str();
  app.add_option("--messages", asked.messages,
                 "Messages per round; by default, enough for about a second")
      ->check(CLI::Range(1u, 100'000u));
  bench::add_flags(app, asked, bench::rivals_among(bench::all_systems()));
  return bench::run_program(app, argc, argv, [&] { run(asked); });
}
