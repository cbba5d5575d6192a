// A room with people in it, as the bench sees it. Each system is one file beside this one.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "rig/server.hpp"
#include "rig/systems.hpp"
#include "web_socket.hpp"

namespace bench {

/// Somebody in the room.
class Member {
 public:
  virtual ~Member() = default;
  /// To everybody in the room, this member included. Throws Wrong.
  virtual void say(const std::string& text) = 0;
  /// Returns when so many messages more have come. Throws Wrong.
  virtual void hear(std::uint32_t count) = 0;
};

/// A running system; it ends with this object.
class Rival {
 public:
  virtual ~Rival() = default;
  virtual std::unique_ptr<Member> member() = 0;

  /// Processor time of its processes since they started.
  double processor_seconds() const {
    double seconds = 0;
    for (const auto& server : servers_) seconds += server->processor_seconds();
    return seconds;
  }

  /// What its processes have of the machine's memory, in MB.
  double memory_mb() const {
    double pages = 0;
    for (const auto& server : servers_) {
      std::ifstream in("/proc/" + std::to_string(server->pid()) + "/statm");
      double reserved = 0;
      double resident = 0;
      in >> reserved >> resident;
      pages += resident;
    }
    return pages * static_cast<double>(::sysconf(_SC_PAGESIZE)) / 1e6;
  }

 protected:
  std::vector<std::unique_ptr<Server>> servers_;
};

struct System : Listed {
  std::unique_ptr<Rival> (*start)(const std::string& program, const std::string& folder) = nullptr;
};

std::unique_ptr<Rival> start_ours(const std::string& program, const std::string& folder);
std::unique_ptr<Rival> start_ws(const std::string& program, const std::string& folder);
std::unique_ptr<Rival> start_nats(const std::string& program, const std::string& folder);

/// Ours first.
inline std::vector<System> all_systems() {
  return {
      {{our_name, CHAT}, start_ours},
      {{"ws", "node"}, start_ws},
      {{"nats", NATS_SERVER}, start_nats},
  };
}

}  // namespace bench
