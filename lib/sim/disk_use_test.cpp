#include "sim/disk_use.hpp"

#include <gtest/gtest.h>

#include <string>

#include "disk/batch.hpp"

namespace sim {
namespace {

disk::RawWrite write(core::Lane lane, std::uint64_t seq, core::WriteKind kind,
                     std::uint64_t covers = 0) {
  return {lane, {seq}, kind, {covers}, {core::Bytes(std::string(1'000, 'x'))}};
}

TEST(DiskUseTest, ASnapshotFreesTheLogThatItCovers) {
  DiskUse use;
  for (std::uint64_t seq = 1; seq <= 100; ++seq) {
    use.write(write(core::Lane::control, seq, core::WriteKind::log));
  }
  const std::uint64_t before = use.most_bytes(0);
  use.write(write(core::Lane::bulk, 1, core::WriteKind::begin));
  use.write(write(core::Lane::bulk, 2, core::WriteKind::commit, 90));
  EXPECT_FALSE(use.persisted({1}));
  EXPECT_TRUE(use.persisted({2}));
  EXPECT_FALSE(use.persisted({2}));
  EXPECT_LT(use.most_bytes(0), before / 5);
}

TEST(DiskUseTest, AWritesSizeIsKnownWithoutEncodingIt) {
  for (const std::uint32_t number : {0U, 127U, 128U, 16'383U, 16'384U}) {
    disk::RawWrite one = write(core::Lane::bulk, 1, core::WriteKind::commit, number);
    one.records.emplace_back(std::string(number, 'x'));
    one.records.resize(2 + number);
    std::string payload;
    disk::append_write(payload, one);
    EXPECT_EQ(disk::payload_bytes_of(one), payload.size()) << number;
  }
}

}  // namespace
}  // namespace sim
