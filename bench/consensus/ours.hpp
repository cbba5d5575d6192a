// The course's Raft cluster or its store: both are started and asked alike, over HTTP.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "nodes.hpp"

namespace bench {

class Ours : public Nodes {
 public:
  /// `program` may have flags after it; those that differ between nodes are added.
  Ours(const std::vector<std::string>& program, const Setting& setting);

 protected:
  /// Of a node's process and its data folder. The first node is 1.
  static std::string name_of(std::size_t node) { return "node-" + std::to_string(node); }

  /// What clients() add to each path from now on, such as "?level=one".
  void ask_with(std::string query) { query_ = std::move(query); }

 private:
  bool leads(HttpConnection& node) const override;
  std::unique_ptr<Client> client_of(std::uint16_t port) const override;

  std::string query_;
};

}  // namespace bench
