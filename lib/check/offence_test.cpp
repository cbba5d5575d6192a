#include "check/offence.hpp"

#include <gtest/gtest.h>

#include <map>

#include "check/draw_history_test.hpp"
#include "check/history_test.hpp"

namespace check {
namespace {

TEST(Offence, AStaleReadIsShownByTwoWritesAndTheRead) {
  const History<Register> history = {
      by<Register>(1, 0, 1, write(9)), by<Register>(1, 2, 3, write(1)),
      by<Register>(1, 4, 5, write(2)), by<Register>(2, 4, 5, read(1)),
      by<Register>(2, 6, 7, read(1)),  by<Register>(1, 8, 9, write(3)),
      by<Register>(2, 8, 9, read(7))};
  EXPECT_EQ(find_offence<Register>(history), (Offence{1, 2, 4}));
}

TEST(Offence, WhatNobodyWroteIsShownByItsReadAlone) {
  const History<Register> history = {by<Register>(1, 0, 1, write(1)),
                                     by<Register>(2, 2, 3, read(7)),
                                     by<Register>(2, 4, 5, read(1))};
  EXPECT_EQ(find_offence<Register>(history), (Offence{1}));
}

TEST(Offence, OfALargeHistoryShowsByItselfThatThereIsNoOrder) {
  Shape shape;
  shape.operations = 1000;
  shape.values = 0;
  History<Register> history = draw_history<Register>(3, shape);
  plant<Register>(history, 400, nothing);
  const Offence offence = find_offence<Register>(history);
  EXPECT_LT(offence.size(), 5u);
  History<Register> matter;
  for (const std::uint64_t i : offence) matter.push_back(history[i]);
  EXPECT_EQ(check_object<Register>(matter, {}).verdict, Verdict::not_linearizable);
  matter.pop_back();
  EXPECT_EQ(check_object<Register>(matter, {}).verdict, Verdict::linearizable);
}

/// The first answer that no order explains, found by checking after each answer.
template <class M>
std::optional<std::uint64_t> first_unexplained(const History<M>& history) {
  std::multimap<core::Instant, std::uint64_t> returns;
  History<M> known = history;
  for (std::uint64_t i = 0; i < history.size(); ++i) {
    if (const auto at = std::exchange(known[i].returned, std::nullopt)) returns.emplace(*at, i);
  }
  for (const auto& [at, i] : returns) {
    known[i].returned = at;
    if (check_object<M>(known, {}).verdict == Verdict::not_linearizable) return i;
  }
  return std::nullopt;
}

template <class M>
void expect_the_first_unexplained_answer_last() {
  int violations = 0;
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    History<M> history =
        draw_history<M>(seed, {.operations = 40, .clients = 4, .values = seed % 2 * 5, .cas = 20});
    plant<M>(history, 5 + seed % 10, {std::to_string(seed % 7)});
    if (seed % 3 == 0) plant<M>(history, 12, nothing);
    if (const auto first = first_unexplained(history)) {
      EXPECT_EQ(find_offence<M>(history).back(), *first) << "seed " << seed;
      ++violations;
    }
  }
  EXPECT_GT(violations, 20);
}

TEST(Offence, EndsWithTheFirstAnswerThatNoOrderExplains) {
  expect_the_first_unexplained_answer_last<Register>();
  expect_the_first_unexplained_answer_last<CasRegister>();
  expect_the_first_unexplained_answer_last<KeyValue>();
}

TEST(Offence, OfALongHistoryTakesFewChecksOfAllOfIt) {
  History<Register> history = draw_history<Register>(1, {.clients = 5, .values = 0, .unknown = 0});
  const auto is_write = [](const auto& one) { return std::holds_alternative<Write>(one.action); };
  const auto old = std::find_if(history.begin() + 6'000, history.end(), is_write);
  plant<Register>(history, 4'000, std::get<Write>(old->action).value);
  std::uint64_t questions = 0;  // one for every 256 turns of a search
  const Bounds counted{.go_on = [&] { return ++questions > 0; }};
  const Result result = check_object<Register>(history, counted);
  const std::uint64_t for_verdict = std::exchange(questions, 0);
  OffenceSearch<Register> search(history);
  ASSERT_TRUE(search.locate(result.progress, counted));
  EXPECT_LE(questions, 3 * for_verdict);
  EXPECT_EQ(std::get<Read>(history[search.last()].action).found,
            std::get<Write>(old->action).value);
  EXPECT_FALSE(
      OffenceSearch<Register>(history).locate(result.progress, {.go_on = [] { return false; }}));
}

}  // namespace
}  // namespace check
