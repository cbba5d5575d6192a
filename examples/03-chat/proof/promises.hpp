// What the chat promises to those who talk in it, judged from outside: by what they said, and what
// they were told. So any core can be judged by it.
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

#include "client.hpp"
#include "core/digest.hpp"
#include "sim/promises.hpp"

namespace chat {

enum class Guarantee : std::uint8_t {
  said_once,
  same_for_all,
  nothing_missed,
  slow_ones_wait,
  heard_by_all,
  who_is_there,
};

inline constexpr std::array<sim::Promise, 6> all_promises = {{
    {"said-once",
     "What somebody said is in the room once, as it was said, and what was confirmed stays there."},
    {"same-for-all", "A number stands for the same message for everybody in the room."},
    {"nothing-missed",
     "Everybody gets a room's messages one after the other, without a gap, across any cut; what "
     "the "
     "room keeps no more is said to be gone."},
    {"slow-ones-wait", "Who reads slowly gets no more until it has read, and delays nobody."},
    {"heard-by-all", "Soon after faults have ended everybody has heard everything."},
    {"who-is-there",
     "Soon after faults have ended the list of people is right, in every room, on every server."},
}};

struct Options;

class Promises final : public sim::Promises<Protocol, ClientProtocol, Guarantee, all_promises> {
 public:
  explicit Promises(const Options& options);

  void on_submit(sim::ClientId client, const ClientProtocol::Work& work) override;
  void on_outcome(sim::ClientId client, const Heard& heard) override;
  void on_client_crash(sim::ClientId client) override;
  void on_step(core::NodeId node, const core::Input<Protocol>& input,
               const core::Ready<Protocol>& ready) override;
  void on_ready(core::NodeId node, const core::Ready<Protocol>& ready) override;
  void on_overdue() override;

  std::optional<std::string> unserved() const override;
  std::vector<sim::Tally> tallies() const override;
  void add_to(core::Digest& digest) const override;

 private:
  /// A sentence about what is wrong; empty when nothing is.
  using Wrong = std::optional<std::string>;

  /// A room as one client sees it.
  struct View {
    bool is_wanted = false;
    std::optional<Log> log;
    Number last = 0;
    std::vector<std::string> people;
  };

  struct Known {
    std::string id;
    std::string text;
  };

  void on_joined(sim::ClientId client, const Joined& joined);
  void on_message(sim::ClientId client, const Message& message);
  void see(const std::string& room, Number number, const std::string& id, const std::string& text);
  Wrong unheard() const;
  Wrong wrong_people() const;

  std::uint64_t kept_messages_;
  std::map<sim::ClientId, std::map<std::string, View>> views_;
  std::map<std::pair<std::string, Number>, Known> messages_;       // that anybody was told of
  std::map<std::pair<std::string, std::string>, Number> numbers_;  // of them, by room and id
  std::set<std::pair<std::string, std::string>> spoken_;           // who asked to say what
  std::map<std::string, Number> last_;                             // that anybody was told of
  std::map<std::string, Number> written_;                          // the last, by the broker
  std::set<std::pair<sim::ClientId, std::string>> fresh_;          // to be said
  std::map<core::NodeId, std::size_t> pushes_;                     // seen of this turn
  std::set<core::SessionId> slow_;

  std::uint64_t paused_ = 0;
  std::uint64_t came_back_ = 0;
  std::uint64_t gone_ = 0;
  std::uint64_t snapshots_ = 0;
};

template <class C>
using Checker = sim::FromOutside<C, Client, Promises>;

}  // namespace chat
