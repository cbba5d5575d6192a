#include "real_node.hpp"

#include <algorithm>
#include <cstdlib>
#include <ranges>
#include <string>
#include <utility>
#include <vector>

#include "net/program.hpp"

namespace protocol_node {
namespace {

using generic::Saved;
using lab::Json;

Json error_of(HostError code, const std::string& text = {}) {
  return Json::object({{"type", "error"}, {"code", std::to_underlying(code)}, {"text", text}});
}

[[noreturn]] void stop(const std::string& error, bool is_starting) {
  std::string advice = "Fix the code, and restart this node.";
  if (is_starting)
    advice +=
        " If you changed what it saves, start over instead: stop the nodes, and repeat your "
        "./lab up command with --fresh.";
  if (error.contains("the limit is 256 KiB")) {
    advice =
        "No value may grow without a bound. Step 3 of own-store shows how to keep saved values "
        "small. To start over without data, stop the nodes, and repeat your ./lab up command "
        "with --fresh.";
  }
  net::log_error("your code failed: " + error);
  net::log_error("Nothing from that handler was saved or sent. " + advice);
  std::_Exit(EXIT_FAILURE);
}

}  // namespace

generic::Endpoint rejecting_undecodable(generic::Endpoint endpoint) {
  return [endpoint = std::move(endpoint)](const std::string& line) {
    std::string response = endpoint(line);
    if (!response.starts_with(R"({"error")")) return response;
    const Json failure = Json::parse(response).value_or(Json());
    if (failure["bad_request"] != true) return response;
    const Json request = Json::parse(line).value_or(Json());
    const Json error = error_of(undecodable, failure["error"].text());
    const Json reply = Json::array({"reply", request["client"], request["id"], error});
    return Json::object({{"actions", Json::array({reply})}}).dump();
  };
}

RealNode::RealNode(const generic::NodeConfig& config, std::uint64_t seed)
    : id_(config.id), nodes_(config.roles.size()), node_(config, seed) {}

void RealNode::step(const core::Now& now, const core::Input<Protocol>& input,
                    Ready& ready) noexcept {
  constexpr std::uint64_t min_log_bytes = 4 << 20;
  const std::size_t earlier_writes = ready.writes.size();
  const std::size_t earlier_replies = ready.replies.size();
  const auto* start = std::get_if<core::Start<Protocol>>(&input);
  if (start != nullptr) on_start(*start);
  if (const auto* closed = std::get_if<core::Closed>(&input)) free_clients(closed->session);
  if (const auto* room = std::get_if<core::Room>(&input)) has_space_ = room->available;
  if (const auto* request = std::get_if<core::Request<Protocol>>(&input)) {
    on_request(now, *request, ready);
  } else {
    node_.step(now, input, ready);
  }
  if (const auto error = node_.check_invariants(false)) stop(*error, start != nullptr);

  for (const auto& reply : ready.replies | std::views::drop(earlier_replies)) {
    free_clients(reply.session, reply.request);
  }
  for (const auto& write : ready.writes | std::views::drop(earlier_writes)) count_growth(write);
  if (log_growth_.is_snapshot_due(min_log_bytes + node_.stored_bytes())) take_snapshot(ready);
}

void RealNode::on_start(const core::Start<Protocol>& start) {
  std::uint64_t earlier_clients = (start.incarnation - 1) * max_requests;
  for (Client& client : clients_) {
    client.number = static_cast<std::uint32_t>(earlier_clients++ * nodes_ + id_.value);
  }
  for (const auto& write : start.recovered.log) count_growth(write);
  last_write_ = start.recovered.last_control;
  last_bulk_write_ = start.recovered.last_bulk;
}

void RealNode::on_request(const core::Now& now, core::Request<Protocol> request, Ready& ready) {
  const auto reject = [&](HostError code) {
    ready.replies.push_back({request.session, request.request, generic::Body::of(error_of(code))});
  };
  if (!has_space_ || node_.stored_bytes() >= max_saved_bytes) return reject(no_space);
  const auto idle = std::ranges::find(clients_, false, &Client::is_waiting);
  if (idle == clients_.end()) return reject(too_many_requests);
  *idle = {idle->number, idle->last_id + 1, true, request.session, request.request};
  request.command.client = idle->number;
  request.command.id = idle->last_id;
  node_.step(now, request, ready);
}

/// Without `request`, every client that waits in that session.
void RealNode::free_clients(core::SessionId session, std::optional<core::RequestId> request) {
  for (Client& client : clients_) {
    if (!client.is_waiting || client.session != session) continue;
    if (request && client.request != *request) continue;
    client.is_waiting = false;
    node_.forget_request(client.number, client.last_id);
  }
}

void RealNode::count_growth(const core::Write<Protocol>& write) {
  constexpr std::uint64_t bytes_around_record = 32;
  last_write_ = write.seq;
  for (const auto& [key, value] : write.records) {
    log_growth_.add(bytes_around_record + key.size() + (value ? value->json.size() : 0));
  }
}

/// All in one step, which is cheap because the records share their bytes with the node's values.
void RealNode::take_snapshot(Ready& ready) {
  constexpr std::ptrdiff_t keys_per_chunk = 64;  // at most 16 MiB
  const auto write = [&](core::WriteKind kind, core::WriteSeq covers, std::vector<Saved> records) {
    ++last_bulk_write_.value;
    ready.writes.push_back({core::Lane::bulk, last_bulk_write_, kind, covers, std::move(records)});
  };
  log_growth_.begin_snapshot();
  write(core::WriteKind::begin, {}, {});
  for (const auto& chunk : node_.saved() | std::views::chunk(keys_per_chunk)) {
    std::vector<Saved> records;
    for (const auto& [key, value] : chunk) records.push_back({key, value});
    write(core::WriteKind::chunk, {}, std::move(records));
  }
  write(core::WriteKind::commit, last_write_, {});
}

}  // namespace protocol_node
