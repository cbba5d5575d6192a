// etcd, through each of its interfaces.
#pragma once

#include "nodes.hpp"

namespace bench {

/// Its clients use the JSON gateway.
class Etcd : public Nodes {
 public:
  Etcd(const std::string& program, const Setting& setting);

 private:
  bool leads(HttpConnection& node) const override;
  std::unique_ptr<Client> client_of(std::uint16_t port) const override;
};

/// gRPC with a connection per client.
std::unique_ptr<Cluster> start_etcd_grpc(const std::string& program, const Setting& setting);
/// gRPC with all clients multiplexed on one connection.
std::unique_ptr<Cluster> start_etcd_mux(const std::string& program, const Setting& setting);

std::vector<System> etcd_systems(const std::string& program);

}  // namespace bench
