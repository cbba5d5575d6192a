#include "node/runtime.hpp"

#include <gtest/gtest.h>

#include <sstream>

namespace {

using lab::Json;

enum class Color : std::uint8_t { red, green };

struct Inner {
  std::optional<int> maybe;
  friend bool operator==(const Inner&, const Inner&) = default;
  LAB_FIELDS(Inner, maybe)
};

struct ManyKinds {
  std::set<int> numbers;
  std::map<int, std::pair<std::string, bool>> by_number;
  std::variant<int, Inner> either;
  Color color = Color::red;
  friend bool operator==(const ManyKinds&, const ManyKinds&) = default;
  LAB_FIELDS(ManyKinds, numbers, by_number, either, color)
};

Json parsed(std::string_view text) { return Json::parse(text).value(); }

TEST(NodeFields, AStructSurvivesJsonUnderItsSnakeCaseName) {
  const ManyKinds value{{2, 1}, {{7, {"a", true}}}, Inner{}, Color::green};
  const std::string text = lab::to_json(value).dump();
  EXPECT_EQ(text, R"({"type":"many_kinds","numbers":[1,2],"by_number":{"7":["a",true]},)"
                  R"("either":{"type":"inner","maybe":null},"color":1})");
  EXPECT_EQ(lab::as<ManyKinds>(parsed(text)), value);
  std::ostringstream printed;
  printed << value;
  EXPECT_EQ(printed.str(), text);
}

TEST(NodeFields, FractionsAndLargeUnsignedNumbersSurvive) {
  using Numbers = std::tuple<double, double, std::uint64_t>;
  const Numbers numbers{0.1, -std::numeric_limits<double>::infinity(), UINT64_MAX};
  EXPECT_EQ(lab::as<Numbers>(parsed(lab::to_serialized_json(numbers).dump())), numbers);
}

struct Job {
  std::string type;
  LAB_FIELDS(Job, type)
};

TEST(NodeFields, AFieldNamedTypeKeepsItsValue) {
  EXPECT_EQ(lab::as<Job>(lab::to_json(Job{"resize"})).value_or(Job{}).type, "resize");
}

TEST(NodeFields, NoticesAMemberThatIsNotListed) {
  struct Derived : ManyKinds {
    std::optional<std::string> text;
  };
  const Derived value{};
  const auto inherited = value.lab_fields();
  EXPECT_TRUE(lab::omits_member(&value, inherited).value);
  EXPECT_FALSE(lab::omits_member(&value, std::tuple_cat(inherited, std::tie(value.text))).value);
}

TEST(NodeFields, AnotherShapeIsNotRead) {
  EXPECT_FALSE(lab::as<Inner>(parsed(R"({"type":"other"})")));
  EXPECT_FALSE(lab::as<Inner>(parsed(R"({"type":"inner","maybe":"1"})")));
  EXPECT_FALSE(lab::as<std::vector<int>>(parsed("{}")));
  EXPECT_FALSE(lab::as<int>(parsed("1.5")));
}

TEST(NodeJson, KeepsFractionsAndIgnoresTheOrderOfMembers) {
  EXPECT_EQ(parsed("[0.25,1e3,18446744073709551615]").dump(), "[0.25,1e3,18446744073709551615]");
  EXPECT_EQ(parsed(R"({"a":1,"b":[2]})"), parsed(R"({"b":[2],"a":1})"));
  EXPECT_NE(parsed(R"({"a":1})"), parsed(R"({"a":true})"));
}

TEST(NodeJson, WhatStaysSerializedIsNormalizedAndValidatedLikeATree) {
  for (std::size_t levels = 0; levels < 5; ++levels) {
    const auto json = Json::parse(
        R"([{"\u00e9": ["\ud83e\udd89\n:", [], {}, -1.50, null], "a": {"a": true}}])", levels);
    EXPECT_EQ(json.value().dump(), R"([{"é":["🦉\u000a:",[],{},-1.50,null],"a":{"a":true}}])");
    for (const char* wrong :
         {R"([[{"a":{"b":1},"\u0061":2}]])", "[[[1,]]]", "[[[nul]]]", "[[\"\xff\"]]"}) {
      EXPECT_FALSE(Json::parse(wrong, levels)) << wrong;
    }
  }
}

TEST(NodeJson, NullBecomesWhatIsAddedToIt) {
  Json list;
  Json object;
  list.push(0.5);
  object.add("list", list);
  EXPECT_EQ(object.dump(), R"({"list":[0.5]})");
}

TEST(NodeJson, BriefNamesTheTypeAndCutsLongLists) {
  EXPECT_EQ(parsed(R"({"type":"gossip","seen":[1,2,3,4,5]})").brief(2),
            "gossip{seen=[1 2 3 ...2 more]}");
  EXPECT_EQ(parsed(R"({"type":"read"})").brief(), "read");
}

struct Send {
  std::string to;
  std::size_t bytes = 0;
  int times = 0;
  LAB_FIELDS(Send, to, bytes, times)
};

class Sender : public lab::Node {
 public:
  using Requests = std::variant<Send>;

  void on_start() override {
    save("starts", load("starts", 0) + 1);
    nodes.clear();  // sending must not depend on a field that a protocol can change
  }
  void on_request(const lab::Caller&, const Send& request) {
    for (int i = 0; i < request.times; ++i) {
      send(request.to, lab::Error{1, std::string(request.bytes, 'x')});
    }
  }
};

class NodeRuntime : public testing::Test {
 protected:
  static lab::Protocol protocol() {
    lab::Protocol one;
    one.add<Sender>();
    return one;
  }

  std::string start() {
    return runtime_.step(R"({"event":"start","id":"n1","role":"node","nodes":["n1","n2"],)"
                         R"("roles":["node","node"],"saved":{"starts":4},"allowance":3})");
  }

  std::string error_of(const Json& body) {
    start();
    const Json line = Json::object({{"event", "request"}, {"allowance", 3}, {"body", body}});
    return parsed(runtime_.step(line.dump()))["error"].text();
  }

 private:
  lab::Runtime runtime_{protocol()};
};

TEST_F(NodeRuntime, LoadsWhatWasSavedBeforeTheStart) {
  EXPECT_EQ(start(), R"({"actions":[["save","starts",5]],"view":null})");
}

TEST_F(NodeRuntime, EveryLimitNamesTheLineThatExceededIt) {
  const std::map<std::string, Send> causes = {{"there is no node \"n3\"", {"n3", 1, 1}},
                                              {"the limit is 256 KiB", {"n2", 300'000, 1}},
                                              {"a storm", {"n2", 1, 4}}};
  for (const auto& [words, request] : causes) {
    const std::string error = error_of(lab::to_json(request));
    EXPECT_TRUE(error.contains(words) && error.contains(", at runtime_test.cpp:")) << error;
  }
  EXPECT_EQ(error_of(lab::to_json(Send{"n2", 1, 3})), "");
}

TEST_F(NodeRuntime, NamesARequestThatHasNoType) {
  EXPECT_EQ(error_of(parsed(R"({"type":"read"})")),
            "no type in Requests matches read. Is that type in the variant, and is `using "
            "Requests` public?");
}

class Loader : public lab::Node {
  LAB_VIEW(whole_, cut_, nodes_)
  std::int64_t whole_ = load<std::int64_t>("time");
  int cut_ = load("time", 0);
  std::size_t nodes_ = nodes.size();
};

TEST(NodeLoad, WorksInAnInitializerAndWarnsOfTruncation) {
  lab::Protocol protocol;
  protocol.add<Loader>();
  testing::internal::CaptureStdout();
  const std::string response = lab::Runtime(protocol).step(
      R"({"event":"start","nodes":["n1"],"saved":{"time":4294967297},"view":true})");
  const std::string printed = testing::internal::GetCapturedStdout();
  EXPECT_EQ(response, R"({"actions":[],"view":{"whole":4294967297,"cut":1,"nodes":1}})");
  EXPECT_EQ(printed.rfind("warning: load() at runtime_test.cpp:"), 0U) << printed;
}

struct Random {};
struct Place {};

class Blames : public lab::Problem {
 public:
  static_assert(std::is_empty_v<Random> && std::is_empty_v<Place>, "our names hide a reader's");

  lab::Verdict check(const std::vector<lab::Operation>& history, const lab::Views&) override {
    return violation("fresh", "stale", {history.back()});
  }
};

TEST(NodeProblem, AViolationNamesItsPromiseAndOperations) {
  lab::Protocol protocol;
  protocol.add<Blames>();
  std::vector<lab::Operation> history(2);
  history.back().client = "c2";
  const Json line =
      Json::object({{"event", "problem"}, {"call", "check"}, {"history", lab::to_json(history)}});
  EXPECT_EQ(lab::Runtime(protocol).step(line.dump()),
            R"({"result":{"promise":"fresh","what":"stale","operations":[1]}})");
}

}  // namespace
