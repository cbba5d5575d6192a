#pragma once

#include <filesystem>

namespace torture {

/// Where a program that was built at `built` is now. A package moves all programs together.
std::filesystem::path find_program(const std::filesystem::path& built);

}  // namespace torture
