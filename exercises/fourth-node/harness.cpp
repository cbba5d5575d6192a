// Checks how an answer spreads photos over nodes. In each seed, one node joins a cluster.
#include "harness.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "cases.hpp"
#include "interface.hpp"

namespace exercise {

namespace {

constexpr std::array<sim::Promise, 2> promises = {{
    {"even-shares", "Every node has less than 1.5 times the average number of photos."},
    {"few-moves", "When a node joins, photos move only to that node."},
}};

constexpr std::size_t photos = 2'000;

std::vector<std::string> draw_nodes(core::Prng& prng) {
  std::vector<std::string> nodes(core::draw(prng, 3, 8));
  for (std::size_t i = 0; i < nodes.size(); ++i) nodes[i] = "store-" + std::to_string(i + 1);
  return nodes;
}

void judge(Case& one) {
  const std::vector<std::string> after = draw_nodes(one.prng);
  const std::vector<std::string> before(after.begin(), after.end() - 1);
  std::vector<std::string> keys;
  keys.reserve(photos);
  for (std::size_t i = 0; i < photos; ++i) {
    const std::string album = "album-" + std::to_string(core::draw(one.prng, 1, 50));
    keys.push_back(album + "/" + std::to_string(i) + ".jpg");
  }
  const Placement old_places = call(Place{keys, before});
  const Placement new_places = call(Place{keys, after});
  std::vector<std::size_t> shares(before.size());
  for (std::size_t i = 0; i < photos; ++i) {
    const std::string& photo = keys[i];
    const std::size_t old_place = old_places.indexes.at(i);
    const std::size_t new_place = new_places.indexes.at(i);
    if (old_place >= before.size() || new_place >= after.size()) {
      return one.broken("even-shares", photo + " is placed on a node that does not exist");
    }
    ++shares[old_place];
    if (new_place == old_place || after.at(new_place) == after.back()) continue;
    one.broken("few-moves", photo + " moves from " + after[old_place] + " to " + after[new_place] +
                                ", but the new node is " + after.back());
  }
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const std::string has = std::to_string(shares[i]) + " of " + std::to_string(photos);
    one.tell(before[i], "has", has + " photos");
    if (2 * shares[i] * shares.size() < 3 * photos) continue;
    one.broken("even-shares", before[i] + " has " + has + " photos, and there are " +
                                  std::to_string(shares.size()) + " nodes");
  }
}

sim::Program program(std::uint32_t judged, std::string flags) {
  return program_of_cases("store", {promises.begin(), promises.begin() + static_cast<int>(judged)},
                          std::move(flags), judge);
}

}  // namespace

Harness harness() { return {promises.size(), program, call_process, serve_calls<Place>}; }

}  // namespace exercise
