// What the cluster promises to those who use it, judged from outside: by what nodes say to each
// other, and what clients are told. So any core can be judged by it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "client.hpp"
#include "core/digest.hpp"
#include "kv_history.hpp"
#include "rules.hpp"
#include "sim/promises.hpp"

namespace raft {

enum class Guarantee : std::uint8_t {
  one_leader,
  leader_again,
  changes_made,
  linearizable,
  survives_restart,
};

inline constexpr std::array<sim::Promise, 5> all_promises = {{
    {"one-leader", "A term has one leader at most."},
    {"leader-again", "Soon after faults have ended a node leads, and a majority hears it."},
    {"changes-made",
     "Soon after faults have ended clients have their changes made and their questions answered."},
    {"linearizable",
     "Clients are told what one store could have told that does one thing at a time."},
    {"survives-restart",
     "All of that holds, too, when nodes crash; and who comes back stands by what it has said."},
}};

struct Options;

class Promises final : public sim::Promises<Protocol, ClientProtocol, Guarantee, all_promises> {
 public:
  explicit Promises(const Options& options);

  void on_submit(sim::ClientId client, const Ask& ask) override;
  void on_call(core::Instant at, sim::ClientId client,
               const core::Call<ClientProtocol>& call) override;
  void on_answer(core::Instant at, sim::ClientId client,
                 const core::Answer<ClientProtocol>& answer) override;
  void on_outcome(sim::ClientId client, const Learned& learned) override;
  void on_client_crash(sim::ClientId client) override;
  void on_step(core::NodeId node, const core::Input<Protocol>& input,
               const core::Ready<Protocol>& ready) override;
  void on_ready(core::NodeId node, const core::Ready<Protocol>& ready) override;
  void on_heal(std::span<const core::NodeId> healed) override;
  void on_overdue() override;
  void at_end() override;

  std::optional<std::string> unserved() const override;
  std::vector<sim::Tally> tallies() const override;
  void add_to(core::Digest& digest) const override;

 private:
  void blame(Guarantee guarantee, std::string what);
  bool is_led() const;

  std::uint64_t nodes_;
  Rules rules_;
  std::set<core::NodeId> started_;
  bool has_restarted_ = false;                      // any of the nodes, ever
  std::map<Term, std::set<core::NodeId>> hearing_;  // since the heal: who hears that leader
  kv::History history_;                             // what clients saw
  std::map<std::pair<sim::ClientId, core::RequestId>, std::size_t> calls_;  // in it
  std::set<std::pair<sim::ClientId, std::uint64_t>>
      fresh_;  // work of the liveness phase to be done
};

template <class C>
using Checker = sim::FromOutside<C, Client, Promises>;

}  // namespace raft
