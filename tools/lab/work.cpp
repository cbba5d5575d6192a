// The commands of those who work on the course: mutants, fmt, tidy, book, bench. Each calls the
// tool that does the work.

#include <fmt/format.h>

#include <array>
#include <cstdlib>
#include <filesystem>

#include "catalog.hpp"
#include "commands.hpp"
#include "port_advice.hpp"
#include "process/process.hpp"
#include "progress.hpp"
#include "terminal.hpp"

namespace lab {

namespace fs = std::filesystem;

namespace {

bool is_source(const fs::path& file) {
  return file.extension() == ".cpp" || file.extension() == ".hpp";
}

std::vector<std::string> source_files(const fs::path& root) {
  std::vector<std::string> files;
  for (const char* folder : {"lib", "examples", "tools", "tests", "bench", "exercises", "workloads",
                             "web/modules", "cmake"}) {
    if (!fs::is_directory(root / folder)) continue;
    for (const auto& entry : fs::recursive_directory_iterator(root / folder)) {
      if (entry.is_regular_file() && is_source(entry.path()))
        files.push_back(entry.path().string());
    }
  }
  return files;
}

}  // namespace

int fmt_code(const Paths& paths, bool check) {
  std::vector<std::string> command = {"clang-format-22"};
  if (check) {
    command.insert(command.end(), {"--dry-run", "--Werror"});
  } else {
    command.emplace_back("-i");
  }
  const std::vector<std::string> files = source_files(paths.root);
  command.insert(command.end(), files.begin(), files.end());
  const int status = run_command(command, paths.root);
  if (status != 0 && check) return report({"not everything is formatted.", {"./lab fmt does it."}});
  if (status == 0)
    show(fmt::format("{} files {}.\n", files.size(), check ? "are formatted" : "formatted"));
  return status;
}

int tidy(const Paths& paths) {
  return run_command({(paths.root / "tools/lab/tidy").string()}, paths.root);
}

int mutants(const Paths& paths, const std::vector<std::string>& arguments) {
  if (!needs_build(paths, {}).value_or(false))
    return report(needs_source_checkout("./lab mutants"));
  return report({become(paths.root / "tools/mutants/mutants", arguments), {}});
}

int book(const Paths& paths, const BookOptions& options) {
  if (options.what == "build") {
    const bool has_sources = needs_build(paths, {}).value_or(false);
    const int web = has_sources ? run_command({"tools/setup/alone", "web/build"}, paths.root) : 0;
    const int pages = run_command({"tools/setup/build_pages"}, paths.root);
    if (web == 0 || pages != 0) return pages;
    return report({"book/ has the text, but not all playgrounds and editors.",
                   {"Fix the error above, then run the command again."}});
  }
  if (options.what != "serve") {
    std::vector<std::string> command = {(paths.root / "tools/book" / options.what).string()};
    if (options.live) command.emplace_back("--live");
    if (options.publish) command.emplace_back("--publish");
    command.insert(command.end(), options.names.begin(), options.names.end());
    return run_command(command, paths.root);
  }
  const auto moved = parse_ports(options.ports);
  if (!moved) return report(moved.error());
  const auto catalog = read_catalog(paths, *moved);
  if (!catalog) return report(catalog.error());
  const auto book = choose(*catalog, {"book"});
  if (!book) return report(book.error());
  if (const auto free = check_ports(paths, *book); !free) return report(free.error());
  show(
      fmt::format("The book opens at http://127.0.0.1:{}; Ctrl-C stops it.\n", book->front().port));
  const std::string port = std::to_string(book->front().port);
  return run_command({"mdbook", "serve", "--hostname", "127.0.0.1", "--port", port}, paths.root);
}

int bench(const Paths& paths, const std::string& part, const std::vector<std::string>& arguments) {
  const std::string program = fmt::format("bench/{}/bench_{}", part, part);
  if (!needs_build(paths, {}).value_or(false)) return report(needs_source_checkout("./lab bench"));
  // The folder beside those of the benches, with what they share, is none.
  const auto is_one = [&](const std::string& name) {
    return fs::exists(paths.root / "bench" / name / ("bench_" + name + ".cpp"));
  };
  if (part.contains('/') || !is_one(part)) {
    std::string all;
    for (const auto& entry : fs::directory_iterator(paths.root / "bench")) {
      const std::string name = entry.path().filename();
      if (is_one(name)) all += " " + name;
    }
    return report(
        {fmt::format("there is no benchmark '{}'.", printable(part)), {"Choose one of:" + all}, 2});
  }
  // Configured again: what a bench needs may have been installed since the first time.
  const fs::path log = paths.log / "configure.log";
  if (run_alone(paths, "configuring the build", {"cmake", "--preset", "release"}, log) != 0)
    return report({"CMake could not set up the build.", {"Full log: " + log.string()}});
  if (const auto built = build(paths, program, "the benchmark"); !built)
    return report(built.error());
  return report({become(paths.build / program, arguments), {}});
}

}  // namespace lab
