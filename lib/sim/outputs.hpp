// Identifies the writes, messages, replies and pushes of a run. A checker and a narrator see the
// same outputs in the same order, so they agree on the ID of the output that a rule rejects.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "core/ids.hpp"
#include "core/places.hpp"

namespace sim {

using core::OutputKind;
using OutputId = core::Id<struct OutputTag, std::uint64_t>;  // 0: none

inline constexpr std::size_t output_kinds = 4;

/// `index` counts the run's outputs of that kind, from 0.
inline OutputId output_id(OutputKind kind, std::uint64_t index) {
  return {(index + 1) * output_kinds + std::to_underlying(kind)};
}

struct Origin {
  OutputId output;
  std::string place = {};  // "node.py:12", if it is known
};

class Outputs {
 public:
  /// Calls `see` for each output in one list of a Ready, from index `first` on. A push counts once
  /// for each of its sessions, and `see` gets the session too.
  void each(OutputKind kind, const auto& list, const auto& see, std::size_t first = 0) {
    kind_ = kind;
    for (std::size_t index = first; index < list.size(); ++index) {
      later_ = list.size() - 1 - index;
      if constexpr (requires { list[index].sessions; }) {
        for (const auto session : list[index].sessions) {
          advance();
          see(list[index], session);
        }
      } else {
        advance();
        see(list[index]);
      }
    }
    current_ = {};
  }

  /// The output that each() is at. None outside of each().
  OutputId current() const { return current_; }
  Origin origin() const {
    return {current_, current_ == OutputId{} ? "" : core::Places::find(kind_, later_)};
  }

 private:
  void advance() { current_ = output_id(kind_, counts_[std::to_underlying(kind_)]++); }

  std::array<std::uint64_t, output_kinds> counts_{};
  OutputId current_;
  OutputKind kind_ = OutputKind::write;
  std::size_t later_ = 0;
};

}  // namespace sim
