// How results become responses, and errors problem documents.
#pragma once

#include <string>
#include <string_view>

#include "http.hpp"
#include "net/http.hpp"
#include "raft.hpp"

namespace raft {

/// The reasons of problems that only a state machine has.
namespace reason {
inline constexpr std::string_view no_such_key = "no_such_key";
inline constexpr std::string_view conflict = "conflict";
inline constexpr std::string_view too_large = "too_large";
}  // namespace reason

net::HttpResponse response_to(const Raft& core, const Asked& asked, const Result& result);

/// What this node knows of the cluster, as JSON.
std::string cluster_json(const Raft& core);
std::string members_json(const Members& members);
std::string_view name_of(Role role);

/// "\"17\"".
std::string etag(kv::Version version);

}  // namespace raft
