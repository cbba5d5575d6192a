// A running system that the benchmark fills. Its nodes are numbered from 1. Errors throw Wrong.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "rig/server.hpp"

namespace bench {

class Subject {
 public:
  struct Setup {
    std::string build;   // the folder with the built programs
    std::string folder;  // for the data
    double percent = 0;  // of the system's capacity
  };

  Subject(const Setup& setup, const std::string& program, std::uint32_t capacity);
  virtual ~Subject() = default;

  /// Returns the number of acknowledged writes.
  virtual std::uint32_t fill() = 0;
  /// Brings an empty replica up to date.
  virtual void catch_up() = 0;
  /// Kills the primary, and waits until it has all items again.
  void restart();

  std::uint32_t items() const { return items_; }
  /// The broker, or the node that led at the start.
  std::uint32_t primary() const { return primary_; }
  const std::map<std::uint32_t, Server>& servers() const { return servers_; }
  std::uint16_t port(std::uint32_t node) const { return ports_.at(node - 1); }
  /// 0 if the node has no such metric.
  double metric(std::uint32_t node, const std::string& name) const;

 protected:
  virtual std::vector<std::string> flags(std::uint32_t node) const = 0;
  virtual bool has_all_items(std::uint32_t node) const = 0;

  void start(std::uint32_t node);
  /// Starts nodes 1 to `nodes`, and waits until they are ready.
  void start_cluster(std::uint32_t nodes);
  void kill(std::uint32_t node) { servers_.erase(node); }
  void wait_until(const std::string& what, const std::function<bool()>& is_true) const;
  bool is_ready(std::uint32_t node) const;
  std::uint16_t peer_port(std::uint32_t node) const { return port(max_nodes + node); }
  std::vector<std::string> cluster_flags(std::uint32_t node, std::uint32_t nodes) const;

 private:
  static constexpr std::uint32_t max_nodes = 4;

  std::string program_;
  std::string folder_;
  std::uint32_t items_;
  std::uint32_t primary_ = 1;
  std::vector<std::uint16_t> ports_ = free_ports(std::size_t{2} * max_nodes);
  std::map<std::uint32_t, Server> servers_;
};

/// `system` is queue, store, chat or consensus.
std::unique_ptr<Subject> start_subject(const std::string& system, const Subject::Setup& setup);

}  // namespace bench
