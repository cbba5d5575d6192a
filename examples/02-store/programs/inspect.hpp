// GET /cluster, /copies and /events, which the dashboard shows. `Core` is the shipped ToldStore,
// or an ObservedStore around any other core.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/answer.hpp"
#include "api/request.hpp"
#include "http.hpp"
#include "net/json_object.hpp"
#include "net/text.hpp"

namespace store {

inline std::unexpected<net::HttpResponse> bad_request(std::string_view detail) {
  return std::unexpected(api::not_done(400, api::reason::bad_request, detail));
}

inline std::string_view name_of(Role role) {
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

inline void add_if_known(net::ObjectText& out, std::string_view name, std::optional<bool> value) {
  if (value) out.json(name, *value ? "true" : "false");
}

template <class Core>
std::string cluster_json(const Core& core) {
  net::ObjectText out;
  out.number("id", core.config().self.value);
  if (const std::optional<Role> role = core.role()) out.text("role", name_of(*role));
  if (const std::optional<Epoch> epoch = core.epoch()) out.number("epoch", *epoch);
  if (core.leader() != core::NodeId{}) out.number("leader", core.leader().value);
  add_if_known(out, "founded", core.is_founded());
  add_if_known(out, "hears_majority", core.hears_majority());
  out.number("keys", core.copies().size());
  const auto member = [&](const core::Peer& peer) {
    net::ObjectText one;
    one.number("id", peer.id.value).text("address", peer.address);
    add_if_known(one, "heard", core.hears(peer.id));
    add_if_known(one, "same_copies", core.has_same_copies(peer.id));
    return one.take();
  };
  return out.json("members", net::array_text(core.config().members, member)).take();
}

template <class Core>
Asking look_at_cluster(const Core& core, const net::PathParameters&,
                       const net::HttpRequest& request) {
  if (const auto none = api::no_query_in(request); !none) return bad_request(none.error());
  return std::unexpected(net::json_response(200, cluster_json(core) + "\n"));
}

template <class Core>
Asking look_at_events(const Core& core, const net::PathParameters&,
                      const net::HttpRequest& request) {
  if (const auto none = api::no_query_in(request); !none) return bad_request(none.error());
  const std::string body = net::ObjectText().json("events", core.events().json()).take();
  return std::unexpected(net::json_response(200, body + "\n"));
}

/// What this node knows of the others' versions of the key.
template <class Core>
std::string others_json(const Core& core, const std::string& key) {
  std::vector<std::string> known;
  for (const core::Peer& member : core.config().members) {
    const auto version = core.version_at(member.id, key);
    if (member.id == core.config().self || !version) continue;
    known.push_back(
        net::ObjectText().number("id", member.id.value).text("version", to_text(*version)).take());
  }
  return net::array_text(known, [](const std::string& one) { return one; });
}

/// A page of them, so that no answer is large.
template <class Core>
Asking look_at_copies(const Core& core, const net::PathParameters&,
                      const net::HttpRequest& request) {
  constexpr std::size_t most = 100;
  constexpr std::array<std::string_view, 1> known = {"after"};
  const auto given = net::query_in(request.query, known);
  if (!given) return bad_request(given.error());
  const auto named = given->find("after");
  const auto after =
      api::key_in(named == given->end() ? std::string() : named->second, Config{}.max_key_bytes);
  if (!after) return bad_request(after.error());
  const auto& copies = core.copies();
  auto next = copies.upper_bound(*after);  // without one all: no key is empty
  std::vector<std::string> page;
  for (; next != copies.end() && page.size() < most; ++next) {
    page.push_back(net::ObjectText()
                       .text("key", next->first)
                       .text("version", to_text(next->second.version))
                       .json("deleted", next->second.value ? "false" : "true")
                       .json("others", others_json(core, next->first))
                       .take());
  }
  net::ObjectText out;
  out.json("copies", net::array_text(page, [](const std::string& one) { return one; }));
  out.json("more", next == copies.end() ? "false" : "true");
  return std::unexpected(net::json_response(200, out.take() + "\n"));
}

}  // namespace store
