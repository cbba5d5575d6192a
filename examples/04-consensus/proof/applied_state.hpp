// What a node had after applying some index, kept to explain how another node differs from it.
#pragma once

#include <map>
#include <set>
#include <string>

#include "messages.hpp"

namespace raft {

struct AppliedState {
  core::NodeId node;
  Machine machine;
  std::map<Session, SessionState> sessions;
};

/// The first difference between two unequal states: in one of `keys`, the version counter, a
/// session, or else the stored size.
std::string first_difference(const AppliedState& one, const AppliedState& other,
                             const std::set<std::string>& keys);

}  // namespace raft
