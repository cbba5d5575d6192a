#include "admission.hpp"

#include "rule.hpp"

namespace store {

std::optional<std::string> Admission::on_step(core::NodeId id, const core::Input<Protocol>& input,
                                              const core::Ready<Protocol>& ready) {
  Node& node = nodes_[id];
  if (std::holds_alternative<core::Start<Protocol>>(input)) node = {};
  const auto* persisted = std::get_if<core::Persisted>(&input);
  if (persisted != nullptr && persisted->lane == core::Lane::control) {
    node.unsaved.erase(node.unsaved.begin(), node.unsaved.upper_bound(persisted->seq));
  }
  const auto* request = std::get_if<core::Request<Protocol>>(&input);
  const auto* received = std::get_if<core::Receive<Protocol>>(&input);
  const bool is_forward = received != nullptr && std::holds_alternative<Forward>(received->message);
  const bool writes = is_forward || (request != nullptr && query_of(request->command).writes);
  const std::uint64_t waiting = node.waiting;
  std::uint64_t backlog = 0;
  if (request != nullptr || is_forward) {
    for (const auto& [seq, bytes] : node.unsaved) backlog += bytes;
  }
  const bool is_behind = backlog >= limits_.max_unsaved_bytes;

  bool is_busy = false;
  bool replicates = false;
  const Result too_busy = Refused{Refusal::too_busy};
  if (request != nullptr) ++node.waiting;
  for (; node.checked.replies < ready.replies.size(); --node.waiting) {
    is_busy = ready.replies[node.checked.replies++].result == too_busy && request != nullptr;
  }
  while (node.checked.messages < ready.messages.size()) {
    const Message& message = ready.messages[node.checked.messages++].message;
    if (std::holds_alternative<Replicate>(message)) replicates = true;
    const auto* response = std::get_if<Forwarded>(&message);
    if (response != nullptr && is_forward) is_busy = response->result == too_busy;
    if (response != nullptr && !is_forward) --node.waiting;
  }
  if (is_forward && replicates) ++node.waiting;  // otherwise it was rejected, or is a duplicate
  while (node.checked.writes < ready.writes.size()) {
    const core::Write<Protocol>& write = ready.writes[node.checked.writes++];
    if (write.lane != core::Lane::control) continue;
    for (const Record& record : write.records) node.unsaved[write.seq] += size_of(record);
  }

  const bool is_full = waiting >= limits_.max_waiting || (writes && is_behind);
  if (is_busy ? is_full : !(writes && replicates && is_full)) return {};
  return label(id) + (is_busy ? " answered too_busy" : " accepted a write") + " with " +
         std::to_string(waiting) + " of " + std::to_string(limits_.max_waiting) +
         " requests waiting, and " + std::to_string(backlog) + " of " +
         std::to_string(limits_.max_unsaved_bytes) + " bytes unsaved";
}

}  // namespace store
