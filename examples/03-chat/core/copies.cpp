// How a room's messages come from the broker, and go on to each client that is in it.
#include <algorithm>
#include <chrono>
#include <ranges>
#include <utility>

#include "core/overloaded.hpp"
#include "presence.hpp"
#include "sessions.hpp"

namespace chat {

void Sessions::on_letter(const Letter& letter, Ready& ready) {
  broker_seen_at_ = now_;
  std::visit(core::Overloaded{
                 [&](const Answer& answer) { on_answer(answer, ready); },
                 [&](const News& news) { on_news(news, ready); },
                 [&](const Presence& presence) { on_presence(presence, ready); },
                 [](const auto&) {},  // what servers say themselves
             },
             letter);
}

// ---- From the broker ----------------------------------------------------------------------------

/// After a gap nothing is taken: the next report asks for it.
void Sessions::on_news(const News& news, Ready& ready) {
  const auto found = copies_.find(news.room);
  if (found == copies_.end()) return;  // nobody here is in that room any more
  Copy& copy = found->second;
  if (news.log != copy.log) {
    copy.log = news.log;
    copy.history = {};
    copy.whole_at = news.last;
    copy.fetch_started_at = copy.fetched_at = now_;
    for (auto& [session, reader] : copy.readers) reader.next = 0;  // what it has, counts no more
  }
  copy.history.drop_before(news.first);
  const Number before = copy.history.last();
  for (const Message& message : news.messages) {
    if (message.number == copy.history.last() + 1) copy.history.add(message);
  }
  if (before < copy.history.last() && before < copy.whole_at) {
    copy.fetched_at = now_;
    joins_wait_until_ = new_deadline();
  }
  close_those_left_behind(copy, ready);
  serve(copy, ready);
  if (copy.history.last() < news.last) report_soon();
}

/// Each list goes to every reader, so a crowd gets them less often: a millisecond apart for each
/// reader. A list that comes too early is dropped, and the next report asks for it again.
void Sessions::on_presence(const Presence& presence, Ready& ready) {
  const auto found = copies_.find(presence.room);
  if (found == copies_.end() || found->second.presence == presence) return;
  Copy& copy = found->second;
  if (now_ < copy.next_presence_at) return;
  copy.next_presence_at = now_ + std::chrono::milliseconds(copy.readers.size());
  copy.presence = presence;
  for (auto& [session, reader] : copy.readers) reader.knows_who_is_there = false;
  serve(copy, ready);
}

/// What they get next is gone: they were too slow, or the room has begun anew. They come back and
/// are told so.
void Sessions::close_those_left_behind(const Copy& copy, Ready& ready) {
  std::vector<core::SessionId> left_behind;
  for (const auto& [session, reader] : copy.readers) {
    const bool is_late = !reader.joining && reader.next < copy.history.first();
    if (is_late) left_behind.push_back(session);
  }
  for (const core::SessionId session : left_behind) {
    ready.closes.push_back(session);
    on_closed(session);
  }
}

// ---- To the clients -----------------------------------------------------------------------------

/// Sends each reader what it lacks, old or new, but for those that are slow. Most of them lack the
/// same, and get it together. If `only` one has changed, nobody else is looked at.
void Sessions::serve(Copy& copy, Ready& ready, std::optional<core::SessionId> only) {
  const auto from = only ? copy.readers.lower_bound(*only) : copy.readers.begin();
  const auto to = only ? copy.readers.upper_bound(*only) : copy.readers.end();
  const Number end = copy.history.last() + 1;
  std::map<Number, std::vector<core::SessionId>> behind;  // by the message that they get next
  std::vector<core::SessionId> curious;                   // about who is there
  for (auto& [session, reader] : std::ranges::subrange(from, to)) {
    if (reader.joining && can_let_in(copy, *reader.joining)) let_in(copy, session, reader, ready);
    if (reader.joining || reader.is_slow) continue;
    if (reader.next < end) behind[reader.next].push_back(session);
    reader.next = std::min(end, reader.next + config_.piece_messages);
    if (reader.next < end) report_soon();  // and go on then
    if (!std::exchange(reader.knows_who_is_there, true)) curious.push_back(session);
  }
  for (const auto& [first, readers] : behind) {
    const Number piece_end = std::min(end, first + config_.piece_messages);
    for (Number number = first; number < piece_end; ++number) {
      ready.pushes.push_back({readers, copy.history.at(number)});
    }
  }
  const bool is_known = !copy.presence.people.empty();  // by this server; else they are told later
  if (is_known && !curious.empty()) ready.pushes.push_back({curious, copy.presence});
}

/// A client may have seen more at another server than this one has yet.
bool Sessions::can_let_in(const Copy& copy, const Joining& joining) {
  const bool has_more = joining.log == copy.log && joining.after > copy.history.last();
  return copy.is_whole() && !has_more;
}

void Sessions::let_in(Copy& copy, core::SessionId session, Reader& reader, Ready& ready) {
  const Joining joining = *std::exchange(reader.joining, std::nullopt);
  const Number last = copy.history.last();
  const bool is_same_log = !joining.log || joining.log == copy.log;
  const bool goes_on = joining.after && *joining.after <= last && is_same_log;
  const Number few = std::min<Number>(last, config_.shown_messages);
  reader.next = std::max(goes_on ? *joining.after + 1 : last + 1 - few, copy.history.first());
  answer({session, joining.request}, Joined{copy.room, copy.log, reader.next, last}, ready);
}

/// Either this server is late, or the room has no such message: its disk came back from a backup.
/// Only the broker knows which.
void Sessions::check_those_ahead(Copy& copy, Ready& ready) {
  for (auto& [session, reader] : copy.readers) {
    if (!copy.is_whole() || questions_.size() >= config_.max_waiting) return;
    if (!reader.joining || std::exchange(reader.joining->is_checked, true)) continue;
    ask({session, reader.joining->request}, {}, Join{copy.room, reader.name, {}, {}}, ready);
  }
}

/// A client that is ahead of the broker, too, starts anew.
void Sessions::on_checked(const Caller& caller, const Joined& at_broker, Ready& ready) {
  if (!sessions_.at(caller.session).rooms.contains(at_broker.room)) return;
  Copy& copy = copies_.at(at_broker.room);
  std::optional<Joining>& joining = copy.readers.at(caller.session).joining;
  if (!joining || joining->request != caller.request || joining->after <= at_broker.last) return;
  joining->after.reset();
  serve(copy, ready, caller.session);
}

// ---- Reports ------------------------------------------------------------------------------------

void Sessions::report(Ready& ready) {
  reported_at_ = now_;
  report_at_ = now_ + std::chrono::milliseconds(config_.report_ms);
  forget_empty_rooms();
  Report report{incarnation_, ++reports_, {}};
  for (const auto& [room, copy] : copies_) {
    std::set<std::string> people;
    for (const auto& [session, reader] : copy.readers) people.insert(reader.name);
    report.rooms.push_back({room,
                            copy.log,
                            copy.history.last(),
                            {people.begin(), people.end()},
                            fingerprint_of(copy.presence)});
    if (!copy.history.empty()) report.rooms.back().last_id = copy.history.messages().back().id;
  }
  tell_broker(std::move(report), ready);
}

/// Not at once, because a client that lost its connection comes back. If the history arrives so
/// slowly that a join times out, the client first waits that long at each other server. The copy
/// must outlast those attempts, or every attempt would fetch the history from the start.
void Sessions::forget_empty_rooms() {
  for (auto& [room, copy] : copies_) {
    if (!copy.readers.empty()) copy.used_at = now_;
  }
  std::erase_if(copies_, [&](const auto& entry) {
    const Copy& copy = entry.second;
    const auto attempts = (copy.fetched_at - copy.fetch_started_at) * std::ssize(config_.members);
    return now_ >= copy.used_at + std::chrono::milliseconds(config_.silence_ms) + attempts;
  });
}

/// Not at once, so that a hundred reasons make one report.
void Sessions::report_soon() {
  const auto soon = std::chrono::milliseconds(config_.report_ms) / 10;
  report_at_ = std::min(report_at_, reported_at_ + soon);
}

}  // namespace chat
