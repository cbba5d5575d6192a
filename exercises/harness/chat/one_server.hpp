// The fixture of the chat's exercises: one server, whose writes are durable at once unless a test
// pauses its disk. Requests, replies and deliveries become the test's story.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "narrator.hpp"
#include "sim/report.hpp"
#include "sim/scripted_host.hpp"
#include "system.hpp"

namespace chat {

using exercise::many;

inline constexpr core::SessionId ann{1};
inline constexpr core::SessionId bob{2};
inline constexpr core::SessionId pat{3};
inline constexpr core::SessionId bobs_phone{4};  // a second connection with the name Bob
inline constexpr std::uint64_t first_guest = 5;  // all further connections are named Guest

inline constexpr const char* darkroom = "darkroom";

using Numbers = std::vector<Number>;

inline Numbers from_to(Number first, Number last) {
  Numbers numbers;
  for (Number number = first; number <= last; ++number) numbers.push_back(number);
  return numbers;
}

class OneServer : public exercise::Narrator {
 public:
  /// A new client gets `shown_messages` of the history.
  explicit OneServer(std::uint32_t shown_messages = 3) {
    config_.self = {2};
    config_.members = {{{1}, "broker"}, {{2}, "server"}};
    config_.shown_messages = shown_messages;
    exercise::report().names["n2"] = "Server";
    step(host_.start(config_, 0));
  }

  void join(core::SessionId who, std::optional<Number> after = {}) {
    const std::string shown = std::to_string(config_.shown_messages);
    request(who,
            after ? "joins again, after message " + std::to_string(*after)
                  : "joins for the first time (shown_messages is " + shown + ")",
            Join{darkroom, name_of(who), {}, after});
  }
  void join_room(core::SessionId who, const std::string& room, std::optional<Number> after = {}) {
    request(who, "joins " + room + (after ? ", after message " + std::to_string(*after) : ""),
            Join{room, name_of(who), {}, after});
  }
  /// 260 guests join darkroom. Returns their connections.
  std::vector<core::SessionId> fill_room() {
    std::vector<core::SessionId> guests;
    while (guests.size() < 260) guests.push_back({first_guest + guests.size()});
    summarize("260 guests join", [&] {
      // While their buffers are full, they are not sent a new user list for every join.
      for (const core::SessionId guest : guests) {
        set_buffer_full(guest, true);
        join(guest);
      }
      for (const core::SessionId guest : guests) set_buffer_full(guest, false);
    });
    return guests;
  }

  /// Without an `id`, the text doubles as the ID.
  void say(core::SessionId who, const std::string& text, const std::string& id = "") {
    post(who, darkroom, text, id.empty() ? text : id, id.empty() ? "" : " with the ID " + id);
  }
  void say_in(core::SessionId who, const std::string& room, const std::string& text) {
    post(who, room, text, text, " in " + room);
  }
  /// Says "photo 1", "photo 2" and so on in darkroom. One sync makes them all durable.
  void say_photos(core::SessionId who, unsigned count) {
    summarize(label_of(who) + " posts " + std::to_string(count) + " messages", [&] {
      pause_disk();
      for (unsigned at = 1; at <= count; ++at) say(who, "photo " + std::to_string(at));
      resume_disk();
    });
  }

  void leave(core::SessionId who, const std::string& room) {
    request(who, "leaves " + room, Leave{room});
  }
  void close(core::SessionId who) {
    exercise::tell_at(label_of(who), label_of(who) + "'s connection closes");
    step(core::Closed{who});
  }
  void set_buffer_full(core::SessionId who, bool full) {
    exercise::tell_at(label_of(who), label_of(who) + (full ? "'s send buffer is full"
                                                           : "'s send buffer has drained"));
    step(core::Backlog{who, 0, full});
  }

  void pause_disk() {
    exercise::tell_at("n2", "the disk stops finishing writes");
    is_disk_paused_ = true;
  }
  void finish_oldest_write() {
    exercise::tell_at("n2", "only the oldest write becomes durable");
    if (!host_.unsynced.empty()) step(host_.sync_one());
  }
  void resume_disk() {
    exercise::tell_at("n2", "all writes become durable");
    is_disk_paused_ = false;
    for (const core::Persisted& persisted : host_.sync_all()) step(persisted);
  }
  /// Everybody has a new connection afterward, which has been sent nothing.
  void restart() {
    exercise::tell_at("n2", "the server crashes and restarts, which ends all connections");
    sent_.clear();
    deliveries_.clear();
    people_.clear();
    step(host_.start(config_, 0));
  }

  /// About all the messages that this connection has been sent.
  void expect_sent(core::SessionId who, const Numbers& expected, std::string_view advice = "") {
    // An answer may use its timer to send a long backlog in parts.
    for (unsigned left = many; left > 0 && sent_[who].size() < expected.size(); --left) {
      if (!host_.next_timeout()) break;
      now_.mono = std::max(now_.mono, *host_.next_timeout());
      step(core::Timeout{});
    }
    const auto text_of = [&](const Numbers& numbers) {
      return (numbers.empty() ? "no messages" : "the messages " + exercise::abridged(numbers)) +
             " sent to " + label_of(who);
    };
    const auto wrong = std::ranges::mismatch(sent_[who], expected).in1;
    const sim::OutputId rejected = wrong == sent_[who].end()
                                       ? sim::OutputId{}
                                       : *(deliveries_[who].begin() + (wrong - sent_[who].begin()));
    expect(sent_[who] == expected, text_of(expected), text_of(sent_[who]), advice, rejected);
  }

  /// About the latest user list of `room` that this connection has been sent.
  void expect_people(core::SessionId who, const std::string& room,
                     const std::vector<std::string>& expected, std::string_view advice = "") {
    const std::string list = " as " + label_of(who) + "'s user list of " + room;
    const auto fresh = fresh_lists_.find({who, room});
    if (fresh != fresh_lists_.end() && people_[who][room] != expected) {
      const std::string label = "the user list " + exercise::listed(people_[who][room]);
      exercise::mark(
          {{}, "", sim::Moment::Kind::message, {arrow_to(label_of(who), label, {fresh->second})}});
    }
    expect(people_[who][room] == expected, exercise::listed(expected) + list,
           exercise::listed(people_[who][room]) + list, advice);
  }

  /// About the reply to the last request.
  void expect_reply(std::string_view expected, std::string_view advice = "") {
    expect(replied_ == expected, expected, replied_, advice, reply_);
  }
  void expect_said(Number number, std::string_view advice = "") {
    expect_reply(text_of(Said{"", "", number}), advice);
  }
  void expect_first(Number first, std::string_view advice = "") {
    expect_reply(text_of(Joined{"", 0, first, 0}), advice);
  }
  void expect_last(Number last) {
    expect(joined_last_ == last, "joined, and the last message is " + std::to_string(last),
           "joined, and the last message is " + std::to_string(joined_last_),
           "In Joined, last is the number of that room's latest message.", reply_);
  }

  void expect_page(core::SessionId who, const std::string& room, const Numbers& expected,
                   std::string_view advice) {
    request(who, "reads the latest messages of " + room, Read{room, {}});
    expect_reply("a page with the messages " + exercise::abridged(expected), advice);
  }

 private:
  static std::string name_of(core::SessionId who) {
    constexpr std::array names = {"Ann", "Bob", "Pat", "Bob"};
    return who.value < first_guest ? names.at(who.value - 1) : "Guest";
  }
  static std::string label_of(core::SessionId who) {
    if (who.value >= first_guest) return "guest " + std::to_string(who.value - first_guest + 1);
    return who == bobs_phone ? "Bob's phone" : name_of(who);
  }

  static std::string text_of(const Result& result) {
    if (const auto* joined = std::get_if<Joined>(&result)) {
      return "joined, starting at message " + std::to_string(joined->first);
    }
    if (const auto* said = std::get_if<Said>(&result)) {
      return "accepted as message " + std::to_string(said->number);
    }
    if (const auto* page = std::get_if<Page>(&result)) {
      Numbers numbers;
      for (const Message& message : page->messages) numbers.push_back(message.number);
      return "a page with the messages " + exercise::abridged(numbers);
    }
    return std::holds_alternative<Left>(result) ? "Left" : "Refused";
  }

  void post(core::SessionId who, const std::string& room, const std::string& text,
            const std::string& id, const std::string& detail) {
    const bool is_new = posted_.insert_or_assign({room, id}, words_of(name_of(who), text)).second;
    request(
        who,
        "says " + exercise::in_quotes(text) + detail + (is_new ? "" : " again, with the same ID"),
        Say{room, id, 0, text});
  }

  void request(core::SessionId who, const std::string& action, const Command& command) {
    exercise::tell_arrow(label_of(who), "n2", action, label_of(who) + " " + action);
    replied_ = "no reply";
    reply_ = {};
    step(core::Request<Protocol>{who, {++last_request_}, command});
  }

  void step(const Input& input) {
    if (exercise::has_failed()) return;
    const Ready ready = host_.step(now_, input);
    if (!std::holds_alternative<core::Persisted>(input)) fresh_lists_.clear();
    outputs().each(sim::OutputKind::write, ready.writes, [&](const core::Write<Protocol>& write) {
      const auto* message =
          write.records.empty() ? nullptr : std::get_if<Message>(&write.records.back());
      if (message == nullptr) return;
      const std::string label = "saves message " + std::to_string(message->number);
      exercise::tell(
          {{}, "", sim::Moment::Kind::note, {arrow_to("n2", label, {outputs().origin()})}});
    });
    outputs().each(sim::OutputKind::reply, ready.replies, [&](const core::Reply<Protocol>& reply) {
      exercise::tell_reply("n2", label_of(reply.session), text_of(reply.result),
                           outputs().origin());
      if (const auto* joined = std::get_if<Joined>(&reply.result)) joined_last_ = joined->last;
      if (reply.request.value != last_request_) return;
      replied_ = text_of(reply.result);
      reply_ = outputs().current();
    });
    deliver(ready);
    if (is_disk_paused_) return;
    for (const core::Persisted& persisted : host_.sync_all()) step(persisted);
  }

  static sim::Arrow arrow_to(const std::string& to, const std::string& label,
                             const std::vector<sim::Origin>& origins) {
    return {.from = "n2", .to = to, .label = label, .origins = origins};
  }

  void deliver(const Ready& ready) {
    std::map<core::SessionId, Numbers> numbers;
    std::map<core::SessionId, std::vector<sim::Origin>> origins;
    std::vector<std::pair<const Message*, sim::OutputId>> messages;
    outputs().each(sim::OutputKind::push, ready.pushes, [&](const auto& push, core::SessionId to) {
      if (const auto* message = std::get_if<Message>(&push.event)) {
        if (to == push.sessions.front()) messages.emplace_back(message, outputs().current());
        numbers[to].push_back(message->number);
        origins[to].push_back(outputs().origin());
        deliveries_[to].push_back(outputs().current());
      } else if (const auto* presence = std::get_if<Presence>(&push.event)) {
        people_[to][presence->room] = presence->people;
        fresh_lists_[{to, presence->room}] = outputs().origin();
      }
    });
    for (const auto& [to, sent] : numbers) {
      const std::string label = sent.size() == 1 ? "message " + std::to_string(sent.front())
                                                 : "messages " + exercise::abridged(sent);
      const std::string event = "  -> " + label + " to " + label_of(to);
      exercise::tell(
          {{}, event, sim::Moment::Kind::message, {arrow_to(label_of(to), label, origins[to])}});
      sent_[to].insert(sent_[to].end(), sent.begin(), sent.end());
    }
    for (const auto& [message, output] : messages) check_unchanged(*message, output);
  }

  static std::string words_of(const std::string& sender, const std::string& text) {
    return exercise::in_quotes(text) + " from " + sender;
  }

  void check_unchanged(const Message& message, sim::OutputId output) {
    const auto posted = posted_.find({message.room, message.id});
    const std::string words = words_of(message.from, message.text);
    if (posted != posted_.end() && posted->second == words) return;
    expect(
        false,
        posted == posted_.end() ? "a message that was posted in " + message.room : posted->second,
        words, "A message keeps its room, its ID, its sender and its text.", output);
  }

  Config config_;
  sim::ScriptedHost<AnyChat> host_;
  core::Now now_;
  bool is_disk_paused_ = false;
  std::uint64_t last_request_ = 0;
  std::string replied_;
  sim::OutputId reply_;
  Number joined_last_ = 0;
  std::map<std::pair<std::string, std::string>, std::string> posted_;  // by room and ID
  std::map<core::SessionId, Numbers> sent_;
  std::map<core::SessionId, std::vector<sim::OutputId>> deliveries_;  // of each number in sent_
  /// Those since the last event. An older list was not wrong when it was sent.
  std::map<std::pair<core::SessionId, std::string>, sim::Origin> fresh_lists_;
  std::map<core::SessionId, std::map<std::string, std::vector<std::string>>> people_;  // by room
};

}  // namespace chat
