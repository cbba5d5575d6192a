// The host: passes each input to the core, and carries out what the core asks for. Start here.
#pragma once

#include <random>

#include "http_server.hpp"
#include "log.hpp"
#include "peers.hpp"
#include "raft_adapter.hpp"
#include "raft_support.hpp"

namespace small_host {

class Host {
 public:
  Host(asio::io_context& loop, const Options& options, Log& log)
      : id_(options.id),
        core_(raft_config(options), std::random_device{}()),
        log_(log),
        cluster_{options.id},
        timer_(loop),
        peers_(loop, options, log, [this](const Envelope& envelope) { receive(envelope); }),
        clients_(loop, options.for_clients, max_client_connections,
                 [this](Stream& client) { return serve(client); }) {}

  // ANCHOR: step
  void step(const core::Input<raft::Protocol>& input) {
    core::Ready<raft::Protocol> ready;
    core_.step(now(), input, ready);
    for (const auto& message : ready.messages) send(message);
    for (const auto& reply : ready.replies) deliver(reply);
    for (const auto& write : ready.writes) log_.store(write);
    if (!ready.writes.empty()) {
      step(core::Persisted{ready.writes.back().lane, ready.writes.back().seq});
    }
    if (const auto deadline = core_.next_timeout()) {
      timer_.expires_after(*deadline - now().mono);  // cancels the previous wait
      timer_.async_wait([this](boost::system::error_code cancelled) {
        if (!cancelled) step(core::Timeout{});
      });
    }
  }
  // ANCHOR_END: step

 private:
  struct Waiting {
    Stream* client = nullptr;
    std::optional<raft::Result> result = {};
  };

  static core::Now now() {
    const auto mono = std::chrono::steady_clock::now().time_since_epoch();
    const auto wall = std::chrono::system_clock::now().time_since_epoch();
    return {core::Instant(duration_cast<core::Duration>(mono)),
            core::UnixTime(duration_cast<core::Duration>(wall))};
  }

  void send(const core::Send<raft::Protocol>& outgoing) {
    observe(cluster_, id_, outgoing.to, outgoing.message);
    peers_.send({id_, outgoing.to, outgoing.message});
  }

  void receive(const Envelope& envelope) {
    observe(cluster_, envelope.from, id_, envelope.message);
    step(core::Receive<raft::Protocol>{envelope.from, envelope.message});
  }

  Task serve(Stream& client) {
    const Received request = co_await read_request(client);
    Action action = request ? route(*request, cluster_) : request.error();
    if (const Ask* question = std::get_if<Ask>(&action)) {
      const raft::Result result = co_await ask(client, question->command);
      action = respond(*question, result, cluster_);
    }
    co_await write_response(client, std::get<Response>(action));
  }

  /// Passes a command to the core, and waits until the core replies or the client leaves.
  asio::awaitable<raft::Result> ask(Stream& client, raft::Command command) {
    const core::SessionId session{++last_session_};
    Waiting waiting{&client};
    waiting_[session] = &waiting;
    step(core::Request<raft::Protocol>{session, core::RequestId{1}, std::move(command)});
    client.expires_never();  // the core replies within its request timeout
    bool connected = true;
    while (connected && !waiting.result) connected = co_await skip_input(client);
    waiting_.erase(session);
    step(core::Closed{session});
    co_return waiting.result.value_or(raft::Unknown{});
  }

  void deliver(const core::Reply<raft::Protocol>& reply) {
    if (!waiting_.contains(reply.session)) return;  // the client has left
    Waiting& waiting = *waiting_[reply.session];
    waiting.result = reply.result;
    waiting.client->cancel();  // wakes up ask()
  }

  core::NodeId id_;
  figure2::AnyNode core_;  // holds the Node of node.cpp
  Log& log_;
  Cluster cluster_;
  asio::steady_timer timer_;
  Peers peers_;
  Listener clients_;
  std::uint64_t last_session_ = 0;
  std::map<core::SessionId, Waiting*> waiting_;
};

}  // namespace small_host
