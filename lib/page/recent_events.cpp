#include "page/recent_events.hpp"

#include <chrono>

#include "net/json_object.hpp"

namespace page {

void RecentEvents::add(core::UnixTime at, std::string_view line) {
  constexpr std::size_t max_events = 32;
  const auto at_ms = std::chrono::duration_cast<std::chrono::milliseconds>(at.time_since_epoch());
  events_.push_back(net::ObjectText()
                        .number("number", ++count_)
                        .number("at_ms", static_cast<std::uint64_t>(at_ms.count()))
                        .text("line", line)
                        .take());
  if (events_.size() > max_events) events_.pop_front();
}

std::string RecentEvents::json() const {
  return net::array_text(events_, [](const std::string& event) { return event; });
}

}  // namespace page
