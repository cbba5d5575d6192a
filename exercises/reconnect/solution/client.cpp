#include "client.hpp"

#include <algorithm>

namespace club {

// ANCHOR: exercise-reconnect-on_open
void Client::on_open() { socket_.send_join(last_); }

void Client::on_joined() {
  backoff_ms_ = 300;
  send_oldest();
}

void Client::on_message(int number) { last_ = number; }

void Client::post(const std::string& id, const std::string& text) {
  pending_.emplace_back(id, text);
  if (pending_.size() == 1) send_oldest();
}

void Client::on_said(const std::string& id) {
  if (pending_.empty() || pending_.front().first != id) return;  // a repeated acknowledgment
  pending_.pop_front();
  send_oldest();
}

/// One at a time, so that no message overtakes an older one.
void Client::send_oldest() {
  if (pending_.empty()) return;
  const auto& [id, text] = pending_.front();
  socket_.send_say(id, text);
}

void Client::on_close() {
  socket_.reconnect_in(socket_.random(backoff_ms_ / 2, backoff_ms_));
  backoff_ms_ = std::min(2 * backoff_ms_, 5000);
}
// ANCHOR_END: exercise-reconnect-on_open

}  // namespace club
