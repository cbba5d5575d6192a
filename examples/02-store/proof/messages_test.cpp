// The formats of the store's messages: what an older node wrote, a newer one must read.
#include <gtest/gtest.h>

#include "messages_wire.hpp"
#include "wire/golden_test.hpp"

namespace store {
namespace {

const Version version{8, 3};
const core::Bytes photos("[\"lake.jpg\"]");
const Entry written{"albums/alps", version, photos};
const Entry deleted{"albums/alps", version, {}};
const Founding founding{{{11}, {12}, {13}}};
const Positions positions{{2, 77, 5, 9}};

TEST(StoreMessages, KeepTheFormatOfCommands) {
  wire::Golden golden("commands");
  golden.add("put", Put{"albums/alps", photos, Level::one});
  golden.add("delete", Delete{"albums/alps", Level::all});
  golden.add("get", Get{"albums/alps", Level::quorum, version});
  golden.add("as a command", Command(Get{"albums/alps"}));
  golden.expect_every_alternative<Command>();
  golden.check();
}

TEST(StoreMessages, KeepTheFormatOfResults) {
  wire::Golden golden("results");
  golden.add("written", Written{version});
  golden.add("found", Found{photos, version});
  golden.add("missing", Missing{version});
  golden.add("unknown", Unknown{});
  for (const auto& known : wire::description<Refusal>.values) {
    golden.add(std::string("refused: ") + std::string(known.name), Refused{known.value});
  }
  golden.expect_every_alternative<Result>();
  golden.check();
}

TEST(StoreMessages, KeepTheFormatBetweenNodes) {
  wire::Golden golden("messages");
  golden.add("heartbeat", Heartbeat{8, core::NodeId{2}, true, 17, founding});
  golden.add("heartbeat without a cluster", Heartbeat{0, {}, true, 17, {}});
  for (const auto& known : wire::description<DiskFault>.values) {
    golden.add("heartbeat with a disk that is " + std::string(known.name),
               Heartbeat{8, {}, true, 17, {}, known.value, positions});
  }
  golden.add("stand", Stand{8, {}});
  golden.add("stand to found a cluster", Stand{3, 3});
  golden.add("promised", Promised{8, core::DiskId{11}, 17});
  golden.add("replicate", Replicate{8, 5, written});
  golden.add("replicate a deletion", Replicate{8, 5, deleted});
  golden.add("repair", Repair{5, written});
  golden.add("ask", Ask{5, "albums/alps", version});
  golden.add("has", Has{5, version, photos});
  golden.add("has the same", Has{5, version, {}});
  golden.add("forward", Forward{8, 5, Entry{"albums/alps", {}, photos}, Level::all});
  golden.add("forwarded", Forwarded{5, Written{version}});
  golden.add("compare", Compare{"a", "b", {KeyVersion{"albums/alps", version}}});
  golden.add("compare the last", Compare{"a", {}, {}});
  golden.add("compare and reply", Compare{"a", {}, {}, CompareStep::request});
  golden.add("compared", Compare{"a", "b", {}, CompareStep::done});
  golden.expect_every_alternative<Message>();
  golden.check();
}

TEST(StoreMessages, KeepTheFormatOfRecordsOnDisk) {
  wire::Golden golden("records");
  golden.add("an entry", Record(written));
  golden.add("a deletion", Record(deleted));
  golden.add("a promise", Record(Promise{8}));
  golden.add("a promise with positions", Record(Promise{8, positions}));
  golden.add("a founding", Record(founding));
  golden.expect_every_alternative<Record>();
  golden.check();
}

TEST(StoreMessages, KeepTheFormatOfTheConfig) {
  wire::Golden golden("config");
  Config config;
  config.self = core::NodeId{1};
  config.members = {{core::NodeId{1}, "127.0.0.1:4211"}};
  golden.add("the default limits", config);
  golden.add("silence", Silence{});
  golden.check();
}

}  // namespace
}  // namespace store
