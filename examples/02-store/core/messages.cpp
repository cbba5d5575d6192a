#include "messages.hpp"

#include "core/digest.hpp"

namespace store {

std::string to_text(const Version& version) {
  return std::to_string(version.epoch) + "." + std::to_string(version.number);
}

std::uint64_t size_of(const Entry& entry) {
  constexpr std::uint64_t about = 64;  // what surrounds it
  return about + entry.key.size() + (entry.value ? entry.value->size() : 0);
}

std::uint64_t size_of(const Record& record) {
  const Entry* entry = std::get_if<Entry>(&record);
  return entry == nullptr ? size_of(Entry{}) : size_of(*entry);
}

std::uint64_t fingerprint_of(const Entry& entry) {
  const auto& [epoch, number] = entry.version;
  return core::Digest().add(entry.key).add(epoch).add(number).value();
}

core::ClusterId number_of(const Founding& founding) {
  core::Digest digest;
  for (const core::DiskId disk : founding.disks) digest.add(disk);
  return {digest.value()};
}

}  // namespace store
