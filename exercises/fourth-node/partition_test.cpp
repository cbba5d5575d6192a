// Places 1,000 photos on three nodes, and then on four.
#include <algorithm>

#include "gtest/gtest.h"
#include "interface.hpp"

namespace exercise {

namespace {

std::string photo(std::size_t number) { return "alps/" + std::to_string(number) + ".jpg"; }

std::vector<std::uint32_t> place_on(int nodes) {
  Place place;
  for (std::size_t i = 0; i < 1'000; ++i) place.keys.push_back(photo(i));
  for (int i = 1; i <= nodes; ++i) place.nodes.push_back("store-" + std::to_string(i));
  return call(place).indexes;
}

}  // namespace

TEST(FourthNode, EveryNodeHasPhotos) {
  const auto indexes = place_on(3);
  ASSERT_LT(std::ranges::max(indexes), 3U) << "Return an index into the list of nodes.";
  for (std::uint32_t node = 0; node < 3; ++node) {
    EXPECT_GT(std::ranges::count(indexes, node), 0) << "store-" << node + 1 << " has no photos.";
  }
}

TEST(FourthNode, APhotoStaysOrMovesToTheNewNode) {
  const auto before = place_on(3);
  const auto after = place_on(4);
  for (std::size_t i = 0; i < before.size(); ++i) {
    ASSERT_TRUE(after[i] == before[i] || after[i] == 3)
        << photo(i) << " moved from store-" << before[i] + 1 << " to store-" << after[i] + 1;
  }
}

}  // namespace exercise
