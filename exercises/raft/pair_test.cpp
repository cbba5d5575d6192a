// The answer's leader and the answer's follower together. In the other tests, each of them talks
// only to a correct partner, so those cannot see whether the two agree on what a rejection means.
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "positions.hpp"

namespace raft {
namespace {

/// A second instance of the answer, as node 2. Its timer never fires.
class Follower : public exercise::Fixture {
 public:
  struct Reply {
    Message message;
    sim::Origin origin;
  };

  explicit Follower(const Config& config) { step({}, host_.start(config, 0)); }

  /// Returns what it sends to `from`.
  std::vector<Reply> receive(core::Instant at, std::uint32_t from, const AppendEntries& request) {
    sender_ = {from};
    step(at, core::Receive<Protocol>{sender_, request});
    return std::exchange(replies_, {});
  }

 private:
  void step(core::Instant at, const core::Input<Protocol>& input) {
    const core::Ready<Protocol> ready = host_.step({at, {}}, input);
    exercise::tell_prints("node 2");
    outputs().each(sim::OutputKind::message, ready.messages, [&](const core::Send<Protocol>& sent) {
      if (sent.to == sender_) replies_.push_back({sent.message, outputs().origin()});
    });
    for (const core::Persisted& persisted : host_.sync_all()) step(at, persisted);
  }

  sim::ScriptedHost<core::Any<Protocol>> host_;
  core::NodeId sender_;
  std::vector<Reply> replies_;
};

class PairStep3 : public Positions {
 protected:
  void require_repair(const Log& from, const Log& writes) {
    Follower follower(config_of(2));
    follower.receive(now(), leader_of({4}), {{4}, 0, {0}, from, 0});
    const std::optional<Rejection> useless = find_useless_rejection(follower, writes.back().term);
    // A leader that relies on it may crash, so the story has it before the exchange.
    if (useless) exercise::tell("your follower " + useless->text);
    summarize("node 2 runs your code too, has the log " + text_of(from) + ", and replies", [&] {
      const Log reached = writes_in(exchange(follower, from, writes));
      if (reached == writes) return;
      std::string cause;
      if (useless) {
        exercise::mark({now(), "", sim::Moment::Kind::message, {useless->arrow}});
        cause = "\nYour follower " + useless->text +
                ".\nYour leader backs up by conflict_index, so that must be from 1 to the rejected "
                "prev_log_index.";
      }
      FAIL() << "Expected node 2 to get the leader's commands " << text_of(writes) << ",\nbut "
             << max_rounds << " heartbeats later it has " << text_of(reached) << "." << cause;
    });
  }

 private:
  static constexpr int max_rounds = 20;

  struct Rejection {
    std::string text;
    sim::Arrow arrow;
  };

  /// Backs up through stored_log() as a leader would, until a reply gives no place to resend from.
  /// That is no failure yet, because the answer's leader may not use conflict_index.
  std::optional<Rejection> find_useless_rejection(Follower& follower, Term term) const {
    for (Index prev = stored_log().size(); prev > 0; --prev) {
      const AppendEntries probe{term, prev, stored_log()[prev - 1].term, {}, 0};
      for (const auto& [reply, origin] : follower.receive(now(), 1, probe)) {
        const auto* mismatch = std::get_if<Mismatch>(&reply);
        const Index index = mismatch == nullptr ? 0 : mismatch->prev_log_index;
        if (!is_one_of<Mismatch, Stale>(reply) || (index > 0 && index <= prev)) continue;
        return Rejection{
            "rejects prev_log_index " + text_of(prev) + " with " +
                (index == 0 ? "no conflict_index" : "conflict_index " + text_of(index)),
            {"n2", "n1", message_text(reply), now(), now(), {origin}}};
      }
    }
    return std::nullopt;
  }

  /// Returns the log that node 2 has acknowledged.
  Log exchange(Follower& follower, Log log, const Log& writes) {
    for (int round = 0; round < max_rounds && writes_in(log) != writes; ++round) {
      wait(heartbeat_ms);
      for (const AppendEntries& request : take<AppendEntries>(2)) {
        for (const Follower::Reply& reply : follower.receive(now(), 1, request)) {
          if (std::holds_alternative<Appended>(reply.message)) store(request, log);
          receive(2, reply.message);
        }
      }
    }
    return log;
  }
};

TEST_F(PairStep3, YourLeaderRepairsYourFollower) {
  for_each_follower([&](const Log& log, const Log& writes) { require_repair(log, writes); });
}

}  // namespace
}  // namespace raft
