#include "http_answers.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "api/answer.hpp"
#include "core/overloaded.hpp"
#include "messages_wire.hpp"
#include "net/json_object.hpp"

namespace raft {

namespace {

using api::no_content;
using api::not_done;

net::HttpResponse with_version(net::HttpResponse response, kv::Version version) {
  response.headers.push_back({"ETag", etag(version)});
  return response;
}

/// What a program of bytes must not be taken for.
net::HttpResponse bytes(const kv::Found& found) {
  net::HttpResponse response{200, "application/octet-stream", found.value, {}};
  response.headers.push_back({"X-Content-Type-Options", "nosniff"});
  return with_version(std::move(response), found.version);
}

net::HttpResponse new_session(const Raft& core, Session session) {
  net::HttpResponse response =
      net::json_response(201, net::ObjectText().number("session", session.value).take() + "\n");
  if (const auto cluster = core.members().cluster) {
    response.headers.push_back({"Raft-Cluster", std::to_string(cluster->value)});
  }
  return response;
}

// ---- Answers of the state machine ---------------------------------------------------------------

net::HttpResponse missing(const Asked& asked) {
  if (asked.kind == Asked::Kind::change) return no_content();  // it is gone now
  return not_done(404, reason::no_such_key, "There is no such key.");
}

net::HttpResponse conflict(const kv::Conflict& found) {
  if (found.version == 0) {
    return not_done(412, reason::conflict, "There is no such key. Nothing was changed.");
  }
  const std::string detail = "The key is at version " + etag(found.version) +
                             ", so the precondition failed. Nothing was changed.";
  return with_version(not_done(412, reason::conflict, detail), found.version);
}

net::HttpResponse answer_of_machine(const Asked& asked, const Answer& answer) {
  return std::visit(
      core::Overloaded{
          [](const kv::Stored& stored) { return with_version(no_content(), stored.version); },
          [](const kv::Found& found) { return bytes(found); },
          [&](const kv::Missing&) { return missing(asked); },
          [](const kv::Conflict& found) { return conflict(found); },
          [](const kv::TooLarge&) {
            return not_done(
                413, reason::too_large,
                "The value would exceed 1 MiB, or the store 64 MiB. Nothing was changed. "
                "Send a smaller value or delete some keys.");
          },
      },
      answer);
}

// ---- Refusals -----------------------------------------------------------------------------------

bool has(const std::vector<core::Peer>& peers, core::NodeId node) {
  return std::ranges::find(peers, node, &core::Peer::id) != peers.end();
}

bool is_member(const Raft& core, core::NodeId node) {
  const Members& members = core.members();
  return has(members.voters, node) || has(members.learners, node);
}

struct Words {
  unsigned status = 0;
  std::string_view text;
};

Words words_of_invalid(const Raft& core, const Asked& asked) {
  switch (asked.kind) {
    case Asked::Kind::change:
    case Asked::Kind::question:
      return {400, "The key is empty, or the key or value is too long. Nothing was changed."};
    case Asked::Kind::session:
      return {400, "This cluster does not support sessions."};
    case Asked::Kind::members:
      return {400,
              "Invalid membership: a cluster needs at least one voter and at most 15 members, each "
              "with a unique ID and a unique address. Nothing was changed."};
    case Asked::Kind::removal:
      return {
          400,
          "Cannot remove this member: a cluster needs at least one voter. Nothing was changed."};
    case Asked::Kind::transfer:
      if (!is_member(core, asked.node)) return {404, "The cluster has no such member."};
      return {400, "Only a voter can become leader. Nothing was changed."};
  }
  return {500, ""};
}

Words words_of(const Raft& core, const Asked& asked, Refusal why) {
  switch (why) {
    case Refusal::no_leader:
      if (core.is_removed()) {
        return {503,
                "This node was removed from the cluster. Nothing was changed; use another node."};
      }
      return {503, "No leader is available. Nothing was changed; retry shortly."};
    case Refusal::not_carried_out:
      return {503,
              "The leader changed before this write was committed. Nothing was changed; retry."};
    case Refusal::too_busy:
      return {429,
              "Too many requests are pending (--max-waiting). Nothing was changed; retry shortly."};
    case Refusal::invalid:
      return words_of_invalid(core, asked);
    case Refusal::no_room:
      return {
          507,
          "The leader's disk is full, or too many followers are full or unreachable. Nothing was "
          "changed. Reads still work; free some space or restore those nodes, and retry."};
    case Refusal::session_expired:
      return {410,
              "This session has expired, or was not opened on this cluster; open a new one. This "
              "request changed nothing, but the outcome of earlier attempts is unknown."};
    case Refusal::sequence_is_old:
      return {409,
              "The session has already used a higher sequence number. This request changed "
              "nothing, but the outcome of earlier attempts is unknown."};
    case Refusal::members_change:
      return {409,
              "Another membership change is in progress, or the leader was just elected. Nothing "
              "was changed; retry shortly."};
    case Refusal::transfer_failed:
      return {503,
              "The leadership transfer failed, and the leader is unchanged. Check the target's "
              "/ready."};
    case Refusal::not_caught_up:
      return {409,
              "The new voter did not catch up in time. Nothing was changed. Check that it is "
              "running at that address; if the log is large, add it as a learner first."};
  }
  return {500, ""};
}

net::HttpResponse refused(const Raft& core, const Asked& asked, Refusal why) {
  const Words words = words_of(core, asked, why);
  return not_done(words.status, wire::name_of(why), words.text);
}

}  // namespace

// ---- What a node knows of the cluster -----------------------------------------------------------

std::string_view name_of(Role role) {
  switch (role) {
    case Role::follower:
      return "follower";
    case Role::candidate:
      return "candidate";
    case Role::leader:
      return "leader";
  }
  return "";
}

std::string members_json(const Members& members) {
  std::vector<std::string> all;
  const auto add = [&](const std::vector<core::Peer>& peers, std::string_view role) {
    for (const core::Peer& peer : peers) {
      all.push_back(net::ObjectText()
                        .number("id", peer.id.value)
                        .text("role", role)
                        .text("address", peer.address)
                        .take());
    }
  };
  add(members.voters, "voter");
  add(members.learners, "learner");
  std::vector<core::Peer> leaving;
  std::ranges::copy_if(members.outgoing, std::back_inserter(leaving), [&](const core::Peer& peer) {
    return !has(members.voters, peer.id) && !has(members.learners, peer.id);
  });
  add(leaving, "leaving");
  return net::array_text(all, [](const std::string& one) { return one; });
}

std::string etag(kv::Version version) { return "\"" + std::to_string(version) + "\""; }

net::HttpResponse response_to(const Raft& core, const Asked& asked, const Result& result) {
  return std::visit(
      core::Overloaded{
          [&](const Executed& executed) { return answer_of_machine(asked, executed.answer); },
          [&](const Refused& no) { return refused(core, asked, no.reason); },
          [](const Unknown&) { return api::unknown(); },
          [&](const SessionOpened& opened) { return new_session(core, opened.session); },
          [](const Done&) { return no_content(); },
      },
      result);
}

std::string cluster_json(const Raft& core) {
  net::ObjectText out;
  out.number("id", core.self().value)
      .text("role", name_of(core.role()))
      .number("term", core.current_term().value);
  if (core.leader() != core::NodeId{}) out.number("leader", core.leader().value);
  out.number("commit_index", core.commit_index())
      .number("last_applied", core.last_applied())
      .number("last_log_index", core.log().last_index());
  if (core.members().cluster) out.text("cluster", std::to_string(core.members().cluster->value));
  return out.json("members", members_json(core.members())).take();
}

}  // namespace raft
