#include "applied_state.hpp"

#include "request_labels.hpp"
#include "rule.hpp"

namespace raft {

namespace {

std::string session_label(const AppliedState& state, Session session) {
  const auto found = state.sessions.find(session);
  if (found == state.sessions.end()) return "missing";
  return "at write " + std::to_string(found->second.sequence) + " (last used at " +
         index_label(found->second.used_at) + ")";
}

}  // namespace

std::string first_difference(const AppliedState& one, const AppliedState& other,
                             const std::set<std::string>& keys) {
  const auto differs = [&](const std::string& what, const auto& label_in) {
    return what + " is " + label_in(one) + " on " + label(one.node) + " and was " +
           label_in(other) + " on " + label(other.node);
  };
  for (const std::string& key : keys) {
    if (one.machine.ask({key}) == other.machine.ask({key})) continue;
    return differs(key,
                   [&](const AppliedState& in) { return answer_label(in.machine.ask({key})); });
  }
  if (one.machine.version() != other.machine.version()) {
    return differs("with equal keys and values, the store's version counter",
                   [](const AppliedState& in) { return std::to_string(in.machine.version()); });
  }
  auto sessions = one.sessions;
  sessions.insert(other.sessions.begin(), other.sessions.end());
  for (const auto& entry : sessions) {
    const auto label_in = [&](const AppliedState& in) { return session_label(in, entry.first); };
    if (label_in(one) == label_in(other)) continue;
    return differs("session " + std::to_string(entry.first.value), label_in);
  }
  return "with equal keys and values, its count of stored bytes differs from that on " +
         label(other.node);
}

}  // namespace raft
