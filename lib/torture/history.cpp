#include "history.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <fstream>
#include <iterator>
#include <stdexcept>
#include <string_view>

#include "core/overloaded.hpp"
#include "net/json_object.hpp"
#include "process/process.hpp"
#include "programs.hpp"

namespace torture {

namespace {

// How `linearize` exits, beside 0.
constexpr int not_linearizable = 1;
constexpr int not_decided = 2;

std::string json_of(const check::Value& value) {
  return value.text ? wire::json_quoted(*value.text) : "null";
}

struct Words {
  std::string_view f;
  std::string value;  // JSON
};

Words words_of(const check::KeyValue::Action& action) {
  return std::visit(
      core::Overloaded{
          [](const check::Read& read) {
            return Words{"get", json_of(read.found.value_or(check::Value()))};
          },
          [](const check::Write& write) { return Words{"put", json_of(write.value)}; },
          [](const check::Append& append) {
            return Words{"append", wire::json_quoted(append.text)};
          },
          [](const check::CompareAndSet& cas) {
            return Words{"cas", fmt::format("[{},{}]", json_of(cas.from), json_of(cas.to))};
          },
      },
      action);
}

struct Event {
  core::Instant at;
  std::string line;
};

class Writer {
 public:
  explicit Writer(core::Instant begin) : begin_(begin) {}

  void write(const Deed& deed) {
    add(deed, deed.called, "invoke");
    if (deed.outcome != Deed::Outcome::open) add(deed, deed.ended, name_of(deed.outcome));
  }

  /// By time; what one client did, in its order.
  std::string take() {
    std::ranges::stable_sort(events_, {}, &Event::at);
    std::string text;
    for (const Event& event : events_) text += event.line + "\n";
    return text;
  }

 private:
  static std::string_view name_of(Deed::Outcome outcome) {
    if (outcome == Deed::Outcome::ok) return "ok";
    return outcome == Deed::Outcome::fail ? "fail" : "info";
  }

  void add(const Deed& deed, core::Instant at, std::string_view type) {
    const Words words = words_of(deed.action);
    const auto ns = std::chrono::nanoseconds(at - begin_).count();
    events_.push_back({at, net::ObjectText()
                               .number("process", deed.process)
                               .text("type", type)
                               .text("f", words.f)
                               .text("key", deed.key)
                               .json("value", words.value)
                               .json("time", std::to_string(ns))
                               .take()});
  }

  core::Instant begin_;
  std::vector<Event> events_;
};

}  // namespace

std::optional<sim::Finding> judge_history(std::vector<Deed> deeds, core::Instant begin,
                                          const std::filesystem::path& folder) {
  const std::filesystem::path history = folder / "history.jsonl";
  std::ranges::stable_sort(deeds, {}, &Deed::called);
  Writer writer(begin);
  for (const Deed& deed : deeds) writer.write(deed);
  std::ofstream(history) << writer.take();
  // A store at its weakest level leaves every write open. The round checks that some succeeded.
  if (std::ranges::count(deeds, Deed::Outcome::ok, &Deed::outcome) == 0) return {};

  const std::filesystem::path said = folder / "linearize.txt";
  const int out = open(said.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  const std::string linearize = find_program(TORTURE_LINEARIZE);
  const int status = lab::run_command({linearize, history.string(), "--model", "kv"}, folder, out);
  close(out);
  if (status == 0) return {};
  std::ifstream in(said);
  std::string text{std::istreambuf_iterator<char>(in), {}};
  text.erase(text.find_last_not_of('\n') + 1);
  if (status != not_linearizable && status != not_decided) throw std::runtime_error(text);
  return sim::Finding{status == not_decided ? undecided : "linearizable", text};
}

}  // namespace torture
