#include "programs.hpp"

#include <system_error>

namespace torture {

std::filesystem::path find_program(const std::filesystem::path& built) {
  std::error_code error;
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", error);
  if (error) return built;  // not Linux, so not a package
  return (self.parent_path() / built.lexically_relative(TORTURE_DIRECTORY)).lexically_normal();
}

}  // namespace torture
