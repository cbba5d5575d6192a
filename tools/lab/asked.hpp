#pragma once

// What `./lab up` asks for: read from its command line, and sent to the supervisor.

#include <expected>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "catalog.hpp"
#include "paths.hpp"
#include "problem.hpp"

namespace lab {

struct UpOptions {
  std::vector<std::string> systems;  // empty: all but those that want their name
  std::vector<std::string> ports;    // NAME=PORT
  Variant variant;
  std::string search_path;  // the caller's PATH
  bool detach = false;
  bool fresh = false;  // what the systems have stored is moved aside
};

// The systems with their ports and cores as the options say.
std::expected<std::vector<SystemSpec>, Problem> asked_systems(const Paths& paths,
                                                              const UpOptions& options);

// All that the supervisor needs, as words that begin with "up".
std::vector<std::string> pack_options(const UpOptions& options);

// Nothing when these are not such words.
std::optional<UpOptions> unpack_options(const std::vector<std::string>& words);

}  // namespace lab
