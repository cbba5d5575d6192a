// Reads one system.toml. README.md describes its keys.
#pragma once

#include <expected>
#include <filesystem>
#include <string>

#include "catalog.hpp"

namespace lab {

/// The system as the file declares it, with its placeholders unexpanded. If it has a table
/// [engine.`engine`], that takes the place of its own servers. The error names the line.
std::expected<SystemSpec, std::string> read_system_file(const std::filesystem::path& file,
                                                        const std::string& engine);

}  // namespace lab
