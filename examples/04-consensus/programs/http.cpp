#include "http.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "api/answer.hpp"
#include "core/overloaded.hpp"
#include "http_answers.hpp"
#include "http_requests.hpp"
#include "messages_wire.hpp"
#include "net/json_object.hpp"
#include "net/metrics.hpp"
#include "openapi.hpp"
#include "page.hpp"
#include "page/files.hpp"

namespace raft {

namespace {

using Places = net::PathParameters;  // the key, or the member's id
using net::HttpRequest;

std::unexpected<net::HttpResponse> bad_request(std::string_view detail) {
  return std::unexpected(api::not_done(400, api::reason::bad_request, detail));
}

/// What was read, as a command; or what is wrong.
template <class C>
Asking asking(api::Read<C> read) {
  if (!read) return bad_request(read.error());
  return Command(std::move(*read));
}

api::Read<std::string> key_in(const Places& places) {
  return api::key_in(places[0], Config{}.machine.max_key_bytes);
}

// ---- Keys and values ----------------------------------------------------------------------------

/// What every change of a key may say.
struct KeyChange {
  std::string key;
  std::optional<kv::Version> expected;
  std::optional<Once> once;
};

api::Read<KeyChange> change_in(const Places& places, const HttpRequest& request) {
  auto key = key_in(places);
  if (!key) return std::unexpected(key.error());
  const auto expected = expected_in(request);
  if (!expected) return std::unexpected(expected.error());
  const auto once = once_in(request);
  if (!once) return std::unexpected(once.error());
  return KeyChange{std::move(*key), *expected, *once};
}

Asking ask_put(const ToldRaft&, const Places& places, const HttpRequest& request) {
  auto change = change_in(places, request);
  if (!change) return bad_request(change.error());
  return ClientRequest{kv::Put{std::move(change->key), request.body, change->expected},
                       change->once};
}

Asking ask_delete(const ToldRaft&, const Places& places, const HttpRequest& request) {
  auto change = change_in(places, request);
  if (!change) return bad_request(change.error());
  if (change->expected == kv::Version{0}) {
    return bad_request("DELETE does not support If-None-Match. Nothing was changed.");
  }
  return ClientRequest{kv::Delete{std::move(change->key), change->expected}, change->once};
}

Asking ask_append(const ToldRaft&, const Places& places, const HttpRequest& request) {
  if (const auto none = no_condition_in(request); !none) return bad_request(none.error());
  auto change = change_in(places, request);
  if (!change) return bad_request(change.error());
  return ClientRequest{kv::Append{std::move(change->key), request.body}, change->once};
}

Asking ask_get(const ToldRaft&, const Places& places, const HttpRequest& request) {
  auto key = key_in(places);
  if (!key) return bad_request(key.error());
  const auto consistency = api::choice_in(request, "consistency", Consistency::linearizable);
  if (!consistency) return bad_request(consistency.error());
  return ClientQuery{kv::Get{std::move(*key)}, *consistency};
}

// ---- The cluster --------------------------------------------------------------------------------

Asking ask_session(const ToldRaft&, const Places&, const HttpRequest& request) {
  if (const auto none = api::no_body_in(request); !none) return bad_request(none.error());
  return OpenSession{};
}

Asking look_at_cluster(const ToldRaft& core, const Places&, const HttpRequest&) {
  return std::unexpected(net::json_response(200, cluster_json(core) + "\n"));
}

Asking ask_members(const ToldRaft&, const Places&, const HttpRequest& request) {
  return asking(member_changes_in(request));
}

Asking ask_removal(const ToldRaft&, const Places& places, const HttpRequest&) {
  const auto node = api::node_in(places[0]);
  if (!node) return bad_request(node.error());
  return ChangeMembers{{{{*node, ""}, MemberRole::none}}};
}

Asking ask_transfer(const ToldRaft&, const Places&, const HttpRequest& request) {
  return asking(transfer_in(request));
}

Asking look_at_log(const ToldRaft& core, const Places&, const HttpRequest&) {
  return std::unexpected(net::json_response(200, log_json(core) + "\n"));
}

Asking describe_http(const ToldRaft&, const Places&, const HttpRequest&) {
  return std::unexpected(api::openapi(openapi_yaml()));
}

/// The live page's own files. What all live pages share is at /page/.
Asking show_page(const ToldRaft&, const Places&, const HttpRequest& request) {
  return std::unexpected(page_file(request.path));
}

Asking show_part(const ToldRaft&, const Places& places, const HttpRequest&) {
  return std::unexpected(page::part(places[0]));
}

/// Session numbers repeat in a cluster that was reset or restored. A write in an old session could
/// pass for another client's retry, and be acknowledged without being applied.
std::optional<net::HttpResponse> check_cluster(const Raft& core, const HttpRequest& request) {
  const auto expected = api::number_header_in(request, "Raft-Cluster");
  if (!expected) return bad_request(expected.error()).error();
  if (*expected && request.header("Raft-Session").empty()) {
    return bad_request("Raft-Cluster requires Raft-Session.").error();
  }
  const std::optional<core::ClusterId> own = core.members().cluster;
  if (!*expected || (own && own->value == **expected)) return {};
  return response_to(core, {}, Refused{own ? Refusal::session_expired : Refusal::no_leader});
}

/// The header that names the leader.
net::HttpResponse with_leader(const Raft& core, net::HttpResponse response) {
  if (core.leader() == core::NodeId{}) return response;
  response.headers.push_back({"Raft-Leader", std::to_string(core.leader().value)});
  return response;
}

}  // namespace

Api::Api() {
  routes_.add("PUT", "/kv/{key}", ask_put);
  routes_.add("GET", "/kv/{key}", ask_get);
  routes_.add("DELETE", "/kv/{key}", ask_delete);
  routes_.add("POST", "/kv/{key}/append", ask_append);
  routes_.add("POST", "/sessions", ask_session);
  routes_.add("GET", "/cluster", look_at_cluster);
  routes_.add("POST", "/cluster/members", ask_members);
  routes_.add("DELETE", "/cluster/members/{id}", ask_removal);
  routes_.add("POST", "/cluster/transfer", ask_transfer);
  routes_.add("GET", "/log", look_at_log);
  routes_.add("GET", "/openapi.yaml", describe_http);
  for (const char* file : {"/", "/page.css", "/page.js", "/view.js"}) {
    routes_.add("GET", file, show_page);
  }
  routes_.add("GET", "/page/{file}", show_part);
}

Asking Api::command(const ToldRaft& core, const HttpRequest& request) const {
  const auto ask = [&]() -> Asking {
    const auto found = routes_.find(request);
    if (!found) return std::unexpected(found.error());
    if (found->handler != ask_get) {
      if (const auto none = api::no_query_in(request); !none) return bad_request(none.error());
    }
    return found->handler(core, found->parameters, request);
  };
  auto asked = ask();
  if (asked && std::holds_alternative<ClientRequest>(*asked)) {
    if (auto rejection = check_cluster(core, request))
      asked = std::unexpected(std::move(*rejection));
  }
  if (!asked) return std::unexpected(with_leader(core, std::move(asked).error()));
  return asked;
}

Asked Api::asked(const Command& command) const {
  using Kind = Asked::Kind;
  return std::visit(
      core::Overloaded{
          [](const ClientRequest&) { return Asked{Kind::change, {}}; },
          [](const ClientQuery&) { return Asked{Kind::question, {}}; },
          [](const OpenSession&) { return Asked{Kind::session, {}}; },
          [](const ChangeMembers& change) {
            const MemberChange& first = change.changes.front();
            const bool removes = change.changes.size() == 1 && first.role == MemberRole::none;
            return Asked{removes ? Kind::removal : Kind::members, {}};
          },
          [](const TransferLeadership& transfer) { return Asked{Kind::transfer, transfer.to}; },
      },
      command);
}

net::HttpResponse Api::response(const Raft& core, const Asked& asked, const Result& result) const {
  return with_leader(core, response_to(core, asked, result));
}

std::optional<std::pair<core::NodeId, Command>> Api::hand_over(
    const ToldRaft& core, const std::vector<core::NodeId>& peers) const {
  const auto rank = [&](core::NodeId id) {
    return std::pair(core.hears(id), core.match_index(id));
  };
  std::optional<core::NodeId> best;
  for (const core::NodeId peer : peers) {
    if (is_voter(core.members(), peer) && (!best || rank(peer) > rank(*best))) best = peer;
  }
  if (!best) return {};
  return {{*best, TransferLeadership{*best}}};
}

std::string Api::metrics(const Raft& core) const {
  std::string out;
  const auto gauge = [&](std::string_view name, std::string_view help, std::uint64_t value) {
    net::append_metric(out, name, "gauge", help, value);
  };
  gauge("lab_raft_term", "The current term.", core.current_term().value);
  gauge("lab_raft_last_log_index", "The last entry in the log.", core.log().last_index());
  gauge("lab_raft_commit_index", "The last committed entry.", core.commit_index());
  gauge("lab_raft_applied_index", "The last applied entry.", core.last_applied());
  if (core.role() != Role::leader) return out;
  constexpr std::string_view lag = "lab_raft_follower_lag_entries";
  net::append_metric_head(out, lag, "gauge",
                          "Committed entries that a follower has not acknowledged.");
  for (const core::Peer& peer : everyone(core.members())) {
    if (peer.id == core.self()) continue;
    const Index acknowledged = std::min(core.match_index(peer.id), core.commit_index());
    net::append_sample(out, lag, "peer", std::to_string(peer.id.value),
                       core.commit_index() - acknowledged);
  }
  return out;
}

std::vector<net::Limit> Api::limits(const Raft& core) const {
  const Config& config = core.config();
  return {{"stored_bytes", core.machine().stored_bytes(), config.machine.max_stored_bytes},
          {"pending_requests", core.pending_requests(), config.max_waiting},
          {"sessions", core.sessions().all().size(), config.max_sessions}};
}

std::string Api::state(const Raft& core) const {
  return net::ObjectText()
      .json("cluster", cluster_json(core))
      .number("voted_for", core.voted_for().value)
      .number("incarnation", static_cast<std::uint32_t>(core.incarnation()))
      .number("keys", core.machine().size())
      .number("version", core.machine().version())
      .take();
}

}  // namespace raft
