#include "sim/plan.hpp"

#include <algorithm>
#include <concepts>
#include <optional>
#include <set>

#include "sim/text.hpp"
#include "wire/file_text.hpp"

namespace sim {
namespace {

constexpr std::string_view first_line = "sim-plan 1";
constexpr std::uint64_t max_plan_bytes = 64 << 20;
constexpr std::size_t max_plan_lines = 100'000;
constexpr core::Duration max_time = std::chrono::hours(1);
constexpr std::uint32_t million = 1'000'000;

using Checked = std::optional<std::string>;  // what is wrong

bool is_length(core::Duration value) { return value >= core::Duration(0) && value <= max_time; }

/// What any action may have: a length of time, a rate in millionths.
template <class A>
Checked check_common(const A& action) {
  if constexpr (requires { action.lasts; }) {
    if (!is_length(action.lasts)) return "for= is from 0s to an hour";
  }
  if constexpr (requires { action.down; }) {
    if (!is_length(action.down)) return "down= is from 0s to an hour";
  }
  if constexpr (requires { action.delay; }) {
    const std::optional<core::Duration> delay = action.delay;
    if (delay && !is_length(*delay)) return "delay= is from 0s to an hour";
  }
  if constexpr (requires {
                  { action.ppm } -> std::same_as<const std::uint32_t&>;
                }) {
    if (action.ppm > million) return "ppm= is from 0 to 1000000";
  }
  return std::nullopt;
}

Checked check(const ClockRate& action) {
  if (action.ppm < -500'000 || action.ppm > 500'000) return "ppm= is from -500000 to 500000";
  return std::nullopt;
}

Checked check(const ClockJump& action) {
  if (!is_length(action.by) && !is_length(-action.by)) return "by= is at most an hour";
  return std::nullopt;
}

Checked check(const DelayMessage& action) {
  if (!is_length(action.by)) return "by= is from 0s to an hour";
  return std::nullopt;
}

Checked check(const SlowDisk& action) {
  if (action.factor < 1 || action.factor > 10'000) return "factor= is from 1 to 10000";
  return std::nullopt;
}

template <class A>
Checked check(const A&) {
  return std::nullopt;
}

Checked check_action(const Action& action) {
  return std::visit(
      [](const auto& held) {
        const Checked common = check_common(held);
        return common ? common : check(held);
      },
      action);
}

Checked check_conditions(const Conditions& c) {
  for (const core::Duration value :
       {c.turn_max, c.client_min, c.client_max, c.peer_min, c.peer_max, c.sync_min, c.sync_max}) {
    if (!is_length(value)) return "every time is from 0s to an hour";
  }
  if (c.client_min > c.client_max || c.peer_min > c.peer_max || c.sync_min > c.sync_max) {
    return "a min is above its max";
  }
  if (c.batch_max < 1 || c.batch_max > 10'000) return "batch_max is from 1 to 10000";
  return std::nullopt;
}

/// `12s #4 ` in front of what happens.
bool read_head(TextReader& in, Line& line) {
  core::Duration at{};
  in.skip_spaces();
  if (!in.duration(at)) return false;
  if (!is_length(at)) return in.fail("a time is from 0s to an hour");
  line.at = core::Instant(at);
  if (!in.expect('#') || !in.number(UINT64_MAX, line.stream)) return false;
  in.skip_spaces();
  return true;
}

/// `1: work`, after the word `client`. Only the system can tell whether the work is valid.
bool read_ask(TextReader& in, Ask& ask) {
  in.set_example([] { return std::string("1s #1 client 1: REQUEST"); });
  if (!Text<ClientId>::read(in, ask.client) || !in.expect(':')) return false;
  in.skip_spaces();
  ask.work = in.rest();
  return true;
}

std::expected<Line, std::string> parse_line(std::string_view text) {
  Line line;
  TextReader in(text);
  in.set_example([] { return "1s #1 " + Text<Crash>::example(); });
  if (!read_head(in, line)) return std::unexpected(in.error());
  if (in.take_word("client")) {
    if (!read_ask(in, line.action.emplace<Ask>())) return std::unexpected(in.error());
    return line;
  }
  if (!Text<Action>::read(in, line.action) || !in.at_end()) return std::unexpected(in.error());
  if (const Checked wrong = check_action(line.action)) return std::unexpected(*wrong);
  return line;
}

/// Up to the first `//` outside a quoted string.
std::string_view without_comment(std::string_view line) {
  bool is_quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (is_quoted && line[i] == '\\') {
      ++i;
    } else if (line[i] == '"') {
      is_quoted = !is_quoted;
    } else if (!is_quoted && line.substr(i).starts_with("//")) {
      return line.substr(0, i);
    }
  }
  return line;
}

/// Reads a plan line by line. A header line may not be missing or stand twice: they stand in their
/// order.
class PlanParser {
 public:
  std::expected<Plan, std::string> parse(std::string_view text) {
    if (text.size() > max_plan_bytes) return std::unexpected("the plan is longer than 64 MiB");
    const auto plain = wire::file_text(text);
    if (!plain) return std::unexpected(std::string(plain.error()));
    text = *plain;
    const char line_end = text.contains('\n') ? '\n' : '\r';
    while (!text.empty() && error_.empty()) {
      const std::size_t end = std::min(text.find(line_end), text.size());
      std::string_view line = without_comment(text.substr(0, end));
      constexpr std::string_view blanks = " \t\r";
      line.remove_prefix(std::min(line.find_first_not_of(blanks), line.size()));
      line = line.substr(0, line.find_last_not_of(blanks) + 1);
      text.remove_prefix(std::min(end + 1, text.size()));
      ++number_;
      if (!line.empty()) take(line);
    }
    if (error_.empty() && header_ < header_lines.size()) {
      fail("the plan ends before the header line `" + std::string(header_lines.at(header_)) + "`");
    }
    if (error_.empty() && !ended()) {
      fail("a plan must finish with `heal` or `end`. Example: 60s #999 end");
    }
    if (!error_.empty()) return std::unexpected(error_);
    return std::move(plan_);
  }

 private:
  void fail(const std::string& what) {
    if (error_.empty()) error_ = "line " + std::to_string(number_) + ": " + what;
  }

  void take(std::string_view line) {
    if (header_ == header_lines.size()) {
      auto parsed = parse_line(line);
      if (!parsed) return fail(parsed.error());
      return append(std::move(*parsed));
    }
    take_header(line);
    ++header_;
  }

  void take_header(std::string_view line) {
    TextReader in(line);
    switch (header_) {
      case 0:
        if (line != first_line) fail("a plan begins with \"" + std::string(first_line) + "\"");
        return;
      case 1:
        if (!in.take_word("system")) return fail("expected `system NAME`. Example: system queue");
        plan_.system = in.rest();
        return;
      case 2:
        in.set_example([] { return std::string("seed 1"); });
        if (!in.take_word("seed")) return fail("expected `seed N`. Example: seed 1");
        if (!in.number(UINT64_MAX, plan_.seed) || !in.at_end()) fail(in.error());
        return;
      case 3:
        plan_.options = line;
        return;
      default: {
        auto conditions = from_text<Conditions>(line, Omitted::defaulted);
        if (!conditions) return fail(conditions.error());
        plan_.conditions = *conditions;
        if (const Checked wrong = check_conditions(plan_.conditions)) fail(*wrong);
      }
    }
  }

  bool ended() const {
    if (plan_.lines.empty()) return false;
    const Action& last = plan_.lines.back().action;
    return std::holds_alternative<Heal>(last) || std::holds_alternative<EndRun>(last);
  }

  void append(Line line) {
    if (plan_.lines.size() == max_plan_lines) return fail("a plan has at most 100000 lines");
    if (ended()) return fail("no line may follow `heal` or `end`");
    if (!plan_.lines.empty() && line.at < plan_.lines.back().at) {
      return fail("lines must be sorted by time");
    }
    if (!streams_.insert(line.stream).second) {
      return fail("the stream #" + std::to_string(line.stream) +
                  " is already used by another line");
    }
    plan_.lines.push_back(std::move(line));
  }

  Plan plan_;
  std::set<std::uint64_t> streams_;
  std::uint64_t number_ = 0;
  static constexpr std::array<std::string_view, 5> header_lines = {
      first_line, "system NAME", "seed N", "options{}", "conditions{}"};

  std::size_t header_ = 0;  // header lines read
  std::string error_;
};

}  // namespace

std::string print(const Action& action) { return to_text(action); }

std::string print(const Line& line) {
  std::string out = to_text(line.at) + " #" + std::to_string(line.stream) + " ";
  if (const auto* ask = std::get_if<Ask>(&line.action)) {
    return out + "client " + std::to_string(ask->client.value) + ": " + ask->work;
  }
  return out + print(line.action);
}

Action cut_short(Action action, core::Duration limit) {
  const auto shorten = [&](auto& fault) {
    if constexpr (requires { fault.lasts; }) fault.lasts = std::min(fault.lasts, limit);
    if constexpr (requires { fault.down; }) fault.down = std::min(fault.down, limit);
  };
  std::visit(shorten, action);
  return action;
}

Line as_run(Line line, const std::vector<Line>& lines) {
  const auto heal = std::ranges::find_if(
      lines, [](const Line& one) { return std::holds_alternative<Heal>(one.action); });
  if (heal != lines.end()) line.action = cut_short(std::move(line.action), heal->at - line.at);
  return line;
}

std::string print(const Plan& plan) {
  std::string out(first_line);
  out += "\nsystem " + plan.system + "\nseed " + std::to_string(plan.seed) + "\n" + plan.options +
         "\n" + to_text(plan.conditions) + "\n";
  for (const Line& line : plan.lines) out += print(line) + "\n";
  return out;
}

std::expected<Plan, std::string> parse_plan(std::string_view text) {
  return PlanParser().parse(text);
}

}  // namespace sim
