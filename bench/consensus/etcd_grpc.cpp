// etcd through its native interface, the gRPC service etcdserverpb.KV.
#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>
#include <utility>

#include "etcd.hpp"
#include "grpc.hpp"

namespace bench {

namespace {

// Field numbers from etcd's rpc.proto and kv.proto.
constexpr std::uint32_t request_key = 1;
constexpr std::uint32_t put_request_value = 2;
constexpr std::uint32_t range_response_kvs = 2;
constexpr std::uint32_t key_value_value = 5;

constexpr std::string_view status_ok = "0";
constexpr std::string_view status_deadline_exceeded = "4";
constexpr std::string_view status_unavailable = "14";

class GrpcClient : public Client {
 public:
  explicit GrpcClient(std::shared_ptr<GrpcConnection> connection)
      : connection_(std::move(connection)) {}

  void send_put(const std::string& key, std::string_view value) override {
    request_.clear();
    protozero::pbf_writer put(request_);
    put.add_bytes(request_key, key);
    put.add_bytes(put_request_value, value.data(), value.size());
    connection_->start(call_, "/etcdserverpb.KV/Put", request_);
  }

  Outcome receive_put() override { return take_outcome(); }

  void send_get(const std::string& key) override {
    request_.clear();
    protozero::pbf_writer(request_).add_bytes(request_key, key);
    connection_->start(call_, "/etcdserverpb.KV/Range", request_);
  }

  Outcome receive_get(std::string& value) override {
    if (const Outcome outcome = take_outcome(); outcome != Outcome::done) return outcome;
    const std::string_view response = call_.response();
    protozero::pbf_reader range(response.data(), response.size());
    if (!range.next(range_response_kvs)) return Outcome::no_such_key;
    protozero::pbf_reader found = range.get_message();
    value = found.next(key_value_value) ? found.get_bytes() : "";
    return Outcome::done;
  }

  int descriptor() const override { return connection_->descriptor(); }
  void flush_connection() override { connection_->flush(); }
  void read_connection() override { connection_->read(); }
  bool has_response() const override { return call_.is_done; }

 private:
  Outcome take_outcome() {
    call_.is_done = false;
    if (call_.status == status_ok) return Outcome::done;
    if (call_.status == status_unavailable || call_.status == status_deadline_exceeded) {
      return Outcome::unavailable;
    }
    throw Wrong("a gRPC call failed with status '" + call_.status + "': " + call_.error);
  }

  GrpcCall call_;
  std::shared_ptr<GrpcConnection> connection_;
  std::string request_;
};

class GrpcEtcd : public Etcd {
 public:
  using Etcd::Etcd;

 private:
  std::unique_ptr<Client> client_of(std::uint16_t port) const override {
    return std::make_unique<GrpcClient>(std::make_shared<GrpcConnection>(port));
  }
};

class MultiplexedEtcd : public Etcd {
 public:
  using Etcd::Etcd;

  std::vector<std::unique_ptr<Client>> clients(std::uint32_t count) override {
    const auto connection = std::make_shared<GrpcConnection>(leaders_port());
    std::vector<std::unique_ptr<Client>> all(count);
    for (auto& client : all) client = std::make_unique<GrpcClient>(connection);
    return all;
  }
};

}  // namespace

std::unique_ptr<Cluster> start_etcd_grpc(const std::string& program, const Setting& setting) {
  return std::make_unique<GrpcEtcd>(program, setting);
}

std::unique_ptr<Cluster> start_etcd_mux(const std::string& program, const Setting& setting) {
  return std::make_unique<MultiplexedEtcd>(program, setting);
}

}  // namespace bench
