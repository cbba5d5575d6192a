// The lines of a reader's code that made a core's outputs, for explanations. They are collected
// only while one run is explained, and beside Ready, so that no trace or hash depends on them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <source_location>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace core {

/// The lists of Ready.
enum class OutputKind : std::uint8_t { write, message, reply, push };

/// "node.cpp:12"
inline std::string place_of(const std::source_location& call) {
  const std::string_view file = call.file_name();
  return std::string(file.substr(file.rfind('/') + 1)) + ":" + std::to_string(call.line());
}

/// Places are collected while an object of this class exists.
class Places {
 public:
  Places() { active_ = this; }
  Places(const Places&) = delete;
  Places& operator=(const Places&) = delete;
  ~Places() { active_ = nullptr; }

  static bool are_wanted() { return active_ != nullptr; }

  /// A core calls this for every output that it adds to Ready, or for none. "" is an unknown place.
  static void add(OutputKind kind, std::string place) {
    if (are_wanted()) active_->places_[kind].push_back(std::move(place));
  }

  /// Of the output that was followed by `later` others of its kind.
  static std::string find(OutputKind kind, std::size_t later = 0) {
    if (!are_wanted()) return "";
    const std::vector<std::string>& places = active_->places_[kind];
    return later < places.size() ? places[places.size() - 1 - later] : "";
  }

 private:
  static inline Places* active_ = nullptr;

  std::map<OutputKind, std::vector<std::string>> places_;
};

}  // namespace core
