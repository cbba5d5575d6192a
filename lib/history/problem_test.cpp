#include "problem.hpp"

#include <gtest/gtest.h>

#include "core/prng.hpp"

namespace linearize {
namespace {

/// Runs twelve random operations in turn, and gives each an interval around its turn.
std::vector<Entry> correct_history(ModelName model, core::Prng& prng) {
  const std::vector<Value> values = {"a;", "b;", "c;", "1", "11", "a;b;", "", std::nullopt};
  const std::uint64_t distinct = 2 + prng.below(values.size() - 1);
  std::vector<Entry> history(12);
  Value state;
  std::int64_t turn = 20;
  for (Entry& one : history) {
    one.process = prng.between(0, 2);
    one.function = static_cast<Function>(prng.below(model == ModelName::kv ? 6 : 3) % 4);
    one.value = values[prng.below(distinct)];
    one.from = values[prng.below(distinct)];
    if (model == ModelName::kv && one.value && prng.chance({1, 3})) one.function = Function::append;
    if (one.function == Function::append && !one.value) one.function = Function::read;
    if (model == ModelName::lock) {
      one.function = Function::cas;
      one.value = one.from = std::to_string(one.process);
      (prng.chance({1, 2}) ? one.value : one.from).reset();
    }
    const bool works = prng.chance({5, 6}) && (one.function != Function::cas || one.from == state);
    if (one.function == Function::read) one.value = state;
    if (works)
      state = one.function == Function::append ? state.value_or("") + *one.value : one.value;
    const bool is_known = prng.chance({5, 6});
    one.is_answered = is_known && works;
    one.has_failed = is_known && !works;
    turn += 4;
    one.called = turn - prng.between(0, 9);
    one.returned = is_known ? turn + prng.between(0, 9) : 0;
  }
  return history;
}

// Each of its sentences claims to prove a violation, so none may fit an operation that is right.
TEST(Counterexample, NoProblemIsNamedInACorrectHistory) {
  for (const ModelName model : {ModelName::cas, ModelName::kv, ModelName::lock}) {
    for (std::uint64_t seed = 0; seed < 1000; ++seed) {
      core::Prng prng(seed);
      const std::vector<Entry> history = correct_history(model, prng);
      Entries all;
      for (const Entry& one : history) all.push_back(&one);
      for (const Entry* last : matching(all, [](auto& one) { return one.is_answered; })) {
        Entries until = matching(all, [&](const Entry& one) {
          return &one != last && one.is_answered && one.returned <= last->returned;
        });
        until.push_back(last);
        ASSERT_EQ(find_problem(
                      all, *last, [&] { return until; }, model)
                      .problem,
                  "the last operation below contradicts the others")
            << "seed " << seed;
      }
    }
  }
}

}  // namespace
}  // namespace linearize
