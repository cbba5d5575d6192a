#include "scripts.hpp"

#include <string>

#include "race_scripts.hpp"
#include "resource_scripts.hpp"
#include "scripted_chat.hpp"

namespace chat {

namespace {

using Member = ScriptedChat::Member;
constexpr core::NodeId first_server = ScriptedChat::first_server;
constexpr const char* darkroom = ScriptedChat::darkroom;
constexpr const char* alps = "alps";

// ---- For any core -------------------------------------------------------------------------------

void late_close(ScriptedChat& chat) {
  const Member pat = chat.enter("Pat", chat.second_server());
  const Member old = chat.enter("Ann", first_server);
  chat.post(pat);
  const Member ann = chat.enter("Ann", first_server, 1);
  chat.close(old);
  chat.post(pat);
  chat.settle();
  const Member phone = chat.enter("Ann", first_server, 2);
  chat.post(phone);
  chat.settle();
  chat.close(phone);
  chat.settle();
  chat.close(ann);
  chat.settle();
}

void two_rooms(ScriptedChat& chat) {
  const Member pat = chat.enter("Pat", first_server);
  const Member ann = chat.enter("Ann", chat.second_server());
  const Member bob = chat.connect("Bob", first_server);
  chat.join(bob, alps);
  chat.post(pat);
  chat.post(bob, 1, alps);
  chat.post(ann);
  chat.settle();
  chat.join(pat, alps);
  chat.request(pat, Leave{darkroom});
  chat.post(ann);
  chat.post(bob, 1, alps);
  chat.expect_rejection(pat, chat.draft(), Refusal::not_in_room);
  chat.settle();
}

void retries(ScriptedChat& chat) {
  const Member pat = chat.enter("Pat", first_server);
  const Member ann = chat.enter("Ann", chat.second_server());
  const Say first = chat.draft();
  chat.request(pat, first);
  chat.post(ann);
  chat.request(pat, first);
  chat.settle();
  const Say second = chat.draft();
  chat.pause_disks();
  chat.request(pat, second);
  chat.close(pat);
  chat.post(ann);
  const Member again = chat.enter("Pat", chat.second_server(), 2);
  chat.request(again, second);
  chat.resume_disks();
  chat.settle();
  chat.restart_all();
  const Member restarted = chat.enter("Pat", first_server, 4);
  chat.request(restarted, second);
  chat.settle();
  const Say newest = chat.draft();
  chat.request(restarted, newest);
  chat.request(restarted, newest);
  chat.settle();
}

void resume(ScriptedChat& chat) {
  const Member pat = chat.enter("Pat", first_server);
  chat.post(pat);
  chat.close(chat.enter("Ann", chat.second_server()));
  chat.post(pat, 7);
  chat.enter("Ann", chat.second_server(), 1);
  chat.settle();
  for (const std::optional<Number> after : {std::optional<Number>(), {0}, {8}, {99}}) {
    const Member bob = chat.enter("Bob", first_server, after);
    chat.settle();
    chat.close(bob);
  }
  chat.join(pat, darkroom, 6);
  chat.post(pat);
  chat.settle();
}

void join_during_write(ScriptedChat& chat) {
  const Member pat = chat.enter("Pat", first_server);
  chat.post(pat);
  chat.pause_disks();
  chat.post(pat);
  chat.enter("Bob", chat.second_server());
  chat.resume_disks();
  chat.post(pat);
  chat.settle();
}

void slow_consumer(ScriptedChat& chat) {
  const Member ann = chat.enter("Ann", first_server);
  const Member bob = chat.enter("Bob", first_server);
  chat.set_slow(bob, true);
  chat.post(ann, 2);
  chat.settle();
  chat.set_slow(bob, false);
  chat.settle();
  chat.join(ann, alps);
  chat.post(ann, 1, alps);
  chat.set_slow(bob, true);
  chat.join(bob, alps);
  const Member pat = chat.enter("Pat", first_server);
  chat.post(pat, 5);
  chat.settle();
  chat.set_slow(bob, false);
  chat.settle();
  const Member phone = chat.connect("Bob", first_server);
  chat.request(phone, Read{darkroom, {}});
  chat.set_slow(phone, true);
  chat.join(phone, darkroom);
  chat.close(phone);
  chat.post(ann);
  chat.settle();
}

void power_failure(ScriptedChat& chat) {
  const Member pat = chat.enter("Pat", first_server);
  chat.post(pat);
  chat.pause_disks();
  const Say lost = chat.draft();
  chat.request(pat, lost);
  chat.restart_all();
  chat.post(chat.enter("Ann", chat.second_server()));
  chat.request(chat.enter("Pat", first_server, 1), lost);
  chat.settle();
}

void history_pages(ScriptedChat& chat) {
  const Member pat = chat.enter("Pat", first_server);
  const Member bob = chat.connect("Bob", chat.second_server());
  chat.request(bob, Read{darkroom, {}});
  chat.post(pat, 5);
  for (const Number before : {0U, 1U, 2U, 5U, 6U, 7U, last_number}) {
    chat.request(bob, Read{darkroom, before});
  }
  chat.pause_disks();
  chat.post(pat);
  chat.request(bob, Read{darkroom, {}});
  chat.resume_disks();
  chat.settle();
}

void lagging_server(ScriptedChat& chat) {
  const Member ann = chat.enter("Ann", first_server);
  const Member bob = chat.enter("Bob", chat.second_server());
  chat.post(bob);
  chat.partition(chat.second_server());
  chat.post(ann, 4);
  chat.close(ann);
  chat.enter("Ann", chat.second_server(), 5);
  chat.post(bob);
  chat.heal();
  chat.settle();
  chat.deliver_duplicates(ScriptedChat::broker);
  chat.deliver_duplicates(chat.second_server());
  chat.settle();
  chat.crash(chat.second_server());
  chat.start(chat.second_server());
  const Member again = chat.enter("Bob", chat.second_server(), 6);
  chat.pause_disks();
  chat.post(again, 3);
  chat.deliver_duplicates(chat.second_server());
  chat.resume_disks();
  chat.settle();
}

void dead_server(ScriptedChat& chat) {
  chat.post(chat.enter("Pat", chat.second_server()));
  Member ann = chat.enter("Ann", first_server);
  chat.settle();
  chat.crash(chat.second_server());
  if (!chat.has_broker()) {
    chat.start(first_server);
    ann = chat.enter("Ann", first_server, 1);
  }
  chat.post(ann);
  chat.settle();
}

// ---- For the shipped core -----------------------------------------------------------------------

void size_limits(ScriptedChat& chat) {
  const std::string longest(Config{}.max_name_bytes, 'x');
  const Member pat = chat.enter("Pat", first_server);
  chat.request(pat, Say{darkroom, longest, 0, std::string(100, '.')});
  chat.expect_rejection(pat, Say{darkroom, "a", 0, std::string(101, '.')}, Refusal::too_long);
  chat.expect_rejection(pat, Say{darkroom, "b", 0, ""}, Refusal::invalid);
  for (const std::string& name : {std::string(), longest + "x"}) {
    chat.expect_rejection(pat, Say{darkroom, name, 0, "hello"}, Refusal::invalid);
    chat.expect_rejection(pat, Join{name, "Pat", {}, {}}, Refusal::invalid);
    chat.expect_rejection(chat.connect(name, first_server), Join{alps, name, {}, {}},
                          Refusal::invalid);
  }
  chat.join(pat, longest);
  chat.expect_rejection(pat, Join{alps, "Pat", {}, {}}, Refusal::too_many_rooms);
  chat.join(pat, darkroom, 1);
  chat.post(pat, 1, longest);
  const Member ann = chat.enter("Ann", chat.second_server());
  chat.join(ann, alps);
  chat.expect_rejection(ann, chat.draft(alps), Refusal::too_many_rooms);
  chat.set_disk_full(true);
  chat.expect_rejection(ann, chat.draft(), Refusal::no_space);
  chat.set_disk_full(false);
  chat.post(ann);
  chat.enter("Bob", first_server);
  chat.expect_rejection(chat.connect("Bob", ScriptedChat::broker), Leave{darkroom},
                        Refusal::no_server);
  chat.settle();
}

void rate_limit(ScriptedChat& chat) {
  const Member pat = chat.enter("Pat", first_server);
  const Member ann = chat.enter("Ann", first_server);
  for (int round = 0; round < 2; ++round) {
    chat.settle(1'000);  // exactly when the limit starts over
    chat.post(pat, 10);
    chat.expect_rejection(pat, chat.draft(), Refusal::too_fast);
    chat.post(ann);
  }
  chat.settle();
}

void trimmed_history(ScriptedChat& chat) {
  const Member pat = chat.enter("Pat", first_server);
  const Member bob = chat.enter("Bob", chat.second_server());
  const Say oldest = chat.draft();
  chat.request(pat, oldest);
  chat.set_slow(bob, true);
  chat.allow_closing(bob);
  chat.post(pat, 8);
  chat.request(pat, oldest);  // the room has dropped exactly this one
  chat.settle();
  chat.post(pat);
  chat.request(pat, oldest);
  for (const Number seen : {1U, 2U}) {
    Say late = chat.draft();
    late.seen = seen;
    chat.request(pat, late);
  }
  chat.set_slow(bob, false);
  chat.enter("Bob", chat.second_server(), 1);
  chat.request(pat, Read{darkroom, 6});
  chat.settle();
}

void broker_outage(ScriptedChat& chat) {
  const Member pat = chat.enter("Pat", first_server);
  const Member ann = chat.enter("Ann", chat.second_server());
  const Member bob = chat.connect("Bob", first_server);
  chat.post(pat);
  chat.crash(ScriptedChat::broker);
  chat.allow_closing(pat);
  chat.allow_closing(bob);
  chat.post(pat);
  const Member reader = chat.connect("Bob", chat.second_server());
  chat.allow_closing(reader);
  chat.request(reader, Read{darkroom, {}});
  chat.join(bob, alps);
  chat.wait(default_broker_timeout_ms);
  chat.expect_no_pending_requests();
  const Result timeout = Refused{alps, {}, Refusal::no_broker};
  chat.expect(chat.response() == timeout && !chat.is_open(bob), Rule::truthful_responses,
              "Bob's join timed out, but he was not rejected with no_broker and disconnected");
  chat.start(ScriptedChat::broker);
  chat.post(ann);
  chat.settle();
}

void steady_presence(ScriptedChat& chat) {
  chat.wait();
  const Member pat = chat.enter("Pat", first_server);
  chat.enter("Ann", chat.second_server());
  chat.settle();
  chat.expect_steady_presence();
  chat.deliver_duplicates(ScriptedChat::broker);
  chat.settle();
  chat.crash(ScriptedChat::broker);
  chat.start(ScriptedChat::broker);
  chat.post(pat);
  chat.settle();
}

void deleted_room(ScriptedChat& chat) {
  const Member pat = chat.enter("Pat", first_server);
  const Member ann = chat.connect("Ann", chat.second_server());
  chat.join(ann, alps);
  chat.post(ann, 1, alps);
  chat.post(pat, 9);  // so that a snapshot begins the room at message 2
  chat.crash(ScriptedChat::broker);
  chat.start(ScriptedChat::broker);
  chat.allow_closing(pat);
  const Member admin = chat.connect("an operator", ScriptedChat::broker);
  chat.pause_disks();
  chat.request(admin, Leave{darkroom, true});
  chat.expect_rejection(admin, Leave{darkroom, true}, Refusal::too_busy);
  chat.resume_disks();
  chat.settle();
  chat.expect_at_most(chat.messages_on_disk(), 1, "messages on disk after deleting darkroom");
  chat.post(chat.enter("Bob", chat.second_server()), 3);
  chat.enter("Pat", first_server, 2);
  chat.settle();
  chat.restart_all();
  const Member bob = chat.enter("Bob", first_server, 3);
  chat.back_up();
  chat.post(bob);
  chat.settle();
  chat.allow_closing(bob);
  chat.restore();
  chat.settle();
  chat.enter("Bob", first_server, 4);
  chat.settle();
}

void restored_backup(ScriptedChat& chat) {
  const Member pat = chat.enter("Pat", first_server);
  chat.post(pat);
  chat.back_up();
  chat.post(pat, 2);
  chat.allow_closing(pat);
  chat.partition(first_server);
  chat.restore();
  const Member ann = chat.enter("Ann", chat.second_server());
  chat.allow_closing(ann);
  chat.set_slow(ann, true);  // so that nobody receives a reused number before the reset
  chat.post(ann, 2);
  chat.heal();
  chat.settle();
  chat.set_slow(ann, false);
  chat.post(chat.enter("Pat", first_server, 3));
  chat.settle();
}

// ---- The list -----------------------------------------------------------------------------------

Options script_options() {
  Options options;
  options.shown_messages = 3;
  options.piece_messages = 2;
  options.snapshot_bytes = UINT32_MAX;
  return options;
}

sim::Script script_of(std::string_view name, void (*play)(ScriptedChat&), const Options& options,
                      const std::function<bool()>& uses_broker) {
  return {name, [=](sim::Transcript* transcript) {
            Options chosen = options;
            chosen.servers = uses_broker() ? 2 : 1;
            ScriptedChat chat(chosen, transcript);
            play(chat);
            return chat.result();
          }};
}

/// Runs the cases until one fails.
sim::Script script_of(std::string_view name, const std::vector<ScriptCase>& cases) {
  return {name, [=](sim::Transcript* transcript) {
            sim::ScriptedRun all;
            core::Digest hash;
            for (const ScriptCase& one : cases) {
              ScriptedChat chat(one.options, transcript);
              one.play(chat);
              sim::ScriptedRun run = chat.result();
              if (!run.result.noted.empty()) return run;
              all.result.events += run.result.events;
              all.result.simulated += run.result.simulated;
              all.result.hash = hash.add(run.result.hash).value();
              all.result.tallies = run.result.tallies;
            }
            return all;
          }};
}

std::vector<sim::Script> shared_scripts(const Options& options,
                                        const std::function<bool()>& uses_broker) {
  const auto script = [&](std::string_view name, void (*play)(ScriptedChat&)) {
    return script_of(name, play, options, uses_broker);
  };
  return {script("late-close", late_close),
          script("two-rooms", two_rooms),
          script("resume", resume),
          script("join-during-write", join_during_write),
          script("retries", retries),
          script("slow-consumer", slow_consumer),
          script("power-failure", power_failure),
          script("history-pages", history_pages),
          script("lagging-server", lagging_server),
          script("dead-server", dead_server)};
}

std::vector<sim::Script> resource_scripts() {
  const auto script = [](std::string_view name, void (*play)(ScriptedChat&), Options options) {
    options.enforces_limits = 1;
    return script_of(name, play, options, [] { return true; });
  };
  return {script("idle-traffic", resources::idle_traffic, {}),
          script("prompt-delivery", resources::prompt_delivery,
                 {.report_ms = 1'000, .silence_ms = 10'000, .piece_bytes = 300}),
          script("overload", resources::overload, {.max_waiting = 2}),
          script("compaction", resources::compaction,
                 {.kept_messages = 8, .piece_bytes = 200, .snapshot_bytes = 300}),
          script("full-room", resources::full_room, {}),
          script("crowded-room", resources::crowded_room, {}),
          script("late-heartbeat", resources::late_heartbeat, {})};
}

}  // namespace

std::vector<sim::Script> basic_scripts(const std::function<bool()>& uses_broker) {
  return shared_scripts(script_options(), uses_broker);
}

std::vector<sim::Script> broadcast_scripts() {
  Options options = script_options();
  options.history = 0;
  const auto script = [&](std::string_view name, void (*play)(ScriptedChat&)) {
    sim::Script made = script_of(name, play, options, [] { return false; });
    made.settings = {"history=0"};
    return made;
  };
  return {script("broadcast-late-close", late_close),
          script("broadcast-two-rooms", two_rooms),
          script("broadcast-power-failure", power_failure),
          script("broadcast-join-during-write", join_during_write),
          script("broadcast-retries", retries),
          script("broadcast-slow-consumer", slow_consumer)};
}

std::vector<sim::Script> all_scripts() {
  const auto always = [] { return true; };
  Options options = script_options();
  options.enforces_limits = 1;
  std::vector<sim::Script> scripts = shared_scripts(options, always);
  options.kept_messages = 8;
  options.max_text_bytes = 100;
  options.max_says_a_second = 10;
  options.max_joined = options.max_rooms = options.max_named = 2;
  scripts.push_back(script_of("size-limits", size_limits, options, always));
  scripts.push_back(script_of("rate-limit", rate_limit, options, always));
  scripts.push_back(script_of("trimmed-history", trimmed_history, options, always));
  scripts.push_back(script_of("broker-outage", broker_outage, options, always));
  scripts.push_back(script_of("steady-presence", steady_presence, options, always));
  options.snapshot_bytes = 1;
  options.lost_disks = 1;  // so that the checker accepts a reset
  scripts.push_back(script_of("deleted-room", deleted_room, options, always));
  scripts.push_back(script_of("restored-backup", restored_backup, options, always));
  for (sim::Script& script : resource_scripts()) scripts.push_back(std::move(script));
  scripts.push_back(script_of("races", race_cases()));
  scripts.push_back(script_of("boundaries", resources::boundary_cases()));
  return scripts;
}

}  // namespace chat
