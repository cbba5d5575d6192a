// Encodes and decodes single payloads.
#include <string>

#include "gtest/gtest.h"
#include "interface.hpp"
#include "narrator.hpp"

namespace exercise {

namespace {

std::string text_of(const std::optional<Job>& job) {
  if (!job) return "no Thumbnail (the payload is rejected)";
  return "a Thumbnail with photo " + in_quotes(job->photo) + ", width " +
         std::to_string(job->width) + " and " +
         (job->height ? "height " + std::to_string(*job->height) : "no height");
}

void expect_decoded(std::string_view payload, const std::optional<Job>& expected,
                    std::string_view advice = "") {
  if (has_failed()) return;
  tell("decode() gets the bytes '" + std::string(payload) + "'");
  const auto decoded = call(Decode{core::Bytes(std::string(payload))}).job;
  expect_text(text_of(decoded), text_of(expected), advice);
}

void expect_round_trip(const Job& job) {
  tell("encode() gets " + text_of(job));
  expect_decoded(call(Encode{job}).view(), job, "Decoding must give back what was encoded.");
}

std::string with_height(const std::string& height) {
  return R"({"photo":"wren.jpg","width":320,"height":)" + height + "}";
}

}  // namespace

TEST(Thumbnail, AHeightSurvivesARoundTrip) { expect_round_trip({"wren.jpg", 320, 240}); }

TEST(Thumbnail, TheHeightIsOptional) { expect_round_trip({"wren.jpg", 320, {}}); }

TEST(Thumbnail, AHeightHasTheSameRangeAsAWidth) {
  expect_round_trip({"owl.jpg", 10'000, 1});
  expect_round_trip({"lake_2-b.png", 1, 10'000});
  expect_round_trip({"square.jpg", 320, 320});
}

TEST(Thumbnail, EncodeWritesAHeightOnlyIfThereIsOne) {
  for (const Job& job : {Job{"wren.jpg", 320, 240}, Job{"wren.jpg", 320, {}}}) {
    tell("encode() gets " + text_of(job));
    const std::string payload(call(Encode{job}).view());
    expect(payload.contains(R"("height")") == job.height.has_value(),
           job.height ? R"(a payload with the field "height")" : R"(no field "height")", payload,
           "Other programs read this payload too, so its fields must be the agreed ones.");
  }
}

TEST(Thumbnail, AnotherProducersHeightIsDecoded) {
  expect_decoded(R"({"height": 240, "photo": "wren.jpg", "width": 320})",
                 Job{"wren.jpg", 320, 240});
}

TEST(Thumbnail, AnOldPayloadIsDecoded) {
  expect_decoded(R"({"photo":"wren.jpg","width":320})", Job{"wren.jpg", 320, {}},
                 "Tasks from before your change are still in the queue.");
}

TEST(Thumbnail, AnUnknownFieldIsIgnored) {
  constexpr std::string_view advice = "A newer producer may send fields that you don't know.";
  expect_decoded(R"({"photo":"wren.jpg","width":320,"height":240,"quality":80})",
                 Job{"wren.jpg", 320, 240}, advice);
  expect_decoded(R"({"photo":"height","crop":{"height":90},"width":320})", Job{"height", 320, {}},
                 advice);
}

TEST(Thumbnail, AnInvalidHeightIsRejected) {
  for (const char* height : {R"("tall")", "-120", "null", "0", "10001", "4294967536", "240.5",
                             R"("240")", R"("")", "true", "false", "[240]", "{}"}) {
    expect_decoded(with_height(height), std::nullopt,
                   "Like a width, a height is a whole number from 1 to 10000. An invalid height is "
                   "not a missing height.");
  }
}

TEST(Thumbnail, AValidHeightDoesNotExcuseOtherFields) {
  for (const char* text : {R"({"photo":"wren.jpg","height":240})", R"({"width":320,"height":240})",
                           R"({"photo":"../wren.jpg","width":320,"height":240})",
                           R"({"photo":"wren.jpg","width":0,"height":240})",
                           R"({"photo":"wren.jpg","width":10001,"height":240})",
                           R"({"photo":"wren.jpg","width":true,"height":240})"}) {
    expect_decoded(text, std::nullopt, "The photo and the width must still be valid.");
  }
}

TEST(Thumbnail, AMalformedPayloadIsRejected) {
  for (const char* text :
       {"", "{", "17", "null", "[]", R"({"photo":"wren.jpg"})", R"({"width":320})",
        R"({"photo":"../wren.jpg","width":320})", R"({"photo":"wren.jpg","width":"wide"})",
        R"({"photo":"wren.jpg","width":1000000})"}) {
    expect_decoded(text, std::nullopt);
  }
}

}  // namespace exercise
