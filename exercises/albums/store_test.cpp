// What the exercise asks for, tried on one node, by hand: with the tools of
// exercises/harness/store/bench.hpp.
#include "bench.hpp"

namespace store {

TEST(Albums, WhatIsPutIsFound) {
  Bench bench;
  EXPECT_TRUE(is_written(bench.ask(put("alps", "lake.jpg"))));
  EXPECT_EQ(value_in(bench.ask(Get{"alps"})), "lake.jpg");
}

TEST(Albums, TheLastPutCounts) {
  Bench bench;
  bench.ask(put("alps", "lake.jpg"));
  bench.ask(put("alps", "peak.jpg"));
  EXPECT_EQ(value_in(bench.ask(Get{"alps"})), "peak.jpg");
}

TEST(Albums, WhatNobodyPutIsMissing) {
  Bench bench;
  bench.ask(put("alps", "lake.jpg"));
  EXPECT_TRUE(is_missing(bench.ask(Get{"rome"})));
}

TEST(Albums, WhatIsDeletedIsMissing) {
  Bench bench;
  bench.ask(put("alps", "lake.jpg"));
  EXPECT_TRUE(is_written(bench.ask(Delete{"alps"})));
  EXPECT_TRUE(is_missing(bench.ask(Get{"alps"})));
}

TEST(Albums, AnEmptyValueIsFound) {
  Bench bench;
  EXPECT_TRUE(is_written(bench.ask(put("alps", ""))));
  const std::optional<Result> result = bench.ask(Get{"alps"});
  ASSERT_TRUE(result && std::holds_alternative<Found>(*result))
      << "An empty value is still a value. Only an entry with no value at all is a deletion.";
  EXPECT_EQ(value_in(result), "");
}

}  // namespace store
