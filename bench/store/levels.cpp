#include "levels.hpp"

#include <fmt/format.h>

#include <string>

#include "keys.hpp"
#include "rig/times.hpp"

namespace bench {

namespace {

constexpr std::uint32_t delay_ms = 50;

struct Latencies {
  Times puts;
  Times gets;
};

/// One request after the other, to the leader. What the cluster could not answer in time is left
/// out.
Latencies measure_level(Store& store, const std::string& level, std::uint32_t pairs) {
  store.ask_at(level);
  const std::unique_ptr<Client> client = std::move(store.clients(1).front());
  Keys keys;
  keys.make_for(1);
  Latencies times;
  while (times.gets.size() < pairs) {
    store.require_running();
    Key& key = keys.of(0)[times.gets.size() % Keys::of_each_client];
    key.begin_write();
    const Clock::time_point put = Clock::now();
    client->send_put(key.name(), key.value());
    if (client->receive_put() != Outcome::done) {
      key.renounce();
      continue;
    }
    const Clock::time_point get = Clock::now();
    client->send_get(key.name());
    std::string read;
    const Outcome outcome = client->receive_get(read);
    if (outcome == Outcome::unavailable) continue;
    key.check(outcome, read);
    times.puts.push_back(microseconds(get - put));
    times.gets.push_back(microseconds(Clock::now() - get));
  }
  return times;
}

std::string in_ms(Times& times) {
  return fmt::format("{:>9.2f}{:>9.2f}", at_share(times, 0.5) / 1'000,
                     at_share(times, 0.99) / 1'000);
}

}  // namespace

void show_levels(Store& store, std::uint32_t pairs) {
  fmt::print("One client, latency in milliseconds: median and 99th percentile\n");
  for (const std::uint32_t ms : {0u, delay_ms}) {
    store.delay_first(ms);
    fmt::print("  {:<32}{:>18}{:>18}\n",
               ms == 0 ? "no added delay" : fmt::format("one node delayed by {} ms", ms), "write",
               "read");
    for (const char* level : {"one", "quorum", "all"}) {
      Latencies times = measure_level(store, level, pairs);
      fmt::print("  {:<32}{}{}\n", level, in_ms(times.puts), in_ms(times.gets));
      std::fflush(stdout);
    }
  }
  store.delay_first(0);
}

}  // namespace bench
