// "partition.hpp" is the reader's.
#include "answer.hpp"

#include "interface.hpp"
#include "partition.hpp"

void exercise::use_answer() {
  linked<Place>() = [](const Place& place) {
    Placement placement;
    for (const std::string& key : place.keys) {
      const auto index = store::by_rendezvous(key, place.nodes);
      placement.indexes.push_back(static_cast<std::uint32_t>(index));
    }
    return placement;
  };
}
