#include "readiness.hpp"

namespace store {

NotReady why_not_ready(const Heartbeat& own, bool is_founded) {
  if (own.disk_fault == DiskFault::rolled_back) {
    return std::pair(
        "disk_rolled_back",
        "This node's data directory was rolled back: another node has seen a later state of it. It "
        "may have lost acknowledged writes, so it is excluded from the cluster. To bring it back, "
        "stop all nodes and start them with --new-cluster.");
  }
  if (own.disk_fault == DiskFault::full) {
    return std::pair("disk_full",
                     "The disk is full, or its free space is needed for the next snapshot. "
                     "Free some space; the node's log says how much. No restart is needed.");
  }
  if (own.disk_fault == DiskFault::stalled) {
    return std::pair("disk_stalled",
                     "Disk writes are taking longer than --silence-ms. Check the disk.");
  }
  if (!is_founded && own.hears_majority) {
    return std::pair("bootstrapping",
                     "The nodes are synchronizing their replicas to form a cluster. If this makes "
                     "no progress, check that all of them have the same --peers.");
  }
  if (!is_founded) {
    return std::pair("no_cluster",
                     "This node is not in a cluster yet. Start every node in --peers. If its disk "
                     "was replaced, stop all nodes and start them with --new-cluster.");
  }
  if (!own.hears_majority) {
    return std::pair("too_few_nodes",
                     "This node cannot reach a majority. Check the other nodes and the network.");
  }
  if (own.leader == core::NodeId{}) {
    return std::pair("no_leader",
                     "This node cannot reach a leader. An election may be in progress.");
  }
  return {};
}

}  // namespace store
