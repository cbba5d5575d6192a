#include "kv_history.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <string>

namespace kv {

namespace {

core::Instant at(int seconds) { return core::Instant(std::chrono::seconds(seconds)); }

core::Bytes bytes(const std::string& text) { return core::Bytes(text); }

/// A call with its answer.
void put(History& history, int called, int returned, const std::string& value, Version version) {
  const std::size_t call = history.ask(at(called), Operation(Put{"a", bytes(value), {}}));
  history.answer(call, at(returned), Stored{version});
}

void get(History& history, int called, int returned, const std::string& value, Version version) {
  const std::size_t call = history.ask(at(called), Query{"a"});
  history.answer(call, at(returned), Found{bytes(value), version});
}

std::optional<std::string> sentence_about(const History& history) {
  return history.contradiction().transform([](const auto& found) { return found.what; });
}

}  // namespace

TEST(KvHistory, CallsInTheOrderOfTheirVersionsCanBe) {
  History history;
  put(history, 0, 9, "2", 2);
  put(history, 1, 5, "1", 1);
  get(history, 2, 6, "1", 1);
  get(history, 7, 8, "2", 2);
  EXPECT_EQ(sentence_about(history), std::nullopt);
}

TEST(KvHistory, AnOldVersionIsSeenToBeOldThoughItsValueIsTheSame) {
  History history;
  put(history, 0, 1, "1", 1);
  put(history, 2, 3, "1", 2);
  get(history, 4, 5, "1", 1);
  EXPECT_EQ(sentence_about(history),
            R"(the versions of a contradict the order of the requests: get(a) [4.000s to 5.000s] )"
            R"(returned "1" (version 1), but before it began, put(a, "1") [2.000s to 3.000s] )"
            R"(returned "stored as version 2")");
}

TEST(KvHistory, WhatSawAVersionDidNotReturnBeforeItWasMade) {
  History history;
  get(history, 0, 1, "1", 1);
  put(history, 2, 3, "1", 1);
  EXPECT_NE(sentence_about(history), std::nullopt);
}

TEST(KvHistory, NamesBothCallsThatSawOneVersion) {
  History history;
  put(history, 0, 1, "1", 1);
  get(history, 2, 3, "2", 1);
  EXPECT_EQ(sentence_about(history),
            R"(clients saw two different values of a with version 1: put(a, "1") [0.000s to )"
            R"(1.000s] returned "stored as version 1", but get(a) [2.000s to 3.000s] returned )"
            R"("2" (version 1))");
}

TEST(KvHistory, NamesOnlyTheWriteThatAReadMissed) {
  History history;
  put(history, 0, 1, "1", 1);
  put(history, 2, 3, "2", 2);
  history.answer(history.ask(at(4), Query{"a"}), at(5), Missing{});
  put(history, 6, 7, "3", 3);
  EXPECT_EQ(
      sentence_about(history),
      R"(no order of the operations explains why get(a) [4.000s to 5.000s] returned )"
      R"("missing", given that put(a, "1") [0.000s to 1.000s] returned "stored as version 1")");
}

TEST(KvHistory, NamesAnAppendThatWasAppliedTwice) {
  History history;
  history.ask(at(0), Operation(Append{"a", bytes("123456789.....;")}));
  get(history, 2, 3, "123456789.....;123456789.....;", 2);
  EXPECT_EQ(
      sentence_about(history),
      R"(no order of the operations explains why get(a) [2.000s to 3.000s] returned )"
      R"("..6789;..6789;" (version 2): it contains "..6789;" twice, but that was appended once)");
}

TEST(KvHistory, SaysThatNobodyWroteAValueAndMasksItsBytes) {
  History history;
  get(history, 2, 3, "\xff\n", 1);
  EXPECT_EQ(sentence_about(history),
            R"(no order of the operations explains why get(a) [2.000s to 3.000s] returned "??" )"
            R"((version 1): no accepted write leads to that result)");
}

TEST(KvHistory, ReadsOfOneVersionMayComeInAnyOrder) {
  History history;
  put(history, 0, 1, "1", 1);
  get(history, 6, 7, "1", 1);
  get(history, 2, 3, "1", 1);
  put(history, 4, 9, "2", 2);
  EXPECT_EQ(sentence_about(history), std::nullopt);
}

}  // namespace kv
