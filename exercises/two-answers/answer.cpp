// "ballots.hpp" is the reader's.
#include "answer.hpp"

#include "ballots.hpp"
#include "interface.hpp"

void exercise::use_answer() {
  linked<Count>() = [](const Count& count) {
    club::Votes votes;
    for (const Vote& vote : count.votes) votes[vote.node] = vote.value;
    return Decision{club::settled(votes, count.nodes)};
  };
}
