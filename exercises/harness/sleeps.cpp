// Linked into the programs around a reader's C++ code, in place of the C library's functions.
//
// Such code is limited only in processor time, so a sleep could block a check forever. Simulated
// time does not pass during a sleep, so a short sleep returns at once, which turns a loop of sleeps
// into an ordinary endless loop. A long sleep aborts, and the crash is reported with its line.
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string_view>

namespace {

constexpr std::time_t max_sleep_seconds = 30;
bool is_real_node = false;

/// The C library passes the program's arguments to such a function.
[[gnu::constructor]] void read_command(int argc, char** argv) {
  is_real_node = std::string_view(argv[argc - 1]) == "core";
}

}  // namespace

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): the C library's are reserved
extern "C" int nanosleep(const timespec* duration, timespec* remaining) {
  if (is_real_node) {
    errno = ::clock_nanosleep(CLOCK_MONOTONIC, 0, duration, remaining);
    return errno == 0 ? 0 : -1;
  }
  if (duration->tv_sec < max_sleep_seconds) return 0;
  std::fprintf(stderr, "it sleeps for %lld s. Return instead, and continue at a later input.\n",
               static_cast<long long>(duration->tv_sec));
  std::abort();
}

extern "C" unsigned sleep(unsigned seconds) {
  timespec left{seconds, 0};
  return nanosleep(&left, &left) == 0 ? 0 : static_cast<unsigned>(left.tv_sec);
}

extern "C" int usleep(useconds_t microseconds) {
  const timespec duration{microseconds / 1'000'000, microseconds % 1'000'000 * 1'000L};
  return nanosleep(&duration, nullptr);
}
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
