#include "page/recent_events.hpp"

#include <chrono>

#include "net/json_object.hpp"

namespace page {

void RecentEvents::add(core::UnixTime at, std::string_view line, const EventFacts& facts) {
  constexpr std::size_t max_events = 32;
  const auto at_ms = std::chrono::duration_cast<std::chrono::milliseconds>(at.time_since_epoch());
  net::ObjectText event;
  event.number("number", ++count_).number("at_ms", static_cast<std::uint64_t>(at_ms.count()));
  event.text("line", line);
  if (!facts.kind.empty()) event.text("kind", facts.kind);
  if (facts.peer != core::NodeId{}) event.number("peer", facts.peer.value);
  if (!facts.detail.empty()) event.text("detail", facts.detail);
  if (facts.term) event.number("term", *facts.term);
  events_.push_back(event.take());
  if (events_.size() > max_events) events_.pop_front();
}

std::string RecentEvents::json() const {
  return net::array_text(events_, [](const std::string& event) { return event; });
}

}  // namespace page
