// ./lab isolation FILE: which isolation levels a history of transactions satisfies.

#include "history/command.hpp"
#include "history/levels.hpp"

int main(int argc, char** argv) {
  using linearize::Command;
  flags::Flags flags("Checks a history of list-append transactions, in Elle's EDN or JSON");
  Command command(flags, "error: ", 512);
  std::string level = "serializable";
  flags.add("--level", level, "Decides the exit status: " + isolation::level_names());
  if (const auto ended = flags.parse(argc, argv)) {
    return *ended == 0 ? 0 : Command::code_of(linearize::Status::invalid);
  }
  return command.run([&](std::string_view file) {
    return isolation::check_file(file, command.file_name(), level);
  });
}
