#include "store.hpp"

#include <chrono>

#include "process/control.hpp"

namespace bench {

Store::Store(const std::string& program, const Setting& setting)
    : Ours({program, "--lab"}, setting), folder_(setting.folder) {}

void Store::delay_first(std::uint32_t ms) const {
  for (std::size_t other = 2; other <= ports().size(); ++other) {
    order(1, "delay " + std::to_string(other) + " " + std::to_string(ms));
    order(other, "delay 1 " + std::to_string(ms));
  }
}

void Store::order(std::size_t node, const std::string& order) const {
  const auto answer =
      lab::ask_in(folder_ + "/" + name_of(node), order, std::chrono::milliseconds(5'000));
  if (!answer || !answer->starts_with("ok")) {
    throw Wrong(name_of(node) + " rejected the command '" + order + "'");
  }
}

}  // namespace bench
