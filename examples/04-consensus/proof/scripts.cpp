#include "scripts.hpp"

#include "scripted_cluster.hpp"

namespace raft {

namespace {

void two_candidates(ScriptedCluster& cluster) {
  cluster.campaign(1);
  cluster.campaign(2);
  cluster.deliver(cluster.take(1, 3));
  cluster.deliver(cluster.take(2, 3));
  cluster.deliver(cluster.take(2, 1));
  cluster.deliver(cluster.take(1, 4));
  cluster.deliver(cluster.take(3, 1));
  cluster.deliver(cluster.take(4, 1));
  cluster.replicate(1, {3, 4});
  cluster.note("node 2's messages to node 4 were delayed until now");
  cluster.deliver(cluster.history(2, 4));
}

void late_votes(ScriptedCluster& cluster) {
  cluster.campaign(1);
  cluster.deliver(cluster.take(1, 2));
  cluster.deliver(cluster.take(1, 3));
  const auto old_request = cluster.take(1, 5);
  cluster.note("the network duplicates node 2's messages to node 1, and delays node 3's");
  cluster.deliver(cluster.history(2, 1));
  cluster.deliver(cluster.take(2, 1));
  cluster.campaign(1);
  cluster.deliver(cluster.take(1, 4));
  cluster.deliver(cluster.take(4, 1));
  cluster.note("node 3's delayed messages reach node 1");
  cluster.deliver(cluster.take(3, 1));
  cluster.campaign(5);
  cluster.deliver(cluster.take(5, 4));
  cluster.deliver(cluster.take(4, 5));
  cluster.note("node 1's first messages to node 5 were delayed until now");
  cluster.deliver(old_request);
  cluster.campaign(1);
  cluster.campaign(1);
  cluster.campaign(2);
  cluster.deliver(cluster.take(2, 1));
  const auto pending = cluster.take(1, 2);
  if (!pending.empty()) cluster.deliver({pending.back()});
  cluster.campaign(2);
}

void minority_leader(ScriptedCluster& cluster) {
  cluster.elect(1, {2, 3});
  cluster.replicate(1, {2, 3, 4, 5});
  cluster.note("a partition separates nodes 1 and 2 from the rest; a client writes to node 1");
  cluster.write(1);
  cluster.write(1);
  cluster.write(1);
  cluster.replicate(1, {2});
  cluster.elect(3, {4, 5});
  cluster.write(3);
  cluster.replicate(3, {4, 5});
  cluster.note("a client reads from node 1");
  cluster.read(1);
  cluster.replicate(1, {2});
  cluster.note("the partition heals");
  cluster.replicate(1, {4, 5});
  cluster.replicate(3, {1, 2, 4, 5});
  cluster.restart(2);
  cluster.elect(2, {4, 5});
  cluster.read(2);
  cluster.replicate(2, {1, 3, 4, 5});
}

void outdated_candidate(ScriptedCluster& cluster) {
  cluster.elect(1, {2, 3});
  cluster.note("node 1 can reach only node 2");
  cluster.write(1);
  cluster.write(1);
  cluster.write(1);
  cluster.replicate(1, {2});
  cluster.elect(3, {4, 5});
  cluster.replicate(3, {4, 5});
  cluster.write(3);
  cluster.replicate(3, {4});
  cluster.elect(2, {4});
  cluster.elect(5, {4});
}

void figure_8(ScriptedCluster& cluster) {
  cluster.elect(1, {2, 3});
  cluster.note("node 1 can reach only node 2");
  cluster.write(1);
  cluster.replicate(1, {2});
  cluster.elect(5, {3, 4});
  cluster.note("node 5 can reach no other node");
  cluster.write(5);
  cluster.replicate(5, {});
  cluster.elect(1, {2, 3});
  cluster.replicate(1, {2});
  cluster.note("node 1 can reach node 3");
  cluster.replicate(1, {3});
  cluster.elect(5, {2, 3, 4});
  cluster.replicate(5, {1, 2, 3, 4});
}

void late_acks(ScriptedCluster& cluster) {
  cluster.elect(1, {2, 3});
  cluster.write(1);
  cluster.write(1);
  cluster.write(1);
  cluster.replicate(1, {2});
  cluster.elect(3, {4, 5});
  cluster.write(3);
  cluster.replicate(3, {1, 4, 5});
  cluster.elect(1, {4, 5});
  cluster.note("node 1 can reach only node 4");
  cluster.write(1);
  cluster.write(1);
  cluster.replicate(1, {4});
  cluster.note("duplicates of node 2's old replies arrive");
  cluster.deliver(cluster.history(2, 1));
  cluster.replicate(1, {4});
  cluster.note("node 1 can reach node 2 again");
  cluster.replicate(1, {2, 4});
}

void late_appends(ScriptedCluster& cluster) {
  cluster.elect(1, {2, 3});
  cluster.write(1);
  cluster.replicate(1, {2, 3});
  const auto early = cluster.history(1, 2);
  cluster.write(1);
  cluster.write(1);
  cluster.replicate(1, {2, 3});
  cluster.note("duplicates of node 1's first messages reach node 2");
  cluster.deliver(early);
  cluster.replicate(1, {2, 3});
  cluster.elect(2, {4, 5});
  cluster.read(2);
  cluster.replicate(2, {4, 5});
}

void vote_crash_vote(ScriptedCluster& cluster) {
  cluster.campaign(1);
  cluster.campaign(2);
  cluster.deliver(cluster.take(1, 3));
  cluster.restart(3);
  cluster.deliver(cluster.take(2, 3));
  cluster.elect(1, {2, 3});
  cluster.write(1);
  cluster.replicate(1, {2, 3});
  for (const ScriptedCluster::Id node : {1U, 2U, 3U}) cluster.restart(node);
  cluster.elect(3, {4, 5});
  cluster.read(3);
  cluster.replicate(3, {4, 5});
}

void two_halves(ScriptedCluster& cluster) {
  cluster.note("the cluster has four nodes, and node 1 reaches only node 2");
  cluster.elect(1, {2});
  cluster.elect(1, {2, 3});
  cluster.replicate(1, {2, 3, 4});
  cluster.note("a partition splits the four nodes in half; a client writes to node 1");
  cluster.write(1);
  cluster.replicate(1, {2});
  cluster.note("the partition heals");
  cluster.replicate(1, {2, 3, 4});
}

sim::Script on_nodes(std::uint32_t nodes, std::string_view name, void (*play)(ScriptedCluster&)) {
  return {name, [nodes, play](sim::Transcript* transcript) {
            ScriptedCluster cluster(nodes, transcript);
            play(cluster);
            return cluster.result();
          }};
}

}  // namespace

sim::Program with_scripts(const sim::Program& random) {
  return sim::with_scripts(random, {
                                       on_nodes(5, "two-candidates", two_candidates),
                                       on_nodes(5, "late-votes", late_votes),
                                       on_nodes(5, "minority-leader", minority_leader),
                                       on_nodes(5, "outdated-candidate", outdated_candidate),
                                       on_nodes(5, "figure-8", figure_8),
                                       on_nodes(5, "late-acks", late_acks),
                                       on_nodes(5, "late-appends", late_appends),
                                       on_nodes(5, "vote-crash-vote", vote_crash_vote),
                                       on_nodes(4, "two-halves", two_halves),
                                   });
}

}  // namespace raft
