// ./lab linearize: is the history in this file linearizable? README.md has the exit codes.

#include "history/command.hpp"
#include "history/verdict.hpp"

int main(int argc, char** argv) {
  using linearize::Command;
  flags::Flags flags("Was there one order of all operations that explains their results?");
  Command command(flags, "linearize: ", 1024);
  linearize::Options options;
  std::string initial;
  flags.add("--model", options.model, "register, cas, kv or lock");
  flags.add("--initial", initial, "The value of every key at the start, as JSON");
  flags.add("--timeout", options.timeout_s, {1, 86'400}, "Give up after this many seconds");
  if (const auto ended = flags.parse(argc, argv)) {
    return *ended == 0 ? 0 : Command::code_of(linearize::Status::invalid);
  }
  if (flags.given("--initial")) options.initial = initial;
  options.file_name = command.file_name();
  return command.run([&](std::string_view file) { return linearize::check_file(file, options); });
}
