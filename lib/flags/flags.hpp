// The flags of a program. CLI11 does the work, and only flags.cpp includes it: a compiler takes
// longer over it than over most programs.
//
//   int main(int argc, char** argv) {
//     flags::Flags flags("A worker: takes tasks from a queue and does them");
//     flags.add("--concurrency", config.concurrency, {1, 100}, "Tasks at a time");
//     flags.turn("--no-extend", config.extend, false, "Let leases run out");
//     if (const auto ended = flags.parse(argc, argv)) return *ended;
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace flags {

/// The smallest and the largest value that a number may have.
template <class Number>
struct Range {
  Number low = 0;
  Number high = std::numeric_limits<Number>::max();
};

/// What a text must be: `kind` stands for it in the help, such as "NAME"; wrong(text) gives a
/// sentence, or nothing.
struct Rule {
  std::string kind;
  std::function<std::string(const std::string&)> wrong;
};

/// What a variable holds when it is added is the default. The help shows it unless it is empty.
class Flags {
 public:
  /// `about` stands above the help.
  explicit Flags(const std::string& about);
  ~Flags();
  Flags(const Flags&) = delete;
  Flags& operator=(const Flags&) = delete;

  void add(const std::string& name, std::string& value, const std::string& about,
           const Rule& rule = {});
  /// May be given any number of times.
  void add(const std::string& name, std::vector<std::string>& values, const std::string& about,
           const Rule& rule = {});
  void add(const std::string& name, std::uint16_t& value, Range<std::uint16_t> range,
           const std::string& about);
  void add(const std::string& name, std::uint32_t& value, Range<std::uint32_t> range,
           const std::string& about);
  void add(const std::string& name, std::uint64_t& value, Range<std::uint64_t> range,
           const std::string& about);
  void add(const std::string& name, double& value, Range<double> range, const std::string& about);

  /// A flag without a value, which sets the variable to `to`.
  void turn(const std::string& name, bool& variable, bool to, const std::string& about);

  /// The help shows `what` as the default: for values that follow from others.
  void default_is(const std::string& name, const std::string& what);
  /// After parse(), or in a check.
  bool given(const std::string& name) const;

  /// Checks the valid values together, and gives an error or "". The last check added runs first.
  void check(std::function<std::string()> wrong);

  /// Reads the command line. Gives an exit code when the program is to end, because its help was
  /// asked for or something is wrong; it has been printed then.
  std::optional<int> parse(int argc, const char* const* argv);

 private:
  struct Parser;
  std::unique_ptr<Parser> parser_;
};

}  // namespace flags
