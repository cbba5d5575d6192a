#include "mine.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "catalog.hpp"
#include "commands.hpp"
#include "process/process.hpp"
#include "terminal.hpp"

namespace lab {

std::expected<std::vector<std::string>, int> build_mine(const Paths& paths, const std::string& name,
                                                        const std::string& program,
                                                        const std::string& system) {
  const std::filesystem::path file = paths.run / ("mine-" + std::to_string(getpid()));
  const int status = run_command({(paths.root / "tools/exercise/exercise").string(), "make",
                                  program, file.string(), "--system=" + system, "--", name},
                                 paths.root);
  if (status != 0) return std::unexpected(status);
  std::vector<std::string> words;
  std::ifstream in(file);
  for (std::string word; std::getline(in, word);) words.push_back(word);
  in.close();
  std::filesystem::remove(file);
  if (words.empty()) return std::unexpected(report({"cannot read " + file.string(), {}}));
  return words;
}

int rebuild_mine(const Paths& paths, const SystemRecord& system) {
  const auto built = build_mine(paths, system.mine(), "core", system.name);
  if (!built) return report({"nothing was restarted.", {}, built.error()});
  if (built->front() == read_own_core(paths.run, system.mine()).command) return 0;
  return report(
      {fmt::format("my/{} needs another command than the running nodes have, so nothing "
                   "was restarted.",
                   system.mine()),
       {fmt::format("Run ./lab down {0}, then ./lab up {0} {1} -d", system.name, system.variant)}});
}

int torture_mine(const Paths& paths, const std::string& name, std::vector<std::string> arguments) {
  const auto catalog = read_catalog(paths, {});
  if (!catalog) return report(catalog.error());
  const auto system = std::ranges::find_if(arguments, [&](const std::string& word) {
    return std::ranges::count(catalog->systems, word, &SystemSpec::name) > 0;
  });
  if (system == arguments.end()) return torture(paths, arguments);  // which reports the usage error
  const auto core = build_mine(paths, name, "core", *system);
  if (!core) return core.error();
  arguments.insert(arguments.end(), {"--core", core->front(), "--mine", name});
  return torture(paths, arguments);
}

}  // namespace lab
