// Node 1 of five, driven by hand for the tests: one message at a time.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "story.hpp"
#include "system.hpp"

namespace raft {

class Bench : public exercise::Fixture {
 public:
  Bench() : node_(config(), 0) { step(core::Start<Protocol>{{}, 1}); }

  /// What it says to node `from` when that says this.
  template <class Answer>
  std::vector<Answer> hear(std::uint32_t from, const Message& message) {
    std::vector<Answer> answers;
    const core::Ready<Protocol> ready = step(core::Receive<Protocol>{{from}, message});
    outputs().each(sim::OutputKind::message, ready.messages, [&](const core::Send<Protocol>& sent) {
      const Answer* answer = std::get_if<Answer>(&sent.message);
      if (sent.to.value != from || answer == nullptr) return;
      answers.push_back(*answer);
      last_reply_ = outputs().origin();
    });
    return answers;
  }

  /// Its patience ends; nodes 2 and 3 vote for it.
  void lead() {
    exercise::tell("node 1 of 5 is elected in term 1, and appends its no-op as entry 1");
    now_.mono = node_.next_timeout().value_or(now_.mono);
    Term term;
    for (const core::Send<Protocol>& sent : step(core::Timeout{}).messages) {
      if (const auto* request = std::get_if<RequestVote>(&sent.message)) term = request->term;
    }
    for (const std::uint32_t voter : {2U, 3U}) {
      step(core::Receive<Protocol>{{voter}, Voted{term, true}});
    }
  }

  /// A client asks for a change. Gives how many clients have had their answer by then.
  std::size_t change() {
    const std::string entry = "entry " + std::to_string(requests_ + 2);
    exercise::tell_arrow("Client", "n1", "write, for " + entry,
                         "a client's write arrives, for " + entry);
    const ClientRequest request{kv::Put{"photo-size", core::Bytes(std::string("20 MB")), {}}};
    step(core::Request<Protocol>{{1}, {++requests_}, request});
    return answered_;
  }

  /// Node `from` has the log up to there. The same.
  std::size_t has(std::uint32_t from, Index index) {
    const std::string has = "has the log up to entry " + std::to_string(index);
    exercise::tell_arrow("n" + std::to_string(from), "n1", has,
                         "node " + std::to_string(from) + " replies that it " + has);
    step(core::Receive<Protocol>{{from}, Appended{Term{1}, index}});
    return answered_;
  }

  /// To a node or a client, in the latest step.
  const sim::Origin& last_reply() const { return last_reply_; }

 private:
  static Config config() {
    Config config;
    config.self = {1};
    for (std::uint32_t id = 1; id <= 5; ++id) config.members.push_back({{id}, ""});
    return config;
  }

  /// Each write is durable at once, so a node that waits for its disk replies in the same call.
  core::Ready<Protocol> step(const core::Input<Protocol>& input) {
    core::Ready<Protocol> ready;
    node_.step(now_, input, ready);
    for (std::size_t synced = 0; synced < ready.writes.size();) {
      const core::Write<Protocol>& write = ready.writes[synced++];
      node_.step(now_, core::Persisted{write.lane, write.seq}, ready);
    }
    last_reply_ = {};
    outputs().each(sim::OutputKind::reply, ready.replies,
                   [&](const auto&) { last_reply_ = outputs().origin(); });
    if (!ready.replies.empty()) exercise::tell_reply("n1", "Client", "acknowledged", last_reply_);
    answered_ += ready.replies.size();
    return ready;
  }

  core::Now now_;
  sim::Origin last_reply_;
  AnyRaft node_;
  std::uint64_t requests_ = 0;
  std::size_t answered_ = 0;
};

}  // namespace raft
