// The six pages while no node or link fails.
#include <string>

#include "club.hpp"
#include "gtest/gtest.h"
#include "interface.hpp"

namespace club {

namespace {

/// What goes wrong; "" when nothing does.
std::string problem_of(Page page) {
  Case one(1, nullptr);
  live(one, page, exercise::call(Choose{page}).how, Day::quiet);
  return one.found().empty() ? "" : one.found()[0].what;
}

}  // namespace

TEST(WithoutFaults, ANumberOfLikesIsShownAtOnce) { EXPECT_EQ(problem_of(Page::likes), ""); }
TEST(WithoutFaults, TheTreasurerGetsTheWholeList) { EXPECT_EQ(problem_of(Page::fees), ""); }
TEST(WithoutFaults, AnnSeesTheNewName) { EXPECT_EQ(problem_of(Page::own_album), ""); }
TEST(WithoutFaults, APhotoCanBeSaved) { EXPECT_EQ(problem_of(Page::saved), ""); }
TEST(WithoutFaults, NobodySeesTheDeletedPhoto) { EXPECT_EQ(problem_of(Page::gone), ""); }
TEST(WithoutFaults, TheLastSeatIsGivenToOnePerson) { EXPECT_EQ(problem_of(Page::last_seat), ""); }

}  // namespace club
