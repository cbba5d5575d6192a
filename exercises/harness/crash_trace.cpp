// Linked into the programs around a reader's C++ code. With LAB_CRASH_TRACE set, a crash, a throw
// or a call that takes too long prints the stack, which tools/exercise/crashes.py turns into the
// reader's file and line. A real node cannot run its core again to get that stack, so it sets
// LAB_CRASH_COMMAND instead: a crash pipes the stack into that shell command.
#include <dlfcn.h>
#include <execinfo.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>

namespace {

const char* const crash_command = std::getenv("LAB_CRASH_COMMAND");
std::array<void*, 64> frames{};
int frame_count = 0;

/// A return address may belong to the line after its call, so each is moved back by one, except in
/// the frame that a signal interrupted.
[[gnu::noinline]] void record_stack(bool in_handler) {
  frame_count = ::backtrace(frames.data(), frames.size());
  // It follows the handler and its trampoline. A sanitizer's backtrace() adds a frame before those.
  const std::size_t interrupted = frames[1] == __builtin_return_address(0) ? 3 : 4;
  for (std::size_t i = 0; i < static_cast<std::size_t>(frame_count); ++i) {
    if (!in_handler || i != interrupted) frames[i] = static_cast<char*>(frames[i]) - 1;
  }
  if (crash_command != nullptr) return;
  std::fputs("stack trace:\n", stderr);
  ::backtrace_symbols_fd(frames.data(), frame_count, STDERR_FILENO);
}

void on_signal(int number) {
  if (!std::current_exception())
    record_stack(true);  // an exception's stack was recorded at its throw
  if (crash_command == nullptr) std::_Exit(128 + number);
  // NOLINTNEXTLINE(bugprone-command-processor): the command comes from ./lab, like the core's own
  if (std::FILE* pipe = ::popen(crash_command, "w")) {
    ::backtrace_symbols_fd(frames.data(), frame_count, ::fileno(pipe));
    ::pclose(pipe);
  }
  std::signal(number, SIG_DFL);
  std::raise(number);  // so that the node reports the signal
}

bool install_handlers() noexcept {
  if (std::getenv("LAB_CRASH_TRACE") == nullptr && crash_command == nullptr) return false;
  std::setvbuf(stdout, nullptr, _IONBF, 0);  // the last prints must get out
  void* frame = nullptr;
  ::backtrace(&frame, 1);                  // the first call allocates, which a handler must not
  static std::array<char, 1 << 17> spare;  // the ordinary stack may have overflowed
  const stack_t stack{.ss_sp = spare.data(), .ss_flags = 0, .ss_size = spare.size()};
  ::sigaltstack(&stack, nullptr);
  struct sigaction action{};
  action.sa_handler = on_signal;
  action.sa_flags = SA_ONSTACK;
  for (const int number : {SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP, SIGXCPU}) {
    ::sigaction(number, &action, nullptr);
  }
  return true;
}

const bool is_tracing = install_handlers();

}  // namespace

/// Every throw begins here, while the stack is still intact.
// NOLINTNEXTLINE: the name and the cast are those of the C++ runtime
extern "C" void* __cxa_allocate_exception(std::size_t size) noexcept {
  if (is_tracing) record_stack(false);
  void* const original = ::dlsym(RTLD_NEXT, "__cxa_allocate_exception");
  return reinterpret_cast<void* (*)(std::size_t)>(original)(size);
}
