// Checks what the clients of a round observe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/client.hpp"
#include "system.hpp"

namespace torture {

/// `P` is the clients' protocol. All clients share one checker and call it under a lock, so `now`
/// never decreases. A call is reported before it is sent, and an answer after it has arrived.
template <class P>
class Checker {
 public:
  virtual ~Checker() = default;

  // sim::Observer explains these.
  virtual void on_submit(sim::ClientId client, const typename P::Work& work) = 0;
  virtual void on_call(const core::Now&, sim::ClientId, const core::Call<P>&) {}
  virtual void on_answer(const core::Now&, sim::ClientId, const core::Answer<P>&) {}
  virtual void on_outcome(const core::Now& now, sim::ClientId client,
                          const typename P::Outcome& outcome) = 0;
  virtual void on_client_crash(const core::Now& now, sim::ClientId client) = 0;

  // Clients explains these.
  virtual std::optional<sim::Finding> violation() const { return {}; }
  virtual std::optional<std::string> pending() const = 0;
  virtual void give_up() {}
  virtual std::optional<sim::Finding> judge(core::Instant, const std::filesystem::path&) const {
    return {};
  }

  Tally tally;
};

/// The requests that must succeed after the heal, in a workload that numbers its requests.
class FreshWork {
 public:
  /// Lower numbers belong to requests from before the heal.
  explicit FreshWork(std::uint64_t first_number) : first_number_(first_number) {}

  void submitted(sim::ClientId client, std::uint64_t number) {
    if (number >= first_number_) open_.emplace(client, number);
  }
  void succeeded(sim::ClientId client, std::uint64_t number) { open_.erase({client, number}); }

  std::optional<std::string> pending() const {
    if (open_.empty()) return {};
    return "client " + std::to_string(open_.begin()->first.value) + " has no response";
  }

 private:
  std::uint64_t first_number_;
  std::set<std::pair<sim::ClientId, std::uint64_t>> open_;
};

}  // namespace torture
