// Measures how long a child process takes, without the time in which the machine does not run it.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <optional>

namespace child {

/// Samples the processes in /proc. A sample counts for at most one interval, so that a stall of the
/// whole machine, in which no sample is taken, is not charged to the child.
class Stopwatch {
 public:
  using Duration = std::chrono::milliseconds;
  static constexpr Duration interval{250};

  /// `command` is one of the processes in the process group `group`.
  Stopwatch(pid_t group, pid_t command) : group_(group), command_(command) {}

  /// Call it at least once per interval. It only reads the clock until the next sample is due.
  void update();

  /// The time in which the group ran, or all of its threads slept.
  Duration elapsed() const { return elapsed_; }
  /// The processor time of the command alone, which excludes a compiler that it starts.
  Duration busy() const { return busy_; }
  /// The time in which the group was stopped, or waited for a processor or the disk.
  Duration stalled() const { return stalled_; }

 private:
  struct Sample {
    Duration group_time{};
    Duration command_time{};
    bool is_asleep = true;
  };
  Sample take_sample() const;

  pid_t group_;
  pid_t command_;
  std::chrono::steady_clock::time_point sampled_at_ = std::chrono::steady_clock::now();
  std::optional<Sample> previous_;
  Duration elapsed_{};
  Duration busy_{};
  Duration stalled_{};
};

}  // namespace child
