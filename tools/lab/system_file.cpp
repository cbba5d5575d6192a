#include "system_file.hpp"

#include <fmt/format.h>
#include <toml++/toml.h>

#include <iterator>
#include <set>
#include <sstream>
#include <stdexcept>

namespace lab {

namespace {

/// Typed access to a TOML table. Throws std::invalid_argument for what does not fit.
class Table {
 public:
  explicit Table(const toml::node& node) : table_(node.as_table()) {
    if (table_ == nullptr) reject(node, "expected a table");
  }

  std::string text(const char* key) { return text_of(required(key), key); }

  std::string optional_text(const char* key) { return find(key) != nullptr ? text(key) : ""; }

  /// It becomes part of file names.
  std::string name() {
    std::string name = text("name");
    if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") != std::string::npos) {
      reject(required("name"), "'name' may contain only a-z, 0-9, '-' and '_'");
    }
    return name;
  }

  std::uint16_t port(const char* key, std::int64_t least) {
    const std::int64_t port = required(key).value_exact<std::int64_t>().value_or(-1);
    if (port < least || port > 65'535) {
      reject(required(key), fmt::format("'{}' must be an integer from {} to 65535", key, least));
    }
    return static_cast<std::uint16_t>(port);
  }

  bool flag(const char* key) {
    const toml::node* node = find(key);
    if (node == nullptr) return false;
    if (!node->is_boolean()) reject(*node, fmt::format("'{}' must be true or false", key));
    return node->as_boolean()->get();
  }

  const toml::array& array(const char* key) {
    static const toml::array empty;
    const toml::node* node = find(key);
    if (node == nullptr) return empty;
    if (!node->is_array()) reject(*node, fmt::format("'{}' must be an array", key));
    return *node->as_array();
  }

  std::vector<std::string> texts(const char* key) {
    std::vector<std::string> texts;
    for (const toml::node& node : array(key)) texts.push_back(text_of(node, key));
    return texts;
  }

  const toml::node* find(const char* key) {
    known_.insert(key);
    return table_->get(key);
  }

  const toml::table& entries() const { return *table_; }

  /// Call this last. Tables are left alone, because other tools have their own.
  void reject_unknown_keys() const {
    for (const auto& [key, node] : *table_) {
      if (node.is_table() || known_.contains(key.str())) continue;
      reject(node, fmt::format("unknown key '{}'", key.str()));
    }
  }

 private:
  [[noreturn]] static void reject(const toml::node& node, const std::string& why) {
    throw std::invalid_argument(fmt::format("line {}: {}", node.source().begin.line, why));
  }

  static std::string text_of(const toml::node& node, const char* key) {
    std::string text = node.value_exact<std::string>().value_or("");
    if (text.find_first_not_of(" \t\n\v\f\r") == std::string::npos) {
      reject(node, fmt::format("'{}' needs a non-empty string", key));
    }
    return text;
  }

  const toml::node& required(const char* key) {
    const toml::node* node = find(key);
    if (node == nullptr) reject(*table_, fmt::format("'{}' is missing", key));
    return *node;
  }

  const toml::table* table_;
  std::set<std::string_view> known_;
};

void read_processes(const toml::array& tables, Role role, SystemSpec& system) {
  for (const toml::node& node : tables) {
    Table table(node);
    ProcessSpec& process = system.processes.emplace_back();
    process.name = table.name();
    process.system = system.name;
    process.role = role;
    std::istringstream command(table.text("command"));
    process.command.assign(std::istream_iterator<std::string>(command), {});
    if (role == Role::server) {
      process.health_path = table.text("health");
      if (table.find("port_offset") != nullptr) process.port_offset = table.port("port_offset", 0);
      process.skip_with_mine = table.flag("skip_with_mine");
    }
    table.reject_unknown_keys();
  }
}

/// The keys that a system and its engines have in common.
void read_deployment(Table& table, const toml::array& default_clients, SystemSpec& system) {
  system.about = table.text("about");
  system.leader = table.optional_text("leader");
  system.tries = table.texts("try");
  system.processes.clear();
  read_processes(table.array("server"), Role::server, system);
  const bool has_clients = table.find("client") != nullptr;
  read_processes(has_clients ? table.array("client") : default_clients, Role::client, system);
}

SystemSpec read_system(Table table, const std::string& engine) {
  SystemSpec system;
  system.name = table.name();
  system.port = table.port("port", 1024);
  system.only_by_name = table.flag("only_by_name");
  system.simulator = table.optional_text("simulator");
  system.any_core_simulator = table.optional_text("any_core_simulator");
  system.tries_with_mine = table.texts("try_with_mine");
  system.soon = table.texts("build_ahead");
  for (const std::string& simulator : {system.any_core_simulator, system.simulator}) {
    if (!simulator.empty()) system.soon.insert(system.soon.begin(), simulator);
  }
  read_deployment(table, toml::array(), system);
  if (const toml::node* node = table.find("engine")) {
    const Table engines(*node);
    for (const auto& [name, settings] : engines.entries()) {
      Table chosen(settings);
      if (chosen.find("server") == nullptr) continue;  // it is only for ./lab torture
      system.engines.emplace_back(name.str());
      if (name.str() != engine) continue;
      read_deployment(chosen, table.array("client"), system);
      chosen.texts("sets");  // installed by tools/setup
      chosen.reject_unknown_keys();
      system.soon.clear();
    }
  }
  table.reject_unknown_keys();
  return system;
}

}  // namespace

std::expected<SystemSpec, std::string> read_system_file(const std::filesystem::path& file,
                                                        const std::string& engine) {
  try {
    return read_system(Table(toml::parse_file(file.string())), engine);
  } catch (const toml::parse_error& error) {
    return std::unexpected(
        fmt::format("line {}: {}", error.source().begin.line, error.description()));
  } catch (const std::invalid_argument& error) {
    return std::unexpected(error.what());
  }
}

}  // namespace lab
