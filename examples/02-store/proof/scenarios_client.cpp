// What the client's core retries and remembers. The scenario plays the part of the nodes.
#include <expected>

#include "client.hpp"
#include "topics.hpp"

namespace store {

namespace {

using Response = std::expected<Result, core::CallError>;

class ScriptedClient {
 public:
  explicit ScriptedClient(const ClientConfig& config) : client_(config, 1) {
    step(core::Connected{});
  }

  void submit(const Command& command) { step(core::Submit<ClientProtocol>{{0, command}}); }

  /// Submits a command, and gives every call for it this response. Returns the number of calls.
  std::uint64_t run(const Command& command, const Response& response) {
    constexpr std::size_t max_calls = 20;
    ready_ = {};
    submit(command);
    for (std::size_t i = 0; i < ready_.calls.size() && i < max_calls; ++i) {
      step(core::Answer<ClientProtocol>{ready_.calls[i].request, response});
      now_.mono += std::chrono::milliseconds(ClientConfig{}.retry_max_ms);
      step(core::Timeout{});
    }
    return ready_.calls.size();
  }

  /// The last that its program was told.
  std::string outcome() const {
    return ready_.outcomes.empty() ? "pending" : outcome_label(ready_.outcomes.back().result);
  }

  /// The version that a read of the key asks for.
  Version remembered(const std::string& key) {
    run(Get{key}, Refused{Refusal::invalid});
    return ready_.calls.empty() ? Version{} : query_of(ready_.calls.front().command).at_least;
  }

 private:
  void step(const ClientInput& input) { client_.step(now_, input, ready_); }

  Client client_;
  core::Now now_;
  ClientReady ready_;
};

void retry_only_what_is_safe(Scenario& s) {
  ScriptedClient client({.max_refusals = 3});
  const auto expect = [&](const std::string& what, const Command& command, const Response& response,
                          std::uint64_t calls, const std::string& outcome) {
    s.expect("the number of calls for " + what, client.run(command, response), calls);
    s.expect("the outcome of " + what, client.outcome(), outcome);
  };
  const Put write = put_photo("lake.jpg");
  const Response broken = std::unexpected(core::CallError::unknown);
  const Response not_sent = std::unexpected(core::CallError::refused);
  expect("a write whose connection breaks", write, broken, 1, "unknown");
  expect("a write that times out", write, Unknown{}, 1, "unknown");
  expect("a write that cannot be sent", write, not_sent, 3, "no_leader");
  expect("a write to a busy node", write, Refused{Refusal::too_busy}, 3, "too_busy");
  expect("a write that is too large", write, Refused{Refusal::too_large}, 1, "too_large");
  expect("a read whose connection breaks", Get{"alps"}, broken, 3, "unknown");
  expect("a read of a lost version", Get{"alps"}, Refused{Refusal::too_old}, 1, "too_old");
}

void limit_commands(Scenario& s) {
  ScriptedClient client({.max_waiting = 2});
  for (const std::string expected : {"pending", "pending", "too_busy"}) {
    client.submit(Get{"alps"});
    s.expect("the outcome of the last command", client.outcome(), expected);
  }
}

void limit_versions(Scenario& s) {
  ScriptedClient client({.max_versions = 2});
  const std::vector<std::string> keys = {"paris", "rome", "zoo", "alps"};
  std::uint64_t number = 0;
  for (const std::string& key : keys) {
    const Version version{1, ++number};
    client.run(Get{key}, Missing{version});
    s.expect("the remembered version of " + key, to_text(client.remembered(key)), to_text(version));
    std::uint64_t remembered = 0;
    for (const std::string& each : keys) {
      if (client.remembered(each) != Version{}) ++remembered;
    }
    s.expect("the number of remembered versions", remembered, number == 1 ? 1 : 2);
  }
}

}  // namespace

Topic client_topic() {
  return {"client",
          "A client retries reads and rejected writes a limited number of times, but never a write "
          "whose outcome is unknown. Its queue and its memory of versions are bounded.",
          "Try it",
          {{"a client makes up to three calls", 1, retry_only_what_is_safe},
           {"a client queues two commands", 1, limit_commands},
           {"a client remembers two versions", 1, limit_versions}}};
}

}  // namespace store
