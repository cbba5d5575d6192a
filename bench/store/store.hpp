// The store's nodes, as the bench of the Raft cluster sees a cluster.
#pragma once

#include <cstdint>
#include <string>

#include "ours.hpp"

namespace bench {

class Store : public Ours {
 public:
  Store(const std::string& program, const Setting& setting);

  /// The level of what is asked by clients() from now on; at first quorum.
  void ask_at(const std::string& level) { ask_with("?level=" + level); }

  /// Every message between node 1 and another takes so much longer. Throws Wrong.
  void delay_first(std::uint32_t ms) const;

 private:
  void order(std::size_t node, const std::string& order) const;

  std::string folder_;
};

}  // namespace bench
