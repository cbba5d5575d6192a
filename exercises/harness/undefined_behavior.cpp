// Linked into the programs around a reader's C++ code. It configures the sanitizers, and replaces
// their reports and those of libstdc++ with one plain line. crash_trace.cpp adds the stack.
#include <execinfo.h>
#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <string_view>

#include "container_checks.hpp"

namespace {

struct Wording {
  std::string_view keyword;
  const char* sentence;
};

/// By AddressSanitizer's name for the error.
constexpr auto memory_errors = std::to_array<Wording>({
    {"use-after-free", "it uses an object that was destroyed or moved elsewhere (use after free)"},
    {"use-after-scope", "it uses a temporary or local variable whose lifetime has ended"},
    {"use-after-return", "it uses a local variable of a function that has returned"},
    {"buffer-", "it reads or writes outside an array or object"},
    {"double-free", "it destroys an object twice"},
    {"stack-overflow", "the stack overflowed, as it does in an endless recursion"},
    {"null-deref", "it uses a null or invalid pointer, reference or iterator"},
    {"wild-", "it uses an invalid pointer, reference or iterator"},
    {"size-", "it uses an invalid size, such as that of a destroyed object or a reversed range"},
});

/// By the condition that libstdc++ asserts.
constexpr auto library_errors = std::to_array<Wording>({
    {"_M_is_engaged", "it reads the value of an empty std::optional"},
    {"!_M_has_value", "it reads the error of a std::expected that has a value"},
    {"_M_has_value", "it reads the value of a std::expected that has an error"},
    {"empty()", "it reads or removes an element of an empty container"},
    {"size()", "it uses an index that is out of range"},
    {"!= end()", "it uses end() as an element, as after a failed find()"},
    {"get() != ", "it dereferences a null smart pointer"},
});

[[noreturn]] void report(const auto& wordings, const char* error) {
  for (const auto& [keyword, sentence] : wordings) {
    if (std::string_view(error).contains(keyword)) lab_checks::undefined_behavior(sentence);
  }
  std::array<char, 200> text{};
  std::snprintf(text.data(), text.size(), "it fails the check `%s`", error);
  lab_checks::undefined_behavior(text.data());
}

}  // namespace

void lab_checks::undefined_behavior(const char* what) {
  ::dprintf(STDERR_FILENO, "undefined behavior: %s\n",
            what);  // stderr collects the answer's prints
  std::abort();
}

// NOLINTBEGIN: the names and signatures are those of libstdc++ and of the sanitizers
#ifdef __clang__
#pragma clang diagnostic ignored "-Wreserved-identifier"
#endif
namespace std {
[[gnu::noreturn]] void __glibcxx_assert_fail(const char*, int, const char*,
                                             const char* condition) noexcept {
  report(library_errors, condition);
}
}  // namespace std

extern "C" {

// These are weak, so that a program without the sanitizers links too.
[[gnu::weak]] const char* __asan_get_report_description();
[[gnu::weak]] void* __asan_get_report_address();
[[gnu::weak]] std::size_t __asan_get_free_stack(void* address, void** frames, std::size_t size,
                                                int* thread);
[[gnu::weak]] void __ubsan_get_current_report_data(const char** kind, const char** message,
                                                   const char** file, unsigned* line,
                                                   unsigned* column, char** address);

/// AddressSanitizer calls this before it reserves terabytes of addresses. Those would exceed the
/// data limit of ./lab exercise grade, so mmap_limit_mb replaces that limit.
const char* __asan_default_options() {
  rlimit data{};
  ::getrlimit(RLIMIT_DATA, &data);
  data.rlim_cur = data.rlim_max;
  ::setrlimit(RLIMIT_DATA, &data);
  return "mmap_limit_mb=4096:quarantine_size_mb=16:malloc_context_size=0:symbolize=0:"
         "detect_leaks=0:detect_container_overflow=0:detect_stack_use_after_return=1:"
         "max_malloc_fill_size=65536:max_free_fill_size=65536:abort_on_error=1";
}

void __asan_on_error() {
  std::array<void*, 64> frames{};
  int thread = 0;
  if (std::getenv("LAB_CRASH_TRACE") != nullptr) {
    const std::size_t count =
        __asan_get_free_stack(__asan_get_report_address(), frames.data(), frames.size(), &thread);
    ::dprintf(STDERR_FILENO, "destroyed at:\n");
    ::backtrace_symbols_fd(frames.data(), static_cast<int>(count), STDERR_FILENO);
  }
  report(memory_errors, __asan_get_report_description());
}

void __ubsan_on_report() {
  const char *kind = nullptr, *message = nullptr, *file = nullptr;
  unsigned line = 0, column = 0;
  char* address = nullptr;
  __ubsan_get_current_report_data(&kind, &message, &file, &line, &column, &address);
  const bool is_invalid_value = std::string_view(kind).ends_with("-load");
  lab_checks::undefined_behavior(
      is_invalid_value ? "it reads a bool or enum that is uninitialized or was destroyed"
                       : message);
}

}  // extern "C"
// NOLINTEND
