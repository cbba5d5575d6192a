// The messages that a room keeps: one after the other, the oldest dropped first. The broker has
// them on its disk; each server has a copy while somebody there is in the room.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <utility>

#include "core/require.hpp"
#include "messages.hpp"

namespace chat {

/// About what a message takes, in memory, on disk or on its way.
inline std::uint64_t size_of(const Message& message) {
  constexpr std::uint64_t about = 64;  // what surrounds it
  return about + message.room.size() + message.id.size() + message.from.size() +
         message.text.size();
}

class History {
 public:
  Number last() const { return last_; }
  /// Without messages: the next one.
  Number first() const { return last_ + 1 - static_cast<Number>(messages_.size()); }
  bool empty() const { return messages_.empty(); }
  std::uint64_t bytes() const { return bytes_; }
  const std::deque<Message>& messages() const { return messages_; }

  /// The message of that number, from first() to last().
  const Message& at(Number number) const { return messages_[number - first()]; }

  void add(Message message) {
    core::require(message.number == last_ + 1, "message numbers are consecutive");
    last_ = message.number;
    bytes_ += size_of(message);
    messages_.push_back(std::move(message));
  }

  /// That one is the first from now on. It may be still to come.
  void drop_before(Number number) {
    while (!empty() && first() < number) {
      bytes_ -= size_of(messages_.front());
      messages_.pop_front();
    }
    if (empty()) last_ = std::max(last_ + 1, number) - 1;
  }

 private:
  std::deque<Message> messages_;
  Number last_ = 0;
  std::uint64_t bytes_ = 0;
};

}  // namespace chat
