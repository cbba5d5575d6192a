#include "story.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <deque>
#include <optional>
#include <utility>

#include "child/prints.hpp"
#include "gtest/gtest.h"
#include "sim/report.hpp"
#include "wire/to_json.hpp"

namespace exercise {

namespace {

using Kind = sim::Moment::Kind;

constexpr std::size_t max_kept_events = 60;
constexpr std::size_t told_of_summary = 8;
constexpr std::string_view reply_mark = "  -> ";

/// Of the current test, up to its first failure.
struct Story {
  sim::Report report;
  std::vector<sim::Moment> summarized;  // the last events of the summary in progress
  bool is_summarizing = false;
  std::string expected;
  std::string got;
  std::string advice;
  sim::Outputs outputs;
  sim::OutputId rejected;
  std::optional<sim::Moment> marked;
  bool has_failed = false;
};

Story& story() {
  static Story current;
  return current;
}

void write_story_line(std::string_view text) {
  std::fputs("| ", stdout);
  std::fwrite(text.data(), 1, text.size(), stdout);
  std::fputc('\n', stdout);
  std::fflush(stdout);
}

void tell_end_of_summary() {
  std::deque<std::string> lines;
  for (const sim::Moment& event : story().summarized) {
    if (!event.text.empty()) lines.push_back(event.text);
    if (lines.size() > told_of_summary) lines.pop_front();
  }
  if (!lines.empty()) write_story_line("the last of those events:");
  std::ranges::for_each(lines, write_story_line);
}

/// Equal messages that directly follow each other share an arrow, except for the rejected output.
void fold_repeats(std::vector<sim::Moment>& events) {
  const auto is_repeat = [rejected = story().rejected](const sim::Moment& a, const sim::Moment& b) {
    return a.arrows.size() == 1 && !a.text.empty() && a.text == b.text &&
           !sim::shows(a.arrows, rejected) && !sim::shows(b.arrows, rejected);
  };
  std::vector<sim::Moment> folded;
  for (auto first = events.begin(); first != events.end();) {
    const auto end = std::find_if_not(first + 1, events.end(), std::bind_front(is_repeat, *first));
    folded.push_back(*first);
    if (end - first > 1)
      folded.back().arrows[0].label += " (" + std::to_string(end - first) + " times)";
    first = end;
  }
  events = std::move(folded);
}

/// The story so far, with its mark.
sim::Report marked_report() {
  sim::Report marked = report();
  std::vector<sim::Moment>& events = marked.events;
  events.insert(events.end(), story().summarized.begin(), story().summarized.end());
  fold_repeats(events);
  const auto is_rejected = [&](const sim::Moment& one) {
    return sim::shows(one.arrows, story().rejected);
  };
  const auto told = std::ranges::find_if(events, is_rejected);
  marked.cause = told - events.begin();
  if (told != events.end()) return marked;
  const core::Instant at = events.empty() ? core::Instant() : events.back().at;
  const std::string row = story().expected.empty() ? "the test checks what has happened so far"
                                                   : "expected: " + story().expected;
  events.push_back(story().marked.value_or(sim::Moment{at, row, Kind::missing}));
  return marked;
}

/// The story has been printed already, so this repeats the rejected output.
void tell_mark(const sim::Report& marked) {
  for (const sim::Moment& event : marked.events) {
    for (const sim::Arrow& arrow : event.arrows) {
      if (arrow.shows(story().rejected))
        write_story_line("^ " + marked.mark_text(story().rejected) + ": " + arrow.label);
    }
  }
}

std::string json_of(sim::Report marked, std::string message) {
  const Story& failed = story();
  std::ranges::replace(message, '\n', ' ');
  if (!failed.expected.empty())
    message = "Expected: " + failed.expected + "; but got: " + failed.got;
  marked.extra = {{"expected", wire::json_quoted(failed.expected)},
                  {"got", wire::json_quoted(failed.got)},
                  {"advice", wire::json_quoted(failed.advice)}};
  return marked.json({"", message, {}, {.rejected = failed.rejected}}, marked.events.back().at);
}

class PrintsListener final : public testing::EmptyTestEventListener {
 public:
  explicit PrintsListener(bool prints_reports) : prints_reports_(prints_reports) {}

 private:
  void OnTestStart(const testing::TestInfo& test) override {
    story() = {};
    name_ = test.name();
  }
  void OnTestPartResult(const testing::TestPartResult& result) override {
    tell_prints();
    if (!result.failed() || std::exchange(story().has_failed, true)) return;
    tell_end_of_summary();
    const sim::Report marked = marked_report();
    tell_mark(marked);
    if (!prints_reports_) return;
    std::printf("{\"test\":\"%s\",\"report\":%s}\n", name_.c_str(),
                json_of(marked, result.message()).c_str());
  }
  void OnTestEnd(const testing::TestInfo&) override { tell_prints(); }

  bool prints_reports_;
  std::string name_;
};

/// GoogleTest writes its --gtest_output only after the last test, which a crash would prevent. This
/// also writes it before each test, with a property that says which tests have run.
class ProgressListener final : public testing::EmptyTestEventListener {
  void OnTestStart(const testing::TestInfo&) override {
    testing::Test::RecordProperty("progress", "started");
    testing::UnitTest& tests = *testing::UnitTest::GetInstance();
    if (auto* writer = tests.listeners().default_xml_generator())
      writer->OnTestIterationEnd(tests, 0);
  }
  void OnTestEnd(const testing::TestInfo&) override {
    testing::Test::RecordProperty("progress", "ended");
  }
};

}  // namespace

sim::Report& report() { return story().report; }

sim::Outputs& Fixture::outputs() { return story().outputs; }

void tell(sim::Moment event) {
  const bool is_summarized = story().is_summarizing;
  if (!is_summarized && !event.text.empty()) {
    tell_prints();
    write_story_line(event.text);
  }
  std::vector<sim::Moment>& events = is_summarized ? story().summarized : report().events;
  const bool is_broadcast =
      event.text.empty() && event.arrows.size() == 1 && !events.empty() &&
      events.back().text.empty() && events.back().arrows[0].from == event.arrows[0].from &&
      events.back().arrows[0].label == event.arrows[0].label &&
      std::ranges::count(events.back().arrows, event.arrows[0].to, &sim::Arrow::to) == 0;
  if (is_broadcast) return events.back().arrows.push_back(event.arrows[0]);
  if (events.size() == max_kept_events) {
    events.erase(events.begin());
    ++report().omitted;
  }
  events.push_back(std::move(event));
}

void tell(std::string_view event) {
  tell({report().events.empty() ? core::Instant() : report().events.back().at, std::string(event)});
}

void tell_arrow(const std::string& from, const std::string& to, const std::string& label,
                const std::string& event) {
  tell({{}, event, Kind::message, {{from, to, label}}});
}

void tell_at(const std::string& actor, const std::string& event) {
  tell({{}, event, Kind::note, {}, actor});
}

sim::OutputId tell_reply(const std::string& from, const std::string& to, const std::string& reply,
                         sim::Origin origin) {
  if (origin.output == sim::OutputId{}) {
    story().outputs.each(sim::OutputKind::reply, std::array{0},
                         [&](int) { origin.output = story().outputs.current(); });
  }
  tell({{},
        std::string(reply_mark) + reply,
        Kind::message,
        {{.from = from, .to = to, .label = reply, .origins = {origin}}}});
  return origin.output;
}

void tell_no_reply(const std::string& from) {
  tell({{}, std::string(reply_mark) + "no reply", Kind::note, {}, from, "no reply"});
}

void Fixture::summarize(std::string_view summary, const std::function<void()>& steps) {
  tell(summary);
  const bool is_nested = std::exchange(story().is_summarizing, true);
  steps();
  story().is_summarizing = is_nested;
  if (!is_nested) story().summarized.clear();
}

void mark(const sim::Moment& event) {
  story().marked = event;
  story().rejected = event.arrows.empty() ? sim::OutputId{} : event.arrows[0].origins.at(0).output;
}

void tell_prints(std::string_view who) {
  const std::string printed = child::take_prints();
  for (std::string_view rest = printed; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    write_story_line("    " + std::string(who) + " printed: " + std::string(line));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
  }
}

bool expect(bool holds, std::string_view expected, std::string_view got, std::string_view advice,
            sim::OutputId rejected) {
  if (holds) return true;
  if (!story().marked) story().rejected = rejected;
  story().expected = expected;
  story().got = got;
  story().advice = advice;
  ADD_FAILURE() << "expected: " << expected << "\nbut got:  " << got << "\n" << advice;
  return false;
}

void show_prints_in_tests(bool prints_reports) {
  // The prints belong before the message, so the listener goes before GoogleTest's own printer.
  testing::TestEventListeners& listeners = testing::UnitTest::GetInstance()->listeners();
  testing::TestEventListener* printer = listeners.Release(listeners.default_result_printer());
  listeners.Append(new PrintsListener(prints_reports));
  listeners.Append(printer);
  listeners.Append(new ProgressListener);
}

}  // namespace exercise
