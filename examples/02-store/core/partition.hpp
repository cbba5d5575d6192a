// Which node has a key, when no node has room for all of them. Three ways; each is a function of
// the key and the nodes alone, so that every client comes to the same result without asking.
//
//   by hash         evenly, until a node comes or goes: then nearly every key moves
//   by range        neighbours stay together, and so do all the keys that everybody wants
//   by rendezvous   evenly, and only what the new node gets is moved
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "core/digest.hpp"

namespace store {

/// A number that looks drawn by chance, and is always the same for the same text.
inline std::uint64_t hash_of(const std::string& text) { return core::Digest().add(text).value(); }

// ANCHOR: hash
/// Modulo hashing: returns an index below `nodes`, which must be at least 1.
inline std::size_t by_hash(const std::string& key, std::size_t nodes) {
  return static_cast<std::size_t>(hash_of(key) % nodes);
}
// ANCHOR_END: hash

/// Node n has the keys from firsts[n] up to the next node's first. They are in order, and the first
/// is "", so that every key has a node.
inline std::size_t by_range(const std::string& key, const std::vector<std::string>& firsts) {
  const auto next = std::ranges::upper_bound(firsts, key);
  return static_cast<std::size_t>(next - firsts.begin()) - 1;
}

// ANCHOR: exercise-fourth-node-by_rendezvous
/// Every node bids for the key, and the highest bid gets it (Thaler and Ravishankar, "Using
/// name-based mappings to increase hit rates", 1998). A new node takes only what it outbids.
inline std::size_t by_rendezvous(const std::string& key, const std::vector<std::string>& nodes) {
  const auto bid = [&](const std::string& node) { return hash_of(node + "/" + key); };
  const auto winner = std::ranges::max_element(nodes, {}, bid);
  return static_cast<std::size_t>(winner - nodes.begin());
}
// ANCHOR_END: exercise-fourth-node-by_rendezvous

}  // namespace store
