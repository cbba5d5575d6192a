// What both loops, a node's and a client's, do between two turns of their core. Only net's own .cpp
// files include this.
#pragma once

#include <spdlog/spdlog.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <optional>
#include <type_traits>

#include "core/time.hpp"
#include "net/clocks.hpp"

namespace net {

/// How often time-outs of connections are looked at; they are longer by up to this.
inline constexpr std::chrono::milliseconds sweep_interval(100);

/// How many events of the kernel a turn takes.
inline constexpr std::uint32_t short_turn = 32;
inline constexpr std::uint32_t long_turn = 1'024;

/// How many bytes of requests and messages end a turn. Nothing is sent until a turn has copied
/// all of its input for the disk and the peers, so a larger one would delay heartbeats.
inline constexpr std::uint64_t turn_bytes = 1 << 20;

/// Waits until something is there, or not at all, then takes what is there, up to a limit or until
/// `is_full`. False if more may be left.
template <class IsFull = std::false_type>
bool take_what_is_there(boost::asio::io_context& io, bool wait, std::uint32_t most = long_turn,
                        IsFull is_full = {}) {
  if (wait) io.run_one();
  for (std::uint32_t taken = 0; taken < most && !is_full(); ++taken) {
    if (io.poll_one() == 0) return true;
  }
  return false;
}

/// What was logged is kept together until here: see start_log().
inline void flush_log() { spdlog::default_logger_raw()->flush(); }

/// Whether the moment has come.
inline bool is_due(std::optional<core::Instant> at) { return at && *at <= read_clocks().mono; }

/// Wakes the loop when the core's next_timeout() comes; when the machine has slept, the next sweep
/// does.
class CoreTimer {
 public:
  explicit CoreTimer(boost::asio::io_context& io) : timer_(io) {}

  /// To be called before the loop waits. Resetting a timer takes a system call, so one that is
  /// set too early is left to expire; the loop then finds nothing due and calls this again.
  void arm(std::optional<core::Instant> at) {
    if (!at || at == armed_ || (armed_ && *armed_ < *at && !is_due(armed_))) return;
    armed_ = at;
    timer_.expires_at(to_steady(*at));
    timer_.async_wait([this](boost::system::error_code error) {
      if (!error) armed_.reset();
    });
  }

 private:
  boost::asio::steady_timer timer_;
  std::optional<core::Instant> armed_;
};

}  // namespace net
