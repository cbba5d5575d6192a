// Checks how an answer counts votes. A seed is one ballot, of which each node receives a part.
#include "harness.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "cases.hpp"
#include "interface.hpp"

namespace exercise {

namespace {

constexpr std::array<sim::Promise, 3> promises = {{
    {"agreement", "No two nodes decide different values."},
    {"majority-decides",
     "When more than half of all nodes vote for a value, a node with all the votes decides it."},
    {"termination", "A node that receives all the votes decides a value."},
}};

using Votes = std::vector<Vote>;

std::string name_of(int node) { return "node-" + std::to_string(node); }

/// "2 for 10 MB, 1 for 50 MB"
std::string in_words(const Votes& votes) {
  std::map<std::string, int> count;
  for (const auto& [node, value] : votes) ++count[value];
  std::string words;
  for (const auto& [value, voters] : count) {
    words += (words.empty() ? "" : ", ") + std::to_string(voters) + " for " + value;
  }
  return words;
}

Votes draw_votes(core::Prng& prng, int nodes) {
  constexpr std::array<const char*, 3> sizes = {"10 MB", "20 MB", "50 MB"};
  const std::uint64_t wishes = 2 + prng.below(2);
  Votes votes;
  for (int node = 1; node <= nodes; ++node) {
    votes.push_back({node, sizes.at(prng.below(wishes))});
  }
  return votes;
}

/// A node's own vote reaches it; one in three of the others is late.
Votes heard_by(int node, const Votes& votes, core::Prng& prng) {
  Votes heard;
  for (const auto& [voter, value] : votes) {
    const bool arrives = prng.below(3) != 0;
    if (voter == node || arrives) heard.push_back({voter, value});
  }
  return heard;
}

std::optional<std::string> choice_of_most(const Votes& votes, std::size_t nodes) {
  std::map<std::string, std::size_t> count;
  for (const auto& [node, value] : votes) ++count[value];
  for (const auto& [value, voters] : count) {
    if (2 * voters > nodes) return value;
  }
  return {};
}

void judge(Case& one) {
  const int nodes = static_cast<int>(one.prng.between(3, 7));
  const Votes votes = draw_votes(one.prng, nodes);
  std::optional<std::pair<int, std::string>> first;  // who settled on something, and on what
  for (int node = 1; node <= nodes; ++node) {
    const Votes heard = heard_by(node, votes, one.prng);
    const auto value = call(Count{heard, nodes}).value;
    one.tell(name_of(node), "counts", in_words(heard));
    one.tell(name_of(node), "decides", value.value_or("nothing yet"));
    if (!value) continue;
    if (!first) first = {node, *value};
    if (first->second == *value) continue;
    one.broken("agreement", name_of(first->first) + " decided " + first->second + ", and " +
                                name_of(node) + " decided " + *value);
  }
  const auto value = call(Count{votes, nodes}).value;
  one.tell("Pat", "counts", in_words(votes));
  one.tell("Pat", "decides", value.value_or("nothing"));
  const auto expected = choice_of_most(votes, votes.size());
  if (expected && value != expected) {
    one.broken("majority-decides",
               "more than half of " + std::to_string(nodes) + " nodes chose " + *expected +
                   ", and Pat, who received all the votes, decided " + value.value_or("nothing"));
  }
  if (!value) one.broken("termination", "all votes are in, and nothing is decided");
}

sim::Program program(std::uint32_t judged, std::string flags) {
  return program_of_cases("consensus",
                          {promises.begin(), promises.begin() + static_cast<int>(judged)},
                          std::move(flags), judge);
}

}  // namespace

Harness harness() { return {promises.size(), program, call_process, serve_calls<Count>}; }

}  // namespace exercise
