// Places 1,000 photos on three nodes and then on four, and then tries other keys and clusters.
#include <algorithm>
#include <functional>
#include <span>

#include "gtest/gtest.h"
#include "interface.hpp"
#include "story.hpp"

namespace exercise {

namespace {

using Names = std::vector<std::string>;

std::string photo(std::size_t number) { return "alps/" + std::to_string(number) + ".jpg"; }

std::string node_at(std::size_t index) { return "store-" + std::to_string(index + 1); }

Names numbered(std::size_t count, const std::function<std::string(std::size_t)>& name_of) {
  Names names;
  for (std::size_t i = 0; i < count; ++i) names.push_back(name_of(i));
  return names;
}

std::vector<std::uint32_t> place_on(std::size_t nodes) {
  const Place place{numbered(1'000, photo), numbered(nodes, node_at)};
  tell("1,000 photos are placed on " + listed(place.nodes));
  return call(place).indexes;
}

/// One call has a limit on its processor time, and an answer may rebuild a hash ring for each key.
std::vector<std::uint32_t> indexes_of(const Names& keys, const Names& nodes) {
  const std::size_t keys_per_call = std::max<std::size_t>(1, 2'000 / nodes.size());
  std::vector<std::uint32_t> indexes;
  for (std::size_t first = 0; first < keys.size(); first += keys_per_call) {
    const auto batch = std::span(keys).subspan(first, std::min(keys_per_call, keys.size() - first));
    const auto placed = call(Place{Names(batch.begin(), batch.end()), nodes}).indexes;
    indexes.insert(indexes.end(), placed.begin(), placed.end());
  }
  return indexes;
}

/// The name of each key's node.
Names owners_of(const Names& keys, const Names& nodes) {
  tell(std::to_string(keys.size()) + " photos, such as " + keys[0] + ", are placed on " +
       (nodes.size() <= 6 ? listed(nodes) : nodes.front() + " to " + nodes.back()));
  Names owners;
  for (const std::uint32_t index : indexes_of(keys, nodes)) {
    const bool is_node = index < nodes.size();
    if (!testing::Test::HasFailure()) {
      expect(is_node, "an index below " + std::to_string(nodes.size()), std::to_string(index));
    }
    owners.push_back(is_node ? nodes[index] : "");
  }
  return owners;
}

void expect_even_shares(const Names& keys, const Names& nodes) {
  const Names owners = owners_of(keys, nodes);
  const auto average = std::ssize(keys) / std::ssize(nodes);
  for (const std::string& node : nodes) {
    const auto share = std::ranges::count(owners, node);
    expect(2 * share > average && share < 2 * average,
           "about " + std::to_string(average) + " photos on " + node, std::to_string(share),
           "Every node must get about the same share, whatever the keys and names look like.");
  }
}

/// Every photo must keep its node, unless it moves to `newcomer`.
void expect_no_moves(const Names& before, const Names& after, const std::string& newcomer,
                     std::string_view advice) {
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (after[i] == before[i] || after[i] == newcomer) continue;
    expect(
        false,
        photo(i) + " stays on " + before[i] + (newcomer.empty() ? "" : " or moves to " + newcomer),
        "it moves to " + after[i], advice);
    return;
  }
}

}  // namespace

TEST(FourthNode, EveryNodeHasPhotos) {
  const auto indexes = place_on(3);
  const std::uint32_t highest = std::ranges::max(indexes);
  expect(highest < 3, "an index from 0 to 2", std::to_string(highest),
         "Return an index into the list of nodes.");
  for (std::uint32_t node = 0; node < 3; ++node) {
    expect(std::ranges::count(indexes, node) > 0, "some photos on " + node_at(node), "none");
  }
}

TEST(FourthNode, APhotoStaysOrMovesToTheNewNode) {
  const auto before = place_on(3);
  const auto after = place_on(4);
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (!expect(after[i] == before[i] || after[i] == 3,
                photo(i) + " stays on " + node_at(before[i]) + " or moves to store-4",
                "it moves to " + node_at(after[i]))) {
      return;
    }
  }
}

TEST(FourthNode, ClustersOfAnySizeShareThePhotosEvenly) {
  for (const std::size_t nodes : {1U, 2U, 4U, 12U}) {
    expect_even_shares(numbered(200 * nodes, photo), numbered(nodes, node_at));
  }
}

TEST(FourthNode, TheWholeKeyAndTheWholeNameCount) {
  const auto cover = [](std::size_t i) {
    return "photo-club/members/ann/albums/" + std::to_string(i) + "/originals/cover.jpg";
  };
  expect_even_shares(numbered(600, cover),
                     {"zurich.photos.test", "oslo.photos.test", "osaka.photos.test"});
}

TEST(FourthNode, ALargeClusterUsesAllItsNodes) {
  const Names nodes = numbered(150, node_at);
  const Names owners = owners_of(numbered(40, photo), nodes);
  for (const auto first : {nodes.begin(), nodes.end() - 50}) {
    expect(std::ranges::find_first_of(owners, std::span(first, 50)) != owners.end(),
           "about a third of the photos on " + first[0] + " to " + first[49], "none");
  }
}

TEST(FourthNode, ANewNodeMayComeAnywhereInTheList) {
  const Names keys = numbered(200, photo);
  Names nodes = {"store-7"};
  Names before = owners_of(keys, nodes);
  for (const auto& [place, name] :
       {std::pair{1, "store-9"}, {2, "store-10"}, {0, "store-2"}, {2, "store-8"}}) {
    nodes.insert(nodes.begin() + place, name);
    const Names after = owners_of(keys, nodes);
    expect_no_moves(
        before, after, name,
        "A node is identified by its name. Its index changes when a node joins before it.");
    before = after;
  }
}

TEST(FourthNode, EveryClientComputesTheSamePlacement) {
  Names keys = numbered(200, photo);
  const Names nodes = numbered(4, node_at);
  const Names first = owners_of(keys, nodes);
  tell("another client, in a new process, places the same photos in the opposite order");
  restart_process();
  std::ranges::reverse(keys);
  Names second = owners_of(keys, nodes);
  std::ranges::reverse(second);
  expect_no_moves(first, second, "",
                  "The result may depend only on the key and the nodes: not on earlier calls, and "
                  "not on a hash that differs between processes, as Python's hash() does.");
}

}  // namespace exercise
