#include "net/open_files.hpp"

#include <spdlog/spdlog.h>
#include <sys/resource.h>

#include <algorithm>
#include <cstdint>

namespace net {

namespace {

/// The disk's 34, the log's, the trace's, the ports', those of ./lab's socket and of look-ups.
constexpr std::uint64_t files_of_its_own = 80;
constexpr std::uint64_t least_connections = 16;

std::uint64_t raise_limit() {
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &files);
  ::getrlimit(RLIMIT_NOFILE, &files);  // whatever came of it
  return files.rlim_cur;
}

/// Lowers `limit` if it is above `most`.
void lower(std::uint32_t& limit, std::uint64_t most) {
  limit = static_cast<std::uint32_t>(std::min<std::uint64_t>(limit, most));
}

}  // namespace

std::expected<void, std::string> fit_into_open_files(NodeOptions& options) {
  const std::uint64_t files = raise_limit();
  if (files < files_of_its_own + least_connections) {
    return std::unexpected(
        "this process may open only " + std::to_string(files) + " files, and needs " +
        std::to_string(files_of_its_own + least_connections) + ": raise the limit with ulimit -n");
  }
  std::uint64_t left = files - files_of_its_own;
  if (options.peers) {
    lower(options.peer_limits.max_incoming, left / 8);
    left -= 2ULL * options.peer_limits.max_incoming;  // as many again that this node opens
  }
  HttpLimits& http = options.http_limits;
  lower(http.max_turned_away, left / 8);
  left -= http.max_turned_away;
  if (left < http.max_connections) {
    spdlog::warn("this process may open only {} files, so it takes only {} connections", files,
                 left);
  }
  lower(http.max_connections, left);
  return {};
}

}  // namespace net
