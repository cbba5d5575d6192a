// Waits without sleeping, for events that are expected sooner than a sleeping thread can be woken.
// See docs/decisions/0041.
#pragma once

#include <chrono>
#include <thread>

namespace net {

/// The longest that a thread polls for one event.
inline constexpr std::chrono::microseconds max_busy_wait(400);

/// The real clock and scheduler. Tests supply their own.
struct Scheduler {
  static std::chrono::steady_clock::time_point now() { return std::chrono::steady_clock::now(); }
  static void yield() { std::this_thread::yield(); }
};

template <class Os = Scheduler>
class BusyWait {
 public:
  using Time = std::chrono::steady_clock::time_point;

  /// Polls `is_ready` until `deadline`, and lets other threads run in between. Returns its last
  /// result.
  template <class IsReady>
  bool until(Time deadline, IsReady is_ready) {
    while (!is_ready()) {
      const Time before = Os::now();
      if (before >= deadline || before < paused_until_) return false;
      Os::yield();
      // On a busy machine, yielding gives away a whole time slice, whereas a thread that sleeps
      // runs again as soon as it is woken.
      const Time after = Os::now();
      if (after - before > slow_yield) paused_until_ = after + pause;
    }
    return true;
  }

 private:
  static constexpr std::chrono::milliseconds slow_yield{2};
  static constexpr std::chrono::milliseconds pause{50};

  Time paused_until_;
};

}  // namespace net
