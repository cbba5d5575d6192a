// The requests, faults and checks of "We rolled back, and it got worse".
#include "../incident.hpp"

#include <array>

#include "check/offence.hpp"
#include "services.hpp"
#include "workload/keys.hpp"

namespace workload::rolled_back {
namespace {

constexpr std::array photos{"owl.jpg", "wren.jpg"};
constexpr std::array languages{"en", "de", "fr", "es", "it", "nl", "pl"};
constexpr std::chrono::seconds reply_time{1};

Json read_of(const char* photo) { return Json::object({{"type", "read"}, {"photo", photo}}); }

/// The later a request comes, the more likely it is to be about release 3.
Json generate(const Draw& draw) {
  if (draw.role != "router") return {};
  const std::uint64_t kind = draw.prng.below(20);
  const bool is_late = draw.number > draw.prng.between(5, 30);
  const char* photo = photos.at(draw.prng.below(photos.size()));
  if (draw.number == 1 || kind < 3) return lab::to_json(Deploy{is_late ? 3 : 2});
  if (kind == 3) return lab::to_json(RollBack{});
  if (kind < 10) return read_of(photo);
  const char* language =
      is_late && kind < 14 ? languages.at(draw.prng.below(languages.size())) : "";
  const std::string text = "caption " + std::to_string(draw.number);  // it identifies its edit
  return Json::object({{"type", "edit"}, {"photo", photo}, {"text", text}, {"language", language}});
}

std::vector<Json> final_requests(const Draw& draw) {
  if (draw.role != "router") return {};
  return {lab::to_json(RollBack{}), read_of(photos[0]), read_of(photos[1])};
}

std::string name_of(const Operation& one) {
  return (one.request.type() == "edit" ? "an edit of " : "a read of ") +
         one.request["photo"].text();
}

bool is_rejected(const Operation& one) { return one.reply.type() == "error"; }  // by the router
bool has_succeeded(const Operation& one) { return one.reply.type() == one.request.type() + "_ok"; }

/// Release 1 has only one reason to fail. A failure after a rollback is the clearer symptom.
Verdict check_readable(const History& history) {
  Verdict first;
  bool is_rolled_back = false;
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& one = history.operations[i];
    if (one.reply.type() == "running") is_rolled_back = one.reply["newer"] == 1 && !one.is_final;
    if (one.reply.type() != "failed") continue;
    const std::string what = name_of(one) + " failed in release " + one.reply["release"].dump();
    if (is_rolled_back)
      return rejecting(blame(history, "readable", what + " after the rollback", {i}));
    if (!first) first = rejecting(blame(history, "readable", what, {i}));
  }
  return first;
}

Verdict check_answered(const History& history) {
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& one = history.operations[i];
    if (has_succeeded(one) || one.reply.type() == "running" || is_rejected(one)) continue;
    if (has_fault(history, one.called - reply_time, one.called + reply_time)) continue;
    return blame(history, "answered", name_of(one) + " did not succeed within a second", {i});
  }
  return {};
}

Verdict check_new_form(const History& history) {
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& one = history.operations[i];
    if (one.request.type() != "edit" || !has_succeeded(one) || one.reply["release"] != 3) continue;
    const auto stores_it = [&](const Sent& sent) {
      const Json& row = sent.body["row"];
      const Json& language = one.request["language"];
      return sent.body.type() == "stored" && sent.at <= end_of(one) &&
             sent.body["photo"] == one.request["photo"] && row["text"] == one.request["text"] &&
             row["language"].kind() == Json::Kind::string &&
             (language.text().empty() || row["language"] == language);
    };
    if (std::ranges::any_of(history.sent, stores_it)) continue;
    const std::string what = "release 3 acknowledged " + name_of(one);
    return rejecting(blame(history, "new-form", what + " without storing it in the new form", {i}));
  }
  return {};
}

struct CaptionModel {
  using State = std::pair<std::string, std::string>;  // the text and the language
  using Action = std::pair<bool, State>;              // true: an edit; false: what a read returned

  static State initial() { return {first_text, ""}; }
  static bool step(State& state, const Action& action) {
    const auto& [is_edit, caption] = action;
    if (!is_edit) return state == caption;
    state = {caption.first, caption.second.empty() ? state.second : caption.second};
    return true;
  }
};

/// Each edit with an unknown outcome doubles the search, so those that no read saw are left out.
bool may_have_been_read(const History& history, const Json& edit) {
  return std::ranges::any_of(history.operations, [&](const Operation& one) {
    return one.reply["text"] == edit["text"] ||
           (!edit["language"].text().empty() && one.reply["language"] == edit["language"]);
  });
}

Verdict check_order(const History& history, const char* photo, bool with_languages) {
  check::History<CaptionModel> captions;
  std::vector<std::size_t> indexes;  // of the same operations in the history
  for (std::size_t i = 0; i < history.operations.size(); ++i) {
    const Operation& one = history.operations[i];
    const bool is_edit = one.request.type() == "edit";
    if (one.request["photo"] != photo || is_rejected(one)) continue;
    if (!has_succeeded(one) && !(is_edit && may_have_been_read(history, one.request))) continue;
    const Json& caption = is_edit ? one.request : one.reply;
    const std::string language = with_languages ? caption["language"].text() : "";
    const CaptionModel::State state{caption["text"].text(), language};
    const auto returned = has_succeeded(one) ? one.returned : std::nullopt;
    captions.push_back({check::ProcessId{i}, "", one.called, returned, {is_edit, state}});
    indexes.push_back(i);
  }
  const check::Verdict verdict = check::check_object(captions, {}).verdict;
  if (verdict == check::Verdict::linearizable) return {};
  if (verdict == check::Verdict::undecided) {
    return Violation{"undecided", "too many requests overlap to decide", history.end};
  }
  std::vector<std::size_t> blamed;
  for (const std::uint64_t place : check::find_offence(captions)) blamed.push_back(indexes[place]);
  const Operation& read = history.operations[blamed.back()];
  std::string what = name_of(read) + " returned " + read.reply["text"].dump();
  if (with_languages) what += " with the language " + read.reply["language"].dump();
  what += ", which no order of the edits explains";
  return rejecting(blame(history, with_languages ? "language-kept" : "linearizable", what, blamed));
}

Verdict check_run(const History& history) {
  for (const auto part : {check_readable, check_answered, check_new_form}) {
    if (Verdict found = part(history)) return found;
  }
  for (const char* photo : photos) {
    if (Verdict found = check_order(history, photo, false)) return found;
    if (Verdict found = check_order(history, photo, true)) return found;
  }
  return {};
}

}  // namespace

// NOLINTNEXTLINE(misc-use-internal-linkage): the generated list of incidents calls it
Workload define() {
  return incident(
      {.name = {},
       .promises = {{"readable", "No request fails because of a row's form."},
                    {"answered", "A request succeeds within a second, unless a fault is near."},
                    {"new-form", "Release 3 stores every edit in the new form."},

                    linearizable,
                    {"language-kept", "A caption keeps its language until an edit sets another."}},
       .settings = {{"nodes", "5"},
                    {"faults",
                     "crash@release_2:3s,crash@release_3:3s,pause@release_2:3s,pause@release_3:3s"},
                    {"exclusive", "crash,pause"},
                    {"apart_ms", "100"},
                    {"episodes", "2"},
                    {"calm", "1"},
                    {"seconds", "3"},
                    {"settle_ms", "1000"},
                    {"requests", "60"},
                    {"latency_ms", "10"},
                    {"clients", "6"},
                    {"in_flight", "4"}},
       .roles = {"router", "release_1", "release_2", "release_3", "database"},
       .generate = generate,
       .final_requests = final_requests,
       .check = {},
       .reads_messages = true,
       .services =
           [](lab::Protocol& protocol) {
             protocol.add<Router>("router");
             protocol.add<Release1>("release_1");
             protocol.add<Database>("database");
           }},
      check_run);
}

}  // namespace workload::rolled_back
