#include "keys.hpp"

#include <fmt/format.h>

namespace bench {

namespace {

constexpr std::size_t value_bytes = 256;

}  // namespace

void Key::make_name() { name_ = fmt::format("c{:03}k{:03}g{:07}", client_, number_, generation_); }

std::string Key::value() const {
  std::string value;
  value.reserve(value_bytes);
  value.append(name_).append(" ").append(std::to_string(writes_)).append(" ");
  value.resize(value_bytes, 'x');
  return value;
}

void Key::check(Outcome outcome, const std::string& read) const {
  if (outcome == Outcome::no_such_key) {
    throw Wrong(fmt::format("a write was lost: key {} is not there", name()));
  }
  if (read == value()) return;
  throw Wrong(
      fmt::format("a wrong value: write {} was the last to key {}, but the read returned {}",
                  writes_, name(), read));
}

void Keys::make_for(std::uint32_t clients) {
  while (keys_.size() < clients) {
    const auto client = static_cast<std::uint32_t>(keys_.size());
    std::vector<Key>& keys = keys_.emplace_back();
    for (std::uint32_t number = 0; number < of_each_client; ++number) {
      keys.emplace_back(client, number);
    }
  }
}

}  // namespace bench
