// The least that a durable HTTP queue can do: read a request, write and sync it, and send an empty
// response. It parses nothing and holds no jobs. Usage: floor_server PORT
//
// Everything is in its favor. The file is preallocated, the sync blocks the loop instead of going
// to another thread, each sync waits for all active clients, and neither CPU sleeps under load.
#include <fcntl.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "rig/stream.hpp"
#include "rig/times.hpp"

namespace {

using bench::Clock;

constexpr std::size_t file_bytes = 16 << 20;
constexpr std::chrono::microseconds longest_wait(400);  // for a client's next request
constexpr std::string_view response = "HTTP/1.1 204 No Content\r\n\r\n";

void check(bool succeeded, const char* call) {
  if (succeeded) return;
  std::perror(call);
  std::_Exit(1);
}

class FloorServer {
 public:
  explicit FloorServer(std::uint16_t port) {
    const std::string zeros(32 << 10, '\0');  // as the broker writes them
    for (std::size_t size = 0; size < file_bytes; size += zeros.size()) {
      check(::write(file_, zeros.data(), zeros.size()) > 0, "write");
    }
    sync();
    const sockaddr_in address = bench::loopback(port);
    check(::bind(listener_, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0,
          "bind");
    check(::listen(listener_, SOMAXCONN) == 0, "listen");
    watch(listener_);
  }

  [[noreturn]] void run() {
    std::thread([this] { keep_other_cpu_awake(); }).detach();
    while (true) {
      const std::size_t expected = waiting_.size();
      for (const int client : waiting_) {
        ::send(client, response.data(), response.size(), MSG_NOSIGNAL);
      }
      waiting_.clear();
      const Clock::time_point deadline = Clock::now() + longest_wait;
      while (receive(0) || (waiting_.size() < expected && Clock::now() < deadline)) {
        std::this_thread::yield();
      }
      is_busy_ = !waiting_.empty();
      while (waiting_.empty()) receive(-1);
      if (!is_busy_.exchange(true)) is_busy_.notify_one();
      sync();
    }
  }

 private:
  void watch(int socket) const {
    epoll_event event{EPOLLIN, {.fd = socket}};
    check(::epoll_ctl(epoll_, EPOLL_CTL_ADD, socket, &event) == 0, "epoll_ctl");
  }

  /// Whether anything came. On loopback, a request of less than 16 KiB arrives in one piece.
  bool receive(int timeout_ms) {
    const int count = ::epoll_wait(epoll_, events_.data(), max_events, timeout_ms);
    for (int i = 0; i < count; ++i) {
      const int socket = events_[static_cast<std::size_t>(i)].data.fd;
      if (socket == listener_) {
        const int client = ::accept(listener_, nullptr, nullptr);
        const int on = 1;
        ::setsockopt(client, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        watch(client);
      } else if (const auto size = ::recv(socket, buffer_.data(), buffer_.size(), 0); size > 0) {
        unsynced_.append(buffer_.data(), static_cast<std::size_t>(size));
        waiting_.push_back(socket);
      } else {
        std::erase(waiting_, socket);
        ::close(socket);
      }
    }
    return count > 0;
  }

  void sync() {
    if (offset_ + unsynced_.size() > file_bytes) offset_ = 0;
    check(::pwrite(file_, unsynced_.data(), unsynced_.size(), static_cast<off_t>(offset_)) >= 0,
          "pwrite");
    check(::fdatasync(file_) == 0, "fdatasync");
    offset_ += unsynced_.size();
    unsynced_.clear();
  }

  [[noreturn]] void keep_other_cpu_awake() const {
    while (true) {
      is_busy_.wait(false);
      std::this_thread::yield();
    }
  }

  static constexpr int max_events = 1'024;

  int file_ = ::open("log", O_WRONLY | O_CREAT, 0600);
  int listener_ = ::socket(AF_INET, SOCK_STREAM, 0);
  int epoll_ = ::epoll_create1(0);
  std::array<epoll_event, max_events> events_{};
  std::array<char, 16 << 10> buffer_{};
  std::vector<int> waiting_;  // clients whose requests are in unsynced_
  std::string unsynced_;
  std::size_t offset_ = 0;
  std::atomic<bool> is_busy_ = false;
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  FloorServer(static_cast<std::uint16_t>(std::stoul(argv[1]))).run();
}
