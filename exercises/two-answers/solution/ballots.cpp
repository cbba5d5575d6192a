#include "ballots.hpp"

namespace club {

// ANCHOR: exercise-two-answers-settled
std::optional<std::string> settled(const Votes& votes, int nodes) {
  std::map<std::string, int> count;
  for (const auto& [node, value] : votes) {
    if (++count[value] > nodes / 2) return value;
  }
  return {};
}
// ANCHOR_END: exercise-two-answers-settled

}  // namespace club
