// Durable before said: a core's log on its disk, and what the core may say only when that log is
// there.
//
//   journal_.write(records, ready)   what a step has changed, in one write
//   journal_.hold(answer)            waits for that write, and for all before it
//
//   journal_.persisted(seq)          the disk says that it has them
//   journal_.next()                  so this may be said
#pragma once

#include <algorithm>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

#include "core/contract.hpp"

namespace core {

/// P is the core's protocol, Word what it holds back: an answer, a message.
template <class P, class Word>
class Journal {
 public:
  struct Held {
    WriteSeq after;  // waits until this write is durable
    Word word;
  };

  /// Goes on after what is on the disk.
  void start(const Recovered<P>& recovered) {
    last_write_ = recovered.last_control;
    persisted_ = last_write_;
    last_bulk_write_ = recovered.last_bulk;
  }

  /// One write, so that a crash keeps all of these records or none. No records: no write.
  void write(std::vector<typename P::Record> records, Ready<P>& ready) {
    if (records.empty()) return;
    ++last_write_.value;
    ready.writes.push_back({Lane::control, last_write_, WriteKind::log, {}, std::move(records)});
  }

  /// A piece of a snapshot; a commit says which writes of the log it covers. Nothing here waits for
  /// them: whoever writes a snapshot compares Persisted with last_bulk_write().
  WriteSeq write_bulk(WriteKind kind, std::vector<typename P::Record> records, Ready<P>& ready,
                      WriteSeq covers = {}) {
    ++last_bulk_write_.value;
    ready.writes.push_back({Lane::bulk, last_bulk_write_, kind, covers, std::move(records)});
    return last_bulk_write_;
  }

  /// Even what says nothing new waits: it may rest on a change that is still being written.
  void hold(Word word) { held_.push_back({last_write_, std::move(word)}); }

  void persisted(WriteSeq seq) { persisted_ = std::max(persisted_, seq); }

  /// What may be said now, one by one, in the order of hold().
  std::optional<Word> next() {
    if (held_.empty() || held_.front().after > persisted_) return std::nullopt;
    std::optional<Word> word = std::move(held_.front().word);
    held_.pop_front();
    return word;
  }

  /// Nobody is left to hear these words.
  template <class Predicate>
  void forget(const Predicate& is_for_nobody) {
    std::erase_if(held_, [&](const Held& held) { return is_for_nobody(held.word); });
  }

  WriteSeq last_write() const { return last_write_; }
  WriteSeq last_persisted() const { return persisted_; }
  WriteSeq last_bulk_write() const { return last_bulk_write_; }
  const std::deque<Held>& held() const { return held_; }

  /// For check_invariants(), after a step.
  Violation check() const {
    if (persisted_ > last_write_) return "more is durable than was written";
    WriteSeq before = persisted_;
    for (const Held& held : held_) {
      if (held.after <= persisted_) return "an output waits for a write that is durable";
      if (held.after < before) return "outputs wait in a different order than their writes";
      if (held.after > last_write_) return "an output waits for a write that was not made";
      before = held.after;
    }
    return {};
  }

 private:
  WriteSeq last_write_;
  WriteSeq persisted_;
  WriteSeq last_bulk_write_;
  std::deque<Held> held_;  // in the order of their writes
};

}  // namespace core
