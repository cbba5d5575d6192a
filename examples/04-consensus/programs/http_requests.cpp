#include "http_requests.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "messages_wire.hpp"
#include "net/address.hpp"
#include "net/text.hpp"

namespace raft {

namespace {

using api::Read;

// ---- Bodies -------------------------------------------------------------------------------------

struct MemberBody {
  static constexpr std::string_view form =
      R"({"id": number, "role": "voter", "learner" or "none", "address"?: "host:port"})"
      R"( or {"changes": [{the same}, ...]})";
  core::NodeId id;
  MemberRole role = MemberRole::voter;
  std::optional<std::string> address;
};

constexpr auto describe(wire::Type<MemberBody>) {
  return wire::record<120>("member", wire::field<1>("id", &MemberBody::id),
                           wire::field<2>("role", &MemberBody::role),
                           wire::field<3>("address", &MemberBody::address));
}

struct ChangesBody {
  static constexpr std::string_view form = MemberBody::form;
  std::vector<MemberBody> changes;
};

constexpr auto describe(wire::Type<ChangesBody>) {
  return wire::record<121>("changes", wire::field<1>("changes", &ChangesBody::changes));
}

struct TransferBody {
  static constexpr std::string_view form = R"({"to": number})";
  core::NodeId to;
};

constexpr auto describe(wire::Type<TransferBody>) {
  return wire::record<122>("transfer", wire::field<1>("to", &TransferBody::to));
}

Read<MemberChange> change_of(const MemberBody& body) {
  if (body.id.value == 0) return std::unexpected("A member's id must be 1 or greater.");
  if (body.role == MemberRole::none) {
    if (body.address) return std::unexpected("Omit \"address\" when the role is \"none\".");
    return MemberChange{{body.id, ""}, body.role};
  }
  if (!body.address || !net::parse_address(*body.address)) {
    return std::unexpected(
        R"(A member needs an "address" for other nodes, such as "127.0.0.1:4416".)");
  }
  return MemberChange{{body.id, *body.address}, body.role};
}

}  // namespace

Read<std::optional<kv::Version>> expected_in(const net::HttpRequest& request) {
  const auto match = api::header_in(request, "If-Match");
  const auto none_match = api::header_in(request, "If-None-Match");
  if (!match) return std::unexpected(match.error());
  if (!none_match) return std::unexpected(none_match.error());
  if (*match && *none_match) {
    return std::unexpected("If-Match and If-None-Match cannot be combined.");
  }
  if (*none_match) {
    if (**none_match == "*") return kv::Version{0};
    return std::unexpected("If-None-Match must be * (write only if the key does not exist).");
  }
  if (!*match) return std::nullopt;
  const std::string_view text = **match;
  const bool quoted = text.size() > 2 && text.starts_with('"') && text.ends_with('"');
  const auto version = quoted ? net::parse_number(text.substr(1, text.size() - 2)) : std::nullopt;
  if (!version || *version == 0) {
    return std::unexpected("If-Match must be one version from an ETag header, such as \"17\".");
  }
  return version;
}

Read<void> no_condition_in(const net::HttpRequest& request) {
  for (const std::string name : {"If-Match", "If-None-Match"}) {
    const auto header = api::header_in(request, name);
    if (!header) return std::unexpected(header.error());
    if (header->has_value()) return std::unexpected("This request does not support " + name + ".");
  }
  return {};
}

Read<std::optional<Once>> once_in(const net::HttpRequest& request) {
  const auto session = api::number_header_in(request, "Raft-Session");
  const auto sequence = api::number_header_in(request, "Raft-Sequence");
  if (!session) return std::unexpected(session.error());
  if (!sequence) return std::unexpected(sequence.error());
  if (session->has_value() != sequence->has_value()) {
    return std::unexpected("Raft-Session and Raft-Sequence must be sent together.");
  }
  if (!*session) return std::nullopt;
  return Once{Session{**session}, **sequence};
}

Read<ChangeMembers> member_changes_in(const net::HttpRequest& request) {
  auto changes = api::body_in<ChangesBody>(request);
  if (!changes) {
    auto one = api::body_in<MemberBody>(request);
    if (!one) return std::unexpected(one.error());
    changes = ChangesBody{{std::move(*one)}};
  }
  const std::uint32_t most = Config{}.max_members;
  if (changes->changes.empty() || changes->changes.size() > most) {
    return std::unexpected("A request must contain 1 to " + std::to_string(most) + " changes.");
  }
  ChangeMembers command;
  for (const MemberBody& body : changes->changes) {
    auto change = change_of(body);
    if (!change) return std::unexpected(change.error());
    command.changes.push_back(std::move(*change));
  }
  return command;
}

Read<TransferLeadership> transfer_in(const net::HttpRequest& request) {
  const auto body = api::body_in<TransferBody>(request);
  if (!body) return std::unexpected(body.error());
  if (body->to.value == 0) return std::unexpected("A member's id must be 1 or greater.");
  return TransferLeadership{body->to};
}

}  // namespace raft
