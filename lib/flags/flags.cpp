#include "flags/flags.hpp"

#include <CLI/CLI.hpp>
#include <deque>
#include <utility>

namespace flags {

struct Flags::Parser {
  explicit Parser(const std::string& about) : app(about) {}

  CLI::App app;
  std::deque<std::function<std::string()>> checks;
};

namespace {

void add_text(CLI::App& app, const std::string& name, auto& value, const std::string& about,
              const Rule& rule) {
  CLI::Option* option = app.add_option(name, value, about);
  if (!value.empty()) option->capture_default_str();
  if (rule.wrong) option->check(CLI::Validator(rule.wrong, rule.kind));
}

/// CLI::Range would let "nan" pass.
CLI::Validator within(Range<double> range) {
  const std::string wanted = "a number from " + CLI::detail::to_string(range.low) + " to " +
                             CLI::detail::to_string(range.high);
  return {[range, wanted](const std::string& text) {
            double number = 0;
            const bool good = CLI::detail::lexical_cast(text, number) && number >= range.low &&
                              number <= range.high;
            return good ? std::string() : "expected " + wanted;
          },
          "NUMBER"};
}

template <class Number>
void add_number(CLI::App& app, const std::string& name, Number& value, Range<Number> range,
                const std::string& about) {
  CLI::Option* option = app.add_option(name, value, about)->capture_default_str();
  if (range.low != 0 || range.high != std::numeric_limits<Number>::max()) {
    option->check(CLI::Range(range.low, range.high));
  } else {
    // CLI11 would read -1 as the largest number, and its own message prints a 309-digit limit.
    const auto wrong = [](const std::string& text) -> std::string {
      return CLI::NonNegativeNumber(text).empty() ? "" : "expected an integer, 0 or more";
    };
    option->check(CLI::Validator(wrong, ""));
  }
}

}  // namespace

Flags::Flags(const std::string& about) : parser_(std::make_unique<Parser>(about)) {}
Flags::~Flags() = default;

void Flags::add(const std::string& name, std::string& value, const std::string& about,
                const Rule& rule) {
  add_text(parser_->app, name, value, about, rule);
}

void Flags::add(const std::string& name, std::vector<std::string>& values, const std::string& about,
                const Rule& rule) {
  add_text(parser_->app, name, values, about, rule);
}

void Flags::add(const std::string& name, std::uint16_t& value, Range<std::uint16_t> range,
                const std::string& about) {
  add_number(parser_->app, name, value, range, about);
}

void Flags::add(const std::string& name, std::uint32_t& value, Range<std::uint32_t> range,
                const std::string& about) {
  add_number(parser_->app, name, value, range, about);
}

void Flags::add(const std::string& name, std::uint64_t& value, Range<std::uint64_t> range,
                const std::string& about) {
  add_number(parser_->app, name, value, range, about);
}

void Flags::add(const std::string& name, double& value, Range<double> range,
                const std::string& about) {
  parser_->app.add_option(name, value, about)->check(within(range))->capture_default_str();
}

void Flags::turn(const std::string& name, bool& variable, bool to, const std::string& about) {
  parser_->app.add_flag_callback(name, [&variable, to] { variable = to; }, about);
}

void Flags::default_is(const std::string& name, const std::string& what) {
  parser_->app.get_option(name)->default_str(what);
}

bool Flags::given(const std::string& name) const { return parser_->app.count(name) > 0; }

void Flags::check(std::function<std::string()> wrong) {
  parser_->checks.push_front(std::move(wrong));
}

std::optional<int> Flags::parse(int argc, const char* const* argv) {
  try {
    parser_->app.parse(argc, argv);
    for (const auto& wrong : parser_->checks) {
      if (const std::string sentence = wrong(); !sentence.empty()) {
        throw CLI::ValidationError(sentence);
      }
    }
  } catch (const CLI::ParseError& error) {
    return parser_->app.exit(error);
  }
  return std::nullopt;
}

}  // namespace flags
