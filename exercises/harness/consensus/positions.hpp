// Helpers for the scripted tests that try a rule in every position of a batch and a log.
#pragma once

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include "script.hpp"

namespace raft {

class Positions : public Script {
 protected:
  using Log = std::vector<Entry>;

  /// An AppendEntries for a follower with stored_log(), and the log that must result.
  struct Case {
    AppendEntries request;
    Index last_new;
    Log expected;
  };

  static Log stored_log() { return {entry(1, "a"), entry(1, "b"), entry(3, "c"), entry(3, "d")}; }

  static std::string commands_in(const Log& log, Index count) {
    std::string commands;
    for (Index i = 0; i < count; ++i) {
      commands += std::get<kv::Append>(std::get<Change>(log[i].payload).operation).value.view();
    }
    return commands;
  }

  void start_with_stored_log() {
    replace_node();
    append({{3}, 0, {0}, stored_log(), 0});
  }

  /// The leader's log shares 0 to 4 entries with the follower's, and the request carries any part
  /// of it that passes the consistency check.
  void for_each_case(const std::function<void(Case)>& test) {
    for (Index shared = 0; shared <= 4; ++shared) {
      Log leaders = stored_log();
      leaders.resize(shared);
      for (Index i = shared; i < 5; ++i)
        leaders.push_back(entry(shared <= 2 ? 2 : 4, {"VWXYZ"[i]}));
      const auto at = [&](Index index) { return leaders.begin() + static_cast<int>(index); };
      for (Index prev = 0; prev <= shared; ++prev) {
        for (Index last = prev; last <= std::min<Index>(5, prev + 3); ++last) {
          const Term prev_term = prev == 0 ? Term{} : leaders[prev - 1].term;
          test({{{4}, prev, prev_term, {at(prev), at(last)}, 0},
                last,
                last > shared ? Log(at(0), at(last)) : stored_log()});
          if (HasFatalFailure()) return;
        }
      }
    }
  }

  /// Makes the core the leader, with stored_log() and one more command, for each log of a follower
  /// that shares 0 to 4 of those entries, and then ends or conflicts.
  void for_each_follower(const std::function<void(const Log& follower, const Log& writes)>& test) {
    for (Index shared = 5; shared-- > 0;) {
      for (const bool diverges : {false, true}) {
        Log writes = stored_log();
        summarize("a new node 1 with the log " + text_of(writes) + " leads, and gets a command",
                  [&] {
                    replace_node();
                    append({{4}, 0, {0}, writes, 0});
                    writes.push_back(entry(elect().value, "e"));
                    write("e");
                  });
        Log follower(writes.begin(), writes.begin() + static_cast<int>(shared));
        if (diverges) follower.resize(6, entry(shared <= 2 ? 2 : 4, "x"));
        test(follower, writes);
        if (HasFailure()) return;
      }
    }
  }

  /// The core's next RequestVote shows where its log ends, and heartbeats probe the rest.
  void require_log(const Log& expected, const std::string& after) {
    const std::string wanted = "The log was " + text_of(stored_log()) + ". After " + after +
                               ", expected " + text_of(expected) + ",\nbut ";
    const RequestVote end = next_election();
    REQUIRE_OF_LAST(
        end.last_log_index == expected.size() && end.last_log_term == expected.back().term,
        wanted + "the node's RequestVote says that it ends at index " +
            text_of(end.last_log_index) + " with term " + text_of(end.last_log_term) + ".");
    for (Index index = expected.size(); index > 0; --index) {
      const Term term = expected[index - 1].term;
      REQUIRE(has_entry(end.term, index, term), wanted + "the node denies having term " +
                                                    text_of(term) + " at index " + text_of(index) +
                                                    ".");
    }
  }

  /// Plays a follower until it has the leader's `writes`, which must happen.
  void require_catch_up(std::uint32_t id, const Log& from, const Log& writes,
                        const std::string& situation) {
    const Log reached = writes_in(follow(id, from, writes));
    REQUIRE(reached == writes, situation + "\nNode " + text_of(id) + " began with " +
                                   text_of(from) + ". Expected it to get the leader's commands " +
                                   text_of(writes) + ",\nbut 20 heartbeats later it has " +
                                   text_of(reached) + ".");
  }
};

}  // namespace raft
