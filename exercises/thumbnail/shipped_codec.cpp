// Lets the exercise's tests run as ordinary unit tests of the shipped codec, under the sanitizers.
#include "answer.hpp"
#include "gtest/gtest.h"

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  exercise::use_answer();
  return RUN_ALL_TESTS();
}
