// confine [OPTION]... -- PROGRAM [ARGUMENT]...: runs a stranger's code for ./lab exercise grade.
//
//   --read PATH          it may read and execute this file or folder, if that exists
//   --write PATH         it may also change this file, or the files and folders in this folder
//   --env NAME[=VALUE]   it gets this variable, and none that is not named
//   --directory PATH     it starts in this folder, which the launcher enters once it is confined
//   --spawn              it may start processes, as a compiler does; they are confined too
//
// Landlock restricts the files, and seccomp the system calls. Only the first version of Landlock
// is used, so that every kernel since Linux 5.13 enforces the same rules. Neither needs root.
#include <fcntl.h>
#include <sched.h>
#include <seccomp.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <initializer_list>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace {

constexpr int exit_not_started = 126;
constexpr rlim_t max_file_bytes = rlim_t{1} << 30;
constexpr int get_auxiliary_vector = 0x41555856;  // PR_GET_AUXV, which older kernel headers lack

/// From <linux/landlock.h>, which the kernel headers of conda-forge's compiler lack.
namespace landlock {
constexpr long create_ruleset = 444, add_rule = 445, restrict_self = 446;
constexpr int path_rule = 1;
constexpr std::uint64_t execute = 1, write_file = 2, read_file = 4, read_folder = 8;
constexpr std::uint64_t remove_folder = 16, remove_file = 32, make_folder = 128, make_file = 256;
constexpr std::uint64_t all_rights = (1 << 13) - 1;
struct [[gnu::packed]] PathRule {
  std::uint64_t rights;
  std::int32_t descriptor;
};
}  // namespace landlock

/// These affect only the process itself, descriptors that it has, or paths that Landlock checks.
/// The calls that read a file's metadata are the exception, because no program starts without them.
constexpr const char* allowed_calls = R"(
  read readv pread64 write writev pwrite64 lseek ftruncate fsync fdatasync close dup dup2 dup3
  pipe pipe2 eventfd2 poll ppoll select pselect6 epoll_create1 epoll_ctl epoll_wait epoll_pwait
  stat lstat fstat newfstatat statx access faccessat faccessat2 readlink readlinkat getdents64
  getcwd chdir umask mkdir mkdirat rmdir unlink unlinkat rename renameat renameat2 execve
  brk mmap mremap munmap mprotect madvise arch_prctl personality
  futex set_robust_list set_tid_address rseq sched_yield sched_getaffinity exit exit_group
  rt_sigaction rt_sigprocmask rt_sigreturn sigaltstack restart_syscall
  clock_gettime clock_getres gettimeofday time nanosleep clock_nanosleep getitimer setitimer
  timer_create timer_settime timer_delete times getrusage getrandom uname sysinfo
  getpid gettid getuid geteuid getgid getegid getppid getpgrp getpgid)";

[[noreturn]] void fail(const std::string& why) {
  std::fprintf(stderr, "confine: %s\n", why.c_str());
  std::exit(exit_not_started);
}

int checked(long result, const std::string& what) {
  if (result < 0) fail(what + ": " + std::strerror(errno));
  return static_cast<int>(result);
}

void allow_path(int ruleset, const std::string& path, bool may_write) {
  using namespace landlock;
  // A rule for /proc lasts only as long as its descriptor, so those stay open in the program.
  const int descriptor =
      ::open(path.c_str(), O_PATH | (path.starts_with("/proc/") ? 0 : O_CLOEXEC));
  if (descriptor < 0 && errno == ENOENT) return;
  PathRule rule{execute | read_file | (may_write ? write_file : 0), checked(descriptor, path)};
  if (std::filesystem::is_directory(path)) {
    rule.rights |= read_folder;
    if (may_write) rule.rights |= make_file | make_folder | remove_file | remove_folder;
  }
  checked(::syscall(add_rule, ruleset, path_rule, &rule, 0), path);
}

/// Every call that is not allowed here returns an error.
void restrict_calls(bool may_spawn) {
  scmp_filter_ctx filter = ::seccomp_init(SCMP_ACT_ERRNO(EPERM));
  const auto require = [](int result) {
    if (result < 0) fail(std::string("seccomp: ") + std::strerror(-result));
  };
  const auto allow = [&](const char* name, std::initializer_list<scmp_arg_cmp> conditions = {},
                         std::uint32_t action = SCMP_ACT_ALLOW) {
    const int call = ::seccomp_syscall_resolve_name(name);
    if (call < 0) return;  // this processor has no such call
    require(::seccomp_rule_add_array(filter, action, call, static_cast<unsigned>(conditions.size()),
                                     conditions.begin()));
  };
  const auto is = [](unsigned argument, int value, int mask = -1) {
    return scmp_arg_cmp{argument, SCMP_CMP_MASKED_EQ, static_cast<unsigned>(mask),
                        static_cast<unsigned>(value)};
  };
  std::istringstream names(std::string(allowed_calls) + (may_spawn ? " clone vfork wait4" : ""));
  for (std::string name; names >> name;) allow(name.c_str());
  if (!may_spawn) allow("clone", {is(0, CLONE_THREAD, CLONE_THREAD)});
  allow("clone3", {}, SCMP_ACT_ERRNO(ENOSYS));  // the C library then uses clone
  // Landlock would let O_RDONLY | O_TRUNC empty a file that may only be read.
  for (const auto& [call, flags] : {std::pair("open", 1U), std::pair("openat", 2U)}) {
    allow(call, {is(flags, 0, O_TRUNC)});
    for (const int mode : {O_WRONLY, O_RDWR}) allow(call, {is(flags, mode, O_ACCMODE)});
  }
  // Other arguments of these calls reach other processes, as F_SETOWN does with SIGIO.
  for (const char* call : {"kill", "tgkill"}) allow(call, {is(0, ::getpid())});
  allow("prlimit64", {is(0, 0)});
  for (const int command : {F_DUPFD, F_DUPFD_CLOEXEC, F_GETFD, F_SETFD, F_GETFL, F_SETFL}) {
    allow("fcntl", {is(1, command)});
  }
  for (const int request : {FIOCLEX, FIONCLEX, FIONBIO, TCGETS}) allow("ioctl", {is(1, request)});
  allow("prctl", {is(0, get_auxiliary_vector)});  // for the Rust coreutils of Ubuntu
  // For asyncio. Unlike a datagram socket, a connected stream cannot be given another peer.
  allow("socketpair", {is(0, AF_UNIX), is(1, SOCK_STREAM, ~(SOCK_CLOEXEC | SOCK_NONBLOCK))});
  require(::seccomp_load(filter));
}

}  // namespace

int main(int argc, char** argv) {
  ::closefrom(STDERR_FILENO + 1);
  const int ruleset = checked(
      ::syscall(landlock::create_ruleset, &landlock::all_rights, sizeof landlock::all_rights, 0),
      "Landlock is not available");
  std::vector<std::string> variables;
  std::string directory;
  bool may_spawn = false;
  std::span<char*> words(argv + 1, argv + argc);
  while (words.size() > 2 && words[0] != std::string_view("--")) {
    const std::string option = words[0];
    const std::string value = words[1];
    if (option == "--spawn") {
      may_spawn = true;
    } else if (option == "--read" || option == "--write") {
      allow_path(ruleset, value, option == "--write");
    } else if (option == "--directory") {
      directory = value;
    } else if (option != "--env") {
      fail("unknown option " + option);
    } else if (value.contains('=')) {
      variables.push_back(value);
    } else if (const char* inherited = std::getenv(value.c_str())) {
      variables.push_back(value + "=" + inherited);
    }
    words = words.subspan(option == "--spawn" ? 1 : 2);
  }
  if (words.size() < 2 || words[0] != std::string_view("--")) fail("expected -- PROGRAM");

  const rlimit file_size{max_file_bytes, max_file_bytes};
  ::setrlimit(RLIMIT_FSIZE, &file_size);  // fails only if the limit is lower already
  checked(::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "no new privileges");
  checked(::syscall(landlock::restrict_self, ruleset, 0), "Landlock");
  restrict_calls(may_spawn);
  if (!directory.empty()) checked(::chdir(directory.c_str()), directory);
  std::vector<char*> environment;
  environment.reserve(variables.size() + 1);
  for (std::string& variable : variables) environment.push_back(variable.data());
  environment.push_back(nullptr);
  checked(::execvpe(words[1], &words[1], environment.data()), words[1]);
}
