// The checkers on histories written by hand. tests/workloads runs them on real protocols.
#include "workload/workload.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <ranges>

#include "workload/keys.hpp"

namespace workload {
namespace {

struct Call {
  std::string request;  // JSON, with ' for "
  std::string reply;    // empty: none
  bool is_final = false;
};

Json json_of(std::string text) {
  std::ranges::replace(text, '\'', '"');
  return text.empty() ? Json() : Json::parse(text).value();
}

/// One call after the other, 100 ms apart. A call without a reply is excused.
History history_of(const std::vector<Call>& calls) {
  History history;
  for (const auto& [request, reply, is_final] : calls) {
    Operation operation{"c1", "n1", json_of(request), json_of(reply), history.end};
    history.end += std::chrono::milliseconds(100);
    if (!reply.empty()) operation.returned = operation.called + core::Duration(1);
    operation.is_final = is_final;
    operation.is_excused = reply.empty();
    history.operations.push_back(operation);
  }
  return history;
}

/// The broken promises, each followed by a space.
std::string broken(const std::string& name, const History& history,
                   const std::vector<Setting>& given = {}) {
  const Workload workload = all().at(name)();
  Settings settings(workload.settings);
  for (const Setting& setting : given) EXPECT_FALSE(settings.set(setting.name, setting.value));
  std::string names;
  for (const Violation& one : judge(workload, settings, history)) names += one.promise + " ";
  return names;
}

std::string broken(const std::string& name, std::initializer_list<Call> calls) {
  return broken(name, history_of(calls));
}

Call final_read(const std::string& value) {
  return {"{'type':'read'}", "{'type':'read_ok','value':" + value + "}", true};
}

constexpr const char* unavailable = "{'type':'error','code':11}";

TEST(Keys, AMissingValueIsAViolationOnlyOnceItsDeletionWasRejected) {
  History history = history_of({{"{'type':'write','key':1,'value':5}", "{'type':'write_ok'}"},
                                {"{'type':'write','key':1,'value':null}", unavailable},
                                {"{'type':'read','key':1}", "{'type':'read_ok','value':null}"}});
  history.operations[1].returned = history.end;
  const Violations found = check_keys(history);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].at, history.end);
  EXPECT_EQ(found[0].operations.back(), 1U);
}

TEST(Workloads, EachIsNamedAfterItsFolder) {
  for (const auto& [name, define] : all()) EXPECT_EQ(define().name, name);
}

TEST(Workloads, AReplyMustFitItsRequest) {
  const std::string echo = "{'type':'echo','echo':'a'}";
  EXPECT_EQ(broken("echo", {{echo, "{'type':'echo_ok','echo':'a'}"}}), "");
  EXPECT_EQ(broken("echo", {{echo, "{'type':'echo_ok','echo':'b'}"}}), "same-text ");
  EXPECT_EQ(broken("echo", {{echo, "{'type':'read_ok','echo':'a'}"}}), "well-formed ");
  EXPECT_EQ(broken("echo", {{echo, "{'type':'echo_ok'}"}}), "well-formed ");
  EXPECT_EQ(broken("echo", {{echo, unavailable}}), "available ");
  EXPECT_EQ(broken("g-set", {final_read("3")}), "well-formed ");
}

TEST(Workloads, AnErrorIsAResultOnlyWhereTheWorkloadSaysSo) {
  const char* not_found = "{'type':'error','code':20}";
  EXPECT_EQ(broken("g-counter", {{"{'type':'read'}", not_found}}), "available ");
  EXPECT_EQ(
      broken("lin-kv", history_of(std::vector(20, Call{"{'type':'read','key':0}", not_found}))),
      "");
}

TEST(Workloads, EachKindOfRequestMustSucceedOnceItHasHadEnoughChances) {
  const Call cas{"{'type':'cas','key':0,'from':1,'to':2}", unavailable};
  std::vector<Call> calls(10, cas);
  calls.push_back({"{'type':'write','key':0,'value':1}", "{'type':'write_ok'}"});
  History history = history_of(calls);
  EXPECT_EQ(broken("lin-kv", history), "served ");
  history.is_complete = false;
  EXPECT_EQ(broken("lin-kv", history), "");

  history = history_of(calls);
  history.faults = {{core::Instant(), history.end}};
  EXPECT_EQ(broken("lin-kv", history), "");
  EXPECT_EQ(broken("lin-kv", {cas, cas}), "");
  calls.push_back({cas.request, "{'type':'cas_ok'}"});
  EXPECT_EQ(broken("lin-kv", history_of(calls)), "");
}

TEST(Workloads, OneSuccessIsEnoughForAProblemUnlessASettingAsksForEachType) {
  std::vector<Call> calls(10, {"{'type':'add'}", unavailable});
  calls.push_back({"{'type':'show'}", "{'type':'shown'}"});
  Workload problem;
  problem.check = [](const Settings&, const History&) { return Violations(); };
  problem.serves_every_kind = false;
  Settings settings(problem.settings);
  EXPECT_TRUE(judge(problem, settings, history_of(calls)).empty());
  EXPECT_FALSE(settings.set("serve_each_type", "1"));
  const Violations found = judge(problem, settings, history_of(calls));
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found.front().promise, "served");
}

TEST(Workloads, ALackOfEvidenceNeverHidesAWrongReply) {
  std::vector<Call> calls(10, {"{'type':'cas','key':0,'from':1,'to':2}", unavailable});
  calls.push_back({"{'type':'read','key':0}", "{'type':'read_ok','value':7}"});
  EXPECT_EQ(broken("lin-kv", history_of(calls)), "linearizable served ");
}

TEST(Workloads, ReadsAloneAreNoEvidenceAboutRegisters) {
  std::vector<Call> calls(10, {"{'type':'txn','txn':[['w',1,1]]}", unavailable});
  calls.push_back(
      {"{'type':'txn','txn':[['r',1,null]]}", "{'type':'txn_ok','txn':[['r',1,null]]}"});
  EXPECT_EQ(broken("txn-rw-register", history_of(calls)), "available served ");
}

TEST(Workloads, AWrongTotalCitesTheAddThatExplainsIt) {
  const Workload counter = all().at("g-counter")();
  const History history = history_of({{"{'type':'add','delta':5}", "{'type':'add_ok'}"},
                                      {"{'type':'add','delta':3}", "{'type':'add_ok'}"},
                                      final_read("3")});
  const Violations found = judge(counter, Settings(counter.settings), history);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].operations, (std::vector<std::size_t>{2, 0}));
}

TEST(Workloads, OnlyALaterCommitMayReplaceAClientsLast) {
  const auto ending_at = [](const std::string& offset) {
    return history_of(
        {{"{'type':'commit_offsets','offsets':{'a':1}}", "{'type':'commit_offsets_ok'}"},
         {"{'type':'commit_offsets','offsets':{'a':5}}", "{'type':'commit_offsets_ok'}"},
         {"{'type':'list_committed_offsets','keys':['a']}",
          "{'type':'list_committed_offsets_ok','offsets':{'a':" + offset + "}}", true}});
  };
  EXPECT_EQ(broken("kafka", ending_at("5")), "");
  History history = ending_at("1");
  EXPECT_EQ(broken("kafka", history), "commits ");
  history.operations[0].client = "c2";
  EXPECT_EQ(broken("kafka", history), "commits ");
  history.operations[0].returned = history.operations[1].returned;  // now the two overlap
  EXPECT_EQ(broken("kafka", history), "");
  history = ending_at("1");
  history.faults = {
      {core::Instant(), core::Instant(core::Duration(1))}};  // it may have duplicated the first
  EXPECT_EQ(broken("kafka", history), "");
}

TEST(Workloads, OnlyAClientsLastPollOfALogMustReachItsEnd) {
  const Call send{"{'type':'send','key':'a','msg':7}", "{'type':'send_ok','offset':0}"};
  const Call empty{"{'type':'poll','offsets':{'a':0}}", "{'type':'poll_ok','msgs':{}}", true};
  const Call full{empty.request, "{'type':'poll_ok','msgs':{'a':[[0,7]]}}", true};
  EXPECT_EQ(broken("kafka", {send, empty, full}), "");
  EXPECT_EQ(broken("kafka", {send, full, empty}), "delivery ");
}

TEST(Workloads, AStoreMayReadAMissingKeyAsNull) {
  const Call reads_null{"{'type':'read','key':0}", "{'type':'read_ok','value':null}"};
  const Call written{"{'type':'write','key':0,'value':0}", "{'type':'write_ok'}"};
  EXPECT_EQ(broken("lin-kv", {reads_null, written}), "");
  EXPECT_EQ(broken("lin-kv", {written, reads_null}), "linearizable ");
}

TEST(Workloads, TheFirstValueIsZero) {
  for (const auto& [name, field] :
       {std::pair("broadcast", "message"), {"g-set", "element"}, {"lin-kv", "value"}}) {
    const Workload workload = all().at(name)();
    core::Prng prng(1);
    EXPECT_EQ(workload.generate({Settings(workload.settings), prng, "node", 1})[field], 0) << name;
  }
}

TEST(Workloads, AnAddWithAnUnknownOutcomeReachesAllNodesOrNone) {
  const Call add{"{'type':'add','element':1}", ""};
  EXPECT_EQ(broken("g-set", {add, final_read("[]"), final_read("[]")}), "");
  EXPECT_EQ(broken("g-set", {add, final_read("[1]"), final_read("[1]")}), "");
  EXPECT_EQ(broken("g-set", {add, final_read("[1]"), final_read("[]")}), "agreement ");
  EXPECT_EQ(broken("g-set", {final_read("[1]"), add}), "integrity ");
  EXPECT_EQ(broken("g-set", {{add.request, unavailable}, final_read("[1]")}),
            "available integrity ");
}

TEST(Workloads, ACounterEndsAtTheAcknowledgedSumPlusSomeUnknownAdds) {
  const auto ending_at = [](const char* value) {
    return broken("pn-counter", {{"{'type':'add','delta':5}", "{'type':'add_ok'}"},
                                 {"{'type':'add','delta':3}", ""},
                                 {"{'type':'add','delta':-1}", ""},
                                 final_read(value)});
  };
  for (const char* value : {"4", "5", "7", "8"}) EXPECT_EQ(ending_at(value), "") << value;
  EXPECT_EQ(ending_at("6"), "total ");
  EXPECT_EQ(ending_at("9"), "in-bounds ");
}

TEST(Workloads, ARemoveUndoesAnAddOnlyIfAMessageMayHaveBroughtIt) {
  const Call add{"{'type':'add','tag':'a'}", "{'type':'add_ok'}"};
  const Call remove{"{'type':'remove','tag':'a'}", "{'type':'remove_ok'}"};
  const auto shows = [](const std::string& tags) {
    return Call{"{'type':'read'}", "{'type':'read_ok','tags':" + tags + "}", true};
  };
  EXPECT_EQ(broken("tags", {add, shows("['a','a']")}), "integrity ");
  EXPECT_EQ(broken("tags", {add, shows("['a','b']")}), "integrity ");
  EXPECT_EQ(broken("tags", {add, {remove.request, ""}, shows("[]")}), "");
  EXPECT_EQ(broken("tags", {add, {remove.request, ""}, shows("['a']")}), "");

  History history = history_of({add, remove, shows("[]")});
  for (Operation& later : history.operations | std::views::drop(1))
    later.client = later.node = "n2";
  history.sent = {{"n1", "n2", {}, core::Instant(std::chrono::milliseconds(50))}};
  EXPECT_EQ(broken("tags", history), "add-wins ");
  history.sent[0].has_arrived = true;
  EXPECT_EQ(broken("tags", history), "");
}

TEST(Workloads, AStoreIsHeldToItsErrors) {
  const std::string write = "{'type':'write','key':0,'value':1}";
  const std::string cas = "{'type':'cas','key':0,'from':1,'to':2}";
  const Call written{write, "{'type':'write_ok'}"};
  const Call reads_one{"{'type':'read','key':0}", "{'type':'read_ok','value':1}"};
  const Call not_found{reads_one.request, "{'type':'error','code':20}"};
  EXPECT_EQ(broken("lin-kv", {{write, ""}, not_found, reads_one}), "");
  EXPECT_EQ(broken("lin-kv", {{write, ""}, reads_one, not_found}), "linearizable ");
  EXPECT_EQ(broken("lin-kv", {{write, unavailable}, reads_one}), "linearizable ");
  EXPECT_EQ(broken("lin-kv", {written, {cas, "{'type':'error','code':22}"}}), "linearizable ");
  const Call other_write{"{'type':'write','key':0,'value':5}", ""};
  EXPECT_EQ(broken("lin-kv", {other_write, written, {cas, "{'type':'error','code':22}"}}), "");
  EXPECT_EQ(broken("lin-kv", {written, {cas, unavailable}, reads_one}), "");
}

TEST(Workloads, AFailedCompareAndSetIsAnObservation) {
  const Call written{"{'type':'write','key':0,'value':1}", "{'type':'write_ok'}"};
  const Call unknown_write{"{'type':'write','key':0,'value':5}", ""};
  const Call mismatch{"{'type':'cas','key':0,'from':1,'to':2}", "{'type':'error','code':22}"};
  const Call not_found{mismatch.request, "{'type':'error','code':20}"};
  const auto reads = [](const std::string& value) {
    return Call{"{'type':'read','key':0}", "{'type':'read_ok','value':" + value + "}"};
  };
  EXPECT_EQ(broken("lin-kv", {written, unknown_write, mismatch, reads("5")}), "");
  EXPECT_EQ(broken("lin-kv", {written, unknown_write, mismatch, reads("1")}), "linearizable ");
  EXPECT_EQ(broken("lin-kv", {unknown_write, not_found, reads("5")}), "");
  EXPECT_EQ(broken("lin-kv", {unknown_write, reads("5"), not_found}), "linearizable ");
  EXPECT_EQ(broken("lin-kv", {{written.request, not_found.reply}}), "well-formed ");
  EXPECT_EQ(broken("lin-kv", {{reads("1").request, mismatch.reply}}), "well-formed ");
}

TEST(Workloads, MessagesAndLatencyHaveBudgetsOnlyWithoutFaults) {
  History history = history_of({{"{'type':'add','element':1}", "{'type':'add_ok'}"},
                                {"{'type':'read'}", "{'type':'read_ok','value':[]}"}});
  history.messages = 21;
  const Setting calm{"faults", "none"};
  EXPECT_EQ(broken("g-set", history, {calm, {"max_messages_per_op", "10"}}), "message-budget ");
  EXPECT_EQ(broken("g-set", history, {calm, {"max_latency_ms", "99"}}), "latency-budget ");
  EXPECT_EQ(
      broken("g-set", history, {calm, {"max_messages_per_op", "11"}, {"max_latency_ms", "100"}}),
      "");
  EXPECT_EQ(broken("g-set", history, {{"max_messages_per_op", "1"}, {"max_latency_ms", "1"}}), "");
}

TEST(Workloads, ASettingRejectsWhatItCannotMean) {
  Settings settings({{"level", "snapshot", {"snapshot", "serializable"}}});
  EXPECT_EQ(settings.set("level", "other"), "level needs one of snapshot serializable");
  EXPECT_EQ(settings.set("nodes", "-1"), "nodes needs a number from 0 to 1000000");
  EXPECT_TRUE(settings.set("nods", "3").value_or("").starts_with("there is no option nods"));
  EXPECT_EQ(settings.number("nodes"), 5U);
}

}  // namespace
}  // namespace workload
