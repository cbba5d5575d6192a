// Records what the clients of real nodes observe, and checks that it is linearizable.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client.hpp"
#include "raft_sim.hpp"
#include "torture/checker.hpp"
#include "torture/history.hpp"

namespace raft {

class HistoryChecker final : public torture::Checker<ClientProtocol> {
 public:
  /// One write or read, including its retries.
  struct Call {
    sim::ClientId client;
    Command command;
    core::Instant called;
    core::Instant ended = {};
    torture::Deed::Outcome outcome = torture::Deed::Outcome::open;
    std::optional<Answer> answer = {};
    bool uncertain = false;  // an earlier attempt may have been applied
  };

  explicit HistoryChecker(const Options&) {}

  void on_submit(sim::ClientId client, const Ask& ask) override {
    fresh_.submitted(client, ask.number);
  }
  void on_call(const core::Now& now, sim::ClientId client,
               const core::Call<ClientProtocol>& call) override;
  void on_answer(const core::Now& now, sim::ClientId client,
                 const core::Answer<ClientProtocol>& answer) override;
  void on_outcome(const core::Now& now, sim::ClientId client, const Learned& learned) override;
  void on_client_crash(const core::Now& now, sim::ClientId client) override {
    close(now.mono, client, Unknown{});
  }

  std::optional<std::string> pending() const override { return fresh_.pending(); }
  std::optional<sim::Finding> judge(core::Instant begin,
                                    const std::filesystem::path& folder) const override;

 private:
  void close(core::Instant at, sim::ClientId client, const Result& result);

  std::vector<Call> calls_;
  std::map<sim::ClientId, std::size_t> open_;  // each client has at most one call in progress
  torture::FreshWork fresh_{first_fresh_number};
};

}  // namespace raft
