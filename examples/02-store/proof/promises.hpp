// What the store promises to those who use it, judged from outside: by what clients asked and were
// told, and by what was on which disk then. So any core can be judged by it.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "answers.hpp"
#include "disks.hpp"
#include "sim/promises.hpp"

namespace store {

enum class Guarantee : std::uint8_t {
  values_as_written,
  never_older,
  on_enough_disks,
  linearizable,
  copies_agree,
};

inline constexpr std::array<sim::Promise, 5> all_promises = {{
    {"values-as-written", "A read gives what somebody wrote, and a version stands for one write."},
    {"never-older",
     "Who has written or read a key is given nothing older afterwards, or is told that it is "
     "lost."},
    {"on-enough-disks",
     "What a client is told is on as many disks as the level says: one, a majority, or all."},
    {"linearizable",
     "At the levels quorum and all the store answers as if there were one copy of each key, and "
     "one request at a time."},
    {"copies-agree",
     "Soon after faults have ended all nodes have the same copies, and writes are served again."},
}};

struct Options;

class Promises final : public sim::Promises<Protocol, ClientProtocol, Guarantee, all_promises> {
 public:
  explicit Promises(const Options& options);

  void on_submit(sim::ClientId client, const Asked& asked) override;
  void on_call(core::Instant at, sim::ClientId client,
               const core::Call<ClientProtocol>& call) override {
    answers_.call(at, client, call);
  }
  void on_answer(core::Instant at, sim::ClientId client,
                 const core::Answer<ClientProtocol>& answer) override;
  void on_outcome(sim::ClientId client, const Learned& learned) override;
  void on_client_crash(sim::ClientId client) override;
  void on_step(core::NodeId node, const core::Input<Protocol>& input,
               const core::Ready<Protocol>& ready) override;
  void on_ready(core::NodeId node, const core::Ready<Protocol>& ready) override;
  void on_heal(std::span<const core::NodeId> healed) override {
    healed_ = {healed.begin(), healed.end()};
  }
  /// Nodes that know disks need all others before there is a cluster.
  bool needs_all() const override { return know_disks_ && disks_.founded() <= nodes_ / 2; }
  void on_overdue() override;
  void at_end() override;

  std::optional<std::string> unserved() const override;
  std::vector<sim::Tally> tallies() const override;
  void add_to(core::Digest& digest) const override;

 private:
  /// A request that a node has not answered yet.
  struct Open {
    std::string key;
    Level level = Level::quorum;
  };

  void see_reply(core::NodeId node, const core::Reply<Protocol>& reply);
  std::uint64_t disks_needed(Level level) const;

  std::uint64_t nodes_;
  bool know_disks_ = false;
  Answers answers_;
  Disks disks_;
  std::map<std::pair<core::SessionId, core::RequestId>, Open> open_;
  std::vector<core::NodeId> healed_;
  std::set<std::pair<sim::ClientId, std::uint64_t>>
      fresh_;  // work of the liveness phase to be done

  std::set<Epoch> epochs_;  // in which something was written
  std::uint64_t repaired_ = 0;
  std::uint64_t forwarded_ = 0;
  std::uint64_t snapshots_ = 0;
};

template <class C>
using Checker = sim::FromOutside<C, Client, Promises>;

}  // namespace store
