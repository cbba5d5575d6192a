// Names what is wrong with an operation that the search could not explain. It never decides a
// verdict, and makes only claims that the history proves.
#pragma once

#include <algorithm>
#include <functional>
#include <iterator>

#include "history_file.hpp"

namespace linearize {

using Entries = std::vector<const Entry*>;

template <class Test>
Entries matching(const Entries& entries, Test test) {
  Entries found;
  std::ranges::copy_if(entries, std::back_inserter(found),
                       [&](const Entry* entry) { return test(*entry); });
  return found;
}

struct Counterexample {
  std::string problem;  // in words
  Entries evidence;     // by time of call, except that the unexplained operation is last
  const Entry* holder =
      nullptr;              // the acquisition in the evidence whose lock was never released in time
  std::size_t omitted = 0;  // earlier operations of the evidence
};

/// `of_key` includes failed operations. `shrink` gives the search's own counterexample, which ends
/// with `last`. That is slow, so it is called only if no shorter argument applies.
Counterexample find_problem(const Entries& of_key, const Entry& last,
                            const std::function<Entries()>& shrink, ModelName model);

}  // namespace linearize
