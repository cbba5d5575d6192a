#include "launch.hpp"

namespace torture {

Flags server_flags(const Launch& launch, const Settings& settings) {
  Flags flags = {"--data-dir", launch.data.string(),
                 "--port",     std::to_string(launch.port),
                 "--sync-us",  std::to_string(launch.sync.count())};
  if (launch.power) flags.emplace_back("--lose-unsynced");
  for (const auto& [name, value] : settings) {
    flags.insert(flags.end(), {name, std::to_string(value)});
  }
  return flags;
}

Flags cluster_flags(const Launch& launch, const std::vector<core::Peer>& members,
                    const Settings& settings) {
  const std::string& address = launch.addresses.at(launch.node);
  Flags flags = server_flags(launch, settings);
  flags.insert(flags.end(), {"--lab", "--id", std::to_string(launch.node.value), "--peer-port",
                             address.substr(address.rfind(':') + 1)});
  std::string peers;
  for (const core::Peer& peer : members) {
    if (!peers.empty()) peers += ",";
    peers += std::to_string(peer.id.value) + "=" + launch.addresses.at(peer.id);
  }
  if (!peers.empty()) flags.insert(flags.end(), {"--peers", peers});
  return flags;
}

}  // namespace torture
