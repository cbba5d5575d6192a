#include "new_disk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>

#include "ours.hpp"
#include "rig/times.hpp"

namespace bench {

namespace {

std::string photo_key(std::uint32_t number) { return fmt::format("photo-{:06}", number); }
std::string photo_value(std::uint32_t number) { return fmt::format("{:1000}", number); }

class PhotoStore : public Ours {
 public:
  using Ours::name_of;
  using Ours::Ours;

  /// Returns when all of them are acknowledged.
  void write(std::uint32_t keys) {
    const std::uint32_t width = std::min(keys, 64U);
    const auto writers = clients(width);
    for (std::uint32_t next = 0; next < keys;) {
      const std::uint32_t count = std::min(width, keys - next);
      for (std::uint32_t i = 0; i < count; ++i)
        writers[i]->send_put(photo_key(next + i), photo_value(next + i));
      std::uint32_t done = 0;
      for (std::uint32_t i = 0; i < count; ++i) {
        if (writers[i]->receive_put() == Outcome::done) ++done;
      }
      if (done == count) next += count;
    }
  }

  void require_on_first_node(std::uint32_t keys) const {
    HttpConnection node(ports().front().clients);
    for (std::uint32_t i = 0; i < keys; ++i) {
      if (node.ask("GET", "/kv/" + photo_key(i) + "?level=one").body != photo_value(i)) {
        throw Wrong("the new disk lacks " + photo_key(i));
      }
    }
  }
};

}  // namespace

void show_new_disk(const std::string& program, const Setting& setting, std::uint32_t keys) {
  PhotoStore({program}, setting).write(keys);
  std::filesystem::remove_all(setting.folder + "/" + PhotoStore::name_of(1));
  const Clock::time_point start = Clock::now();
  PhotoStore store({program, "--new-cluster"}, setting);
  store.write(1);
  const double seconds = std::chrono::duration<double>(Clock::now() - start).count();
  store.require_on_first_node(keys);
  fmt::print("\nReplacing a disk with {} keys of 1 kB: no writes for {:.1f} s\n", keys, seconds);
}

}  // namespace bench
