// Encodes and decodes single payloads.
#include <string>

#include "gtest/gtest.h"
#include "interface.hpp"

namespace exercise {

namespace {

using Height = std::optional<std::uint32_t>;

std::optional<Job> round_trip(const Height& height) {
  return call(Decode{call(Encode{{"wren.jpg", 320, height}})}).job;
}

std::optional<Job> decode_text(const std::string& text) {
  return call(Decode{core::Bytes(text)}).job;
}

}  // namespace

TEST(Thumbnail, AHeightSurvivesARoundTrip) {
  const auto read = round_trip(240);
  ASSERT_TRUE(read);
  EXPECT_EQ(read->photo, "wren.jpg");
  EXPECT_EQ(read->width, 320U);
  EXPECT_EQ(read->height, 240U);
}

TEST(Thumbnail, TheHeightIsOptional) {
  const auto read = round_trip({});
  ASSERT_TRUE(read);
  EXPECT_EQ(read->height, Height());
}

TEST(Thumbnail, AnotherProducersHeightIsDecoded) {
  const auto read = decode_text(R"({"height": 240, "photo": "wren.jpg", "width": 320})");
  ASSERT_TRUE(read);
  EXPECT_EQ(read->height, 240U);
}

TEST(Thumbnail, AnOldPayloadIsDecoded) {
  const auto read = decode_text(R"({"photo":"wren.jpg","width":320})");
  ASSERT_TRUE(read);
  EXPECT_EQ(read->photo, "wren.jpg");
  EXPECT_EQ(read->width, 320U);
  EXPECT_EQ(read->height, Height());
}

TEST(Thumbnail, AMalformedPayloadIsRejected) {
  for (const char* text :
       {"", "{", "17", R"({"photo":"wren.jpg"})", R"({"width":320})",
        R"({"photo":"../wren.jpg","width":320})", R"({"photo":"wren.jpg","width":"wide"})",
        R"({"photo":"wren.jpg","width":1000000})"}) {
    EXPECT_FALSE(decode_text(text)) << text;
  }
}

}  // namespace exercise
