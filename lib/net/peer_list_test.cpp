#include "net/peer_list.hpp"

#include <gtest/gtest.h>

#include <string>

namespace net {
namespace {

TEST(PeerList, NamesNodesAndTheirAddresses) {
  EXPECT_EQ(peers_in(""), std::vector<core::Peer>());
  EXPECT_EQ(peers_in("1=127.0.0.1:4411,7=[::1]:4412"),
            (std::vector<core::Peer>{{core::NodeId{1}, "127.0.0.1:4411"},
                                     {core::NodeId{7}, "[::1]:4412"}}));
}

TEST(PeerList, SaysWhatIsWrong) {
  for (const char* wrong :
       {",", "1=a:1,", "1", "1=", "=a:1", "0=a:1", "4294967296=a:1", "1=a", "1=a:0", "x=a:1"}) {
    const auto peers = peers_in(wrong);
    EXPECT_TRUE(!peers && peers.error().contains("is not ID=HOST:PORT")) << wrong;
  }
  EXPECT_EQ(peers_in("1=a:1,1=b:1").error(), "node 1 appears twice");
  EXPECT_EQ(peers_in("1=a:1,2=a:1").error(), "two nodes have the address a:1");
}

}  // namespace
}  // namespace net
