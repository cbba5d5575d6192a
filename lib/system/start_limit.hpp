// Keeps a node with --core able to restart. Such a core gets its whole disk in one line, and the
// longest string in Node.js has just under 512 MiB. So the host rejects new data at a limit, and
// keeps a quarter more in reserve for acks, deletes and elections.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "child/start_size.hpp"
#include "net/limits.hpp"
#include "net/program.hpp"
#include "system/write_numbers.hpp"

namespace sys {

/// Set by --max-start-bytes.
inline std::uint64_t max_start_bytes = 400 << 20;

inline std::string start_limit_advice() {
  return "the data that the core must read at a restart has reached --max-start-bytes (" +
         std::to_string(max_start_bytes) +
         "). Raise that limit (on Node.js, to 429000000 at most), delete data if the core takes "
         "snapshots, or copy out what you need and start with empty data folders.";
}

/// If `input` brings new data, `Reject(input, ready)` responds as for a full disk and returns true.
/// The core is not asked to do that, because most cores ignore the input `room`.
template <class Core, auto Reject>
class StartLimited : public Core {
 public:
  using P = typename Core::Protocol;
  using Core::Core;

  /// False for a node without a data folder, which recovers nothing.
  static inline bool has_disk_ = false;

  void step(const core::Now& now, const core::Input<P>& input, core::Ready<P>& ready) noexcept {
    if (!has_disk_) return Core::step(now, input, ready);
    if (const auto* start = std::get_if<core::Start<P>>(&input)) {
      size_.on_start(start->recovered);
      numbers_.on_start(start->recovered);
    }
    if (const auto* done = std::get_if<core::Persisted>(&input)) size_.on_persisted(*done);
    const std::uint64_t before = size_.bytes();
    if (before >= max_start_bytes && Reject(input, ready)) {
      return net::log_limit("start_bytes", start_limit_advice());
    }
    const std::size_t first = ready.writes.size();
    Core::step(now, input, ready);
    for (std::size_t i = first; i < ready.writes.size(); ++i) {
      numbers_.on_write(ready.writes[i]);
      size_.on_write(ready.writes[i]);
    }
    if (size_.bytes() <= before || size_.bytes() <= max_start_bytes / 4 * 5) return;
    net::log_error("stopping before a write that exceeds the reserve: " + start_limit_advice());
    std::_Exit(1);
  }

  std::uint64_t start_bytes() const { return size_.bytes(); }

 private:
  child::StartSize<P> size_;
  WriteNumbers<P> numbers_;
};

/// Adds the limit to the metrics, and to the response for a full disk.
template <class Api>
struct StartLimitedApi : Api {
  std::vector<net::Limit> limits(const auto& core) const {
    return {{"start_bytes", core.start_bytes(), max_start_bytes}};
  }

  template <class... Args>
    requires requires(const Api& api, const Args&... args) { api.response(args...); }
  net::HttpResponse response(const Args&... args) const {
    net::HttpResponse result = Api::response(args...);
    if (result.status != 507) return result;
    const std::string detail = "Nothing was changed. A disk is full, or " + start_limit_advice();
    result.body = net::problem(507, detail, {{"reason", "no_room"}, {"outcome", "not_done"}}).body;
    return result;
  }
};

/// net::run_node() for a core in another process.
template <class Core, auto Reject, class Api>
int run_with_start_limit(const typename Core::Protocol::Config& config,
                         const net::NodeOptions& options, Api api) {
  using Limited = StartLimited<Core, Reject>;
  Limited::has_disk_ = !options.data_dir.empty();
  return net::run_node<Limited>(config, options, StartLimitedApi<Api>{std::move(api)});
}

}  // namespace sys
