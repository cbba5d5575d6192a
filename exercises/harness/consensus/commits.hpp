// Tests of the leader's commit rule, which the exercises raft and lost-change share. They observe
// which clients get a reply.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "positions.hpp"

namespace raft {

class Commits : public Positions {
 protected:
  /// `size` entries of one term, whose commands are the letters a to z, over and over.
  static Log long_log(std::uint64_t term, Index size) {
    Log log;
    for (Index i = 0; i < size; ++i) log.push_back(entry(term, {static_cast<char>('a' + i % 26)}));
    return log;
  }

  void commit_in_clusters_of_every_size() {
    for (const std::uint32_t size : {1U, 2U, 3U, 4U, 6U, 7U, 12U}) {
      cluster_size = size;
      summarize("in a new cluster of " + text_of(size) + ", node 1 leads and gets a command",
                [&] { commit_with_a_majority(); });
      if (HasFailure()) return;
    }
  }

  /// Each follower takes each place once.
  void commit_in_a_long_log() {
    std::array<std::uint32_t, 4> followers{2, 3, 4, 5};
    for (const Index size : {1'090U, 20U, 20U, 20U}) {
      summarize(
          "a new node 1 leads with " + text_of(size) + " inherited entries, and gets 7 commands",
          [&] { commit_five_of_seven(size, followers); });
      if (HasFailure()) return;
      std::ranges::rotate(followers, followers.begin() + 1);
    }
  }

 private:
  void commit_with_a_majority() {
    replace_node();
    const Term term = elect();
    const std::uint64_t request = write("a");
    const Log writes{entry(term.value, "a")};
    for (std::uint32_t holders = 1; holders <= majority(); ++holders) {
      if (holders > 1) follow(holders, {}, writes);
      const bool is_committed = holders == majority();
      if (is_committed) wait(heartbeat_ms);
      REQUIRE((result<Executed>(request) != nullptr) == is_committed,
              "Counting the leader, " + text_of(holders) + " of " + text_of(cluster_size) +
                  " nodes have the entry. That is " +
                  (is_committed ? "a majority,\nbut the client got no reply."
                                : "no majority,\nbut the client was told that it is committed."));
    }
  }

  void commit_five_of_seven(Index size, const std::array<std::uint32_t, 4>& followers) {
    const auto [first, second, third, fourth] = followers;
    replace_node();
    const Log inherited = long_log(1, size);
    append({{1}, 0, {0}, inherited, 0});
    const Term term = elect();
    Log writes = inherited;
    std::vector<std::uint64_t> requests;
    while (requests.size() < 7) {
      requests.push_back(write("x"));
      writes.push_back(entry(term.value, "x"));
    }
    const auto committed = [&] {
      return std::ranges::count_if(requests, [&](auto one) { return result<Executed>(one); });
    };
    const Index last = follow(first, inherited, writes).size();
    receive(third, Appended{term, 9});
    receive(fourth, Appended{term, 8});
    receive(second, Appended{term, last - 2});
    REQUIRE(!result<Executed>(requests[5]) && !result<Executed>(requests[6]),
            "A majority has 5 of the 7 commands, but " + std::to_string(committed()) +
                " clients were told that theirs is committed.\nThe log ends at index " +
                text_of(last) + ". Nodes " + exercise::listed(followers) +
                " have acknowledged up to " +
                exercise::listed(std::array<Index, 4>{last, last - 2, 9, 8}) + ".");
    receive(second, Appended{term, last});
    wait(heartbeat_ms);
    const bool are_all_committed = committed() == 7;
    REQUIRE(are_all_committed, "Three of five nodes have the log up to its end at index " +
                                   text_of(last) + ",\nbut only " + std::to_string(committed()) +
                                   " of the 7 clients got a reply.");
  }
};

}  // namespace raft
