// Digests of the whole state of a broker, a server and a client.
#include "core/digest.hpp"
#include "client.hpp"
#include "messages_wire.hpp"
#include "presence.hpp"
#include "rooms.hpp"
#include "sessions.hpp"
#include "wire/wire.hpp"

namespace chat {

namespace {

void add(core::Digest& digest, const History& history) {
  digest.add(history.last());
  for (const Message& message : history.messages()) digest.add(message.id).add(message.text);
}

}  // namespace

void Rooms::add_to(core::Digest& digest) const {
  digest.add(started_at_).add(std::uint64_t{log_}).add(std::uint64_t{has_space_});
  digest.add(prng_.state());
  for (const auto& [name, log] : room_logs_) digest.add(name).add(std::uint64_t{log});
  for (const Reset& reset : resets_) digest.add(reset.write).add(wire::encode(reset.opened));
  for (const auto& [id, disk] : server_disks_) digest.add(id).add(disk);
  for (const auto& [id, batch] : batches_) {
    digest.add(id).add(batch.room).add(batch.last).add(batch.bytes).add(batch.sent_at);
    digest.add(batch.fastest_ms);
  }
  for (const auto& [name, room] : rooms_) {
    add(digest.add(name), room.history);
    digest.add(room.last_given);
    for (const auto& [id, number] : room.numbers) digest.add(id).add(number);
  }
  for (const auto& [id, server] : servers_) {
    digest.add(id).add(server.report.first).add(server.report.second).add(server.heard_at);
    for (const auto& [name, followed] : server.rooms) {
      digest.add(name).add(followed.sent);
      for (const std::string& person : followed.people) digest.add(person);
    }
  }
  digest.add(journal_.last_write()).add(journal_.last_persisted()).add(journal_.last_bulk_write());
  for (const auto& held : journal_.held()) {
    digest.add(wire::encode(held.word.message)).add(held.word.server).add(held.word.question);
  }
  digest.add(kept_bytes_).add(std::uint64_t{snapshot_.has_value()});
  log_growth_.add_to(digest);
  if (snapshot_) digest.add(snapshot_->covers).add(snapshot_->room).add(snapshot_->number);
}

void Sessions::add_to(core::Digest& digest) const {
  digest.add(incarnation_).add(last_question_).add(reports_).add(reported_at_).add(report_at_);
  digest.add(broker_seen_at_.value_or(core::Instant())).add(joins_wait_until_);
  for (const auto& [id, session] : sessions_) {
    digest.add(id).add(std::uint64_t{session.is_slow}).add(session.second);
    digest.add(std::uint64_t{session.says}).add(std::uint64_t{session.rooms.size()});
  }
  for (const auto& [name, copy] : copies_) {
    add(digest.add(name).add(std::uint64_t{copy.log}).add(copy.whole_at), copy.history);
    digest.add(copy.used_at).add(copy.next_presence_at);
    digest.add(copy.fetch_started_at).add(copy.fetched_at);
    digest.add(fingerprint_of(copy.presence));
    for (const auto& [session, reader] : copy.readers) {
      digest.add(session).add(reader.name).add(reader.next).add(std::uint64_t{reader.is_slow});
      digest.add(std::uint64_t{reader.knows_who_is_there});
      if (!reader.joining) continue;
      digest.add(reader.joining->request).add(reader.joining->after.value_or(0));
      digest.add(std::uint64_t{reader.joining->is_checked}).add(reader.joining->deadline);
    }
  }
  for (const auto& [number, question] : questions_) {
    digest.add(number).add(question.caller.session).add(question.caller.request);
    digest.add(wire::encode(question.forward)).add(question.asked_at).add(question.deadline);
  }
}

std::uint64_t Client::digest() const {
  core::Digest digest;
  digest.add(prng_.state()).add(std::uint64_t{is_first_sent_});
  attempts_.add_to(digest);
  for (const auto& [room, visit] : visits_) {
    digest.add(room).add(std::uint64_t{visit.wanted}).add(std::uint64_t{visit.is_there});
    digest.add(std::uint64_t{visit.log.value_or(0)}).add(visit.last);
  }
  for (const Say& say : says_) digest.add(say.room).add(say.id).add(say.seen).add(say.text);
  if (read_) digest.add(read_->room).add(read_->before.value_or(0));
  return digest.value();
}

}  // namespace chat
