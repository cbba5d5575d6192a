#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <vector>

#include "api/answer.hpp"
#include "api/client.hpp"
#include "api/request.hpp"

namespace api {
namespace {

enum class Size { small, large };

constexpr auto describe(wire::Type<Size>) {
  return wire::enumeration(wire::value<1>("small", Size::small),
                           wire::value<2>("large", Size::large));
}

struct Picture {
  static constexpr std::string_view form = R"({"width": integer})";
  std::uint32_t width = 0;
};

constexpr auto describe(wire::Type<Picture>) {
  return wire::record<1>("picture", wire::field<1>("width", &Picture::width));
}

net::HttpRequest with_body(const std::string& text) {
  return request_of("POST", "/", core::Bytes(text));
}

net::HttpRequest with_query(const std::string& query) {
  net::HttpRequest request;
  request.query = query;
  return request;
}

net::HttpRequest with_headers(const std::vector<net::HttpHeader>& headers) {
  net::HttpRequest request;
  request.headers = headers;
  return request;
}

// ---- Requests -----------------------------------------------------------------------------------

TEST(ApiRequest, AKeyIsTextOfABoundedLengthThatAPathCanCarry) {
  EXPECT_EQ(key_in("a/b \xc3\xa4", 6), "a/b \xc3\xa4");
  EXPECT_EQ(key_in("...", 512), "...");
  for (const std::string wrong : {"a/b \xc3\xa4z", "\xff", ".", ".."}) {
    EXPECT_FALSE(key_in(wrong, 6).has_value()) << wrong;
  }
  EXPECT_EQ(key_in("seven..", 6).error(), "A key is 1 to 6 bytes of UTF-8.");
}

TEST(ApiRequest, ANodesIdIsANumberFromOneOn) {
  EXPECT_EQ(node_in("4294967295"), core::NodeId{4294967295});
  for (const char* wrong : {"", "0", "-1", "x", "01", "4294967296"}) {
    EXPECT_FALSE(node_in(wrong).has_value()) << wrong;
  }
}

TEST(ApiRequest, AChoiceIsOneOfItsNames) {
  const auto choice = [](const std::string& query) {
    return choice_in(with_query(query), "size", Size::large);
  };
  EXPECT_EQ(choice("size=small"), Size::small);
  EXPECT_EQ(choice(""), Size::large);
  for (const char* wrong : {"size", "size=", "size=Small", "size=huge"}) {
    EXPECT_EQ(choice(wrong).error(), "size must be small or large") << wrong;
  }
  for (const char* wrong : {"x=1", "size=small&size=small", "size=small&x=1"}) {
    EXPECT_FALSE(choice(wrong).has_value()) << wrong;
  }
}

TEST(ApiRequest, APathThatTakesNoParametersSaysSo) {
  EXPECT_TRUE(no_query_in(with_query("")).has_value());
  EXPECT_EQ(no_query_in(with_query("size=small")).error(), "this path accepts no query parameters");
}

TEST(ApiRequest, AHeaderComesOnceAndInEitherCase) {
  EXPECT_EQ(header_in(with_headers({{"if-match", "1"}, {"Host", "a"}}), "If-Match"), "1");
  EXPECT_EQ(header_in(with_headers({{"Host", "a"}}), "If-Match"), std::nullopt);
  EXPECT_FALSE(header_in(with_headers({{"A", "1"}, {"a", "1"}}), "A").has_value());
}

TEST(ApiRequest, ANumberInAHeaderCountsFromOneOn) {
  const auto number = [](const std::string& value) {
    return number_header_in(with_headers({{"Session", value}}), "Session");
  };
  EXPECT_EQ(number("17"), 17U);
  EXPECT_EQ(number_header_in(with_headers({}), "Session"), std::nullopt);
  for (const char* wrong : {"", "0", "-1", "1.0", "x", "18446744073709551616"}) {
    EXPECT_EQ(number(wrong).error(), "The header Session must be a positive integer.") << wrong;
  }
}

TEST(ApiRequest, ABodyIsReadAsItIsDescribedAndItsFormTold) {
  EXPECT_EQ(body_in<Picture>(with_body(R"({"width": 5.0})"))->width, 5U);
  for (const char* wrong : {"", "{", "[]", "{}", R"({"width":"5"})", R"({"width":5,"height":4})"}) {
    const auto read = body_in<Picture>(with_body(wrong));
    ASSERT_FALSE(read.has_value()) << wrong;
    EXPECT_TRUE(read.error().ends_with(R"(; the body must be {"width": integer})")) << read.error();
  }
}

TEST(ApiRequest, NoBodyIsNothingOrAnEmptyObject) {
  EXPECT_TRUE(no_body_in(with_body("")).has_value());
  EXPECT_TRUE(no_body_in(with_body(" {} ")).has_value());
  for (const char* wrong : {"[]", "null", R"({"a":1})"}) {
    EXPECT_FALSE(no_body_in(with_body(wrong)).has_value()) << wrong;
  }
}

// ---- Answers, and how a client reads them -------------------------------------------------------

TEST(ApiAnswer, SaysWhetherAnythingWasDoneAndWhenToComeAgain) {
  const auto outcome = [](const net::HttpResponse& response) {
    return member_in<std::string>(response, "outcome");
  };
  const net::HttpResponse busy = not_done(429, "too_busy", "Too many requests wait.");
  EXPECT_EQ(outcome(busy), "not_done");
  EXPECT_EQ(member_in<std::string>(busy, "reason"), "too_busy");
  EXPECT_EQ(busy.header("Retry-After"), "1");
  EXPECT_EQ(not_done(503, "no_leader", "").header("Retry-After"), "1");
  EXPECT_EQ(not_done(400, reason::bad_request, "").header("Retry-After"), "");
  EXPECT_EQ(unknown().status, 504U);
  EXPECT_EQ(outcome(unknown()), "unknown");
  EXPECT_EQ(unknown().header("Retry-After"), "");  // nobody should simply ask again
  EXPECT_EQ(no_content().status, 204U);
}

TEST(ApiClient, FindsAMemberOfItsTypeOnly) {
  const net::HttpResponse response = net::json_response(200, R"({"a":17,"b":"17"})");
  EXPECT_EQ(member_in<std::int64_t>(response, "a"), 17);
  EXPECT_EQ(member_in<std::int64_t>(response, "b"), std::nullopt);
  EXPECT_EQ(member_in<std::int64_t>(response, "c"), std::nullopt);
  EXPECT_EQ(member_in<std::int64_t>(net::json_response(200, "hello"), "a"), std::nullopt);
}

TEST(ApiClient, AnyTextFitsIntoOnePartOfAPath) {
  EXPECT_EQ(path_part("a-Z_09"), "a-Z_09");
  EXPECT_EQ(path_part("../ %?#\xc3\xa4"), "%2E%2E%2F%20%25%3F%23%C3%A4");
}

TEST(ApiClient, AnErrorOfTheHostIsUnknownFrom500OnAndBelowItMayPassOrNever) {
  for (const unsigned status : {500U, 503U}) {
    EXPECT_EQ(host_error(status), core::CallError::unknown);
  }
  for (const unsigned status : {403U, 408U, 421U, 429U}) {
    EXPECT_EQ(host_error(status), core::CallError::refused);
  }
  for (const unsigned status : {400U, 404U, 405U, 413U, 431U}) {
    EXPECT_EQ(host_error(status), std::nullopt);
  }
}

}  // namespace
}  // namespace api
