// Explains a gap in the write numbers of a reader's core. lib/disk only asserts that there is none.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string>

#include "core/contract.hpp"
#include "net/program.hpp"

namespace sys {

template <class P>
class WriteNumbers {
 public:
  void on_start(const core::Recovered<P>& recovered) {
    last_control_ = recovered.last_control.value;
    last_bulk_ = recovered.last_bulk.value;
  }

  /// Exits unless this is the next write of its lane.
  void on_write(const core::Write<P>& write) {
    const std::uint64_t next = write.lane == core::Lane::control ? ++last_control_ : ++last_bulk_;
    if (write.seq.value == next) return;
    net::log_error("stopping, because the core gave a write the number " +
                   std::to_string(write.seq.value) + " instead of " + std::to_string(next) +
                   ". That write was not stored. A core must replay its log when it starts, and "
                   "continue from the last write's number without a gap");
    std::_Exit(1);
  }

 private:
  std::uint64_t last_control_ = 0;
  std::uint64_t last_bulk_ = 0;
};

}  // namespace sys
