#include "race_scripts.hpp"

#include <cstdint>
#include <string>

namespace chat {

namespace {

enum class Operation : std::uint8_t { deletion, reset, snapshot };

/// What becomes of the writes that are in flight after the racing requests.
enum class Ending : std::uint8_t { in_order, log_first, power_failure };

class Race {
 public:
  /// A snapshot has a room before the darkroom and a room after it.
  explicit Race(ScriptedChat& chat)
      : chat_(chat),
        pat_(enter("Pat", first_server)),
        ann_(enter("Ann", chat.second_server())),
        admin_(chat.connect("", ScriptedChat::broker)) {
    chat_.allow_closing(admin_);
    for (const char* room : {"alps", "lakes"}) {
      chat_.join(pat_, room);
      chat_.post(pat_, 2, room);
    }
    chat_.post(pat_, 3);
    chat_.back_up();
    chat_.post(pat_);
    last_post_ = chat_.draft();
    chat_.pause_disks();
  }

  /// Starts the operation, and completes `progress` of its writes.
  void begin(Operation operation, int progress) {
    if (operation == Operation::reset) {
      chat_.restore();
      chat_.wait(heartbeat_ms);  // which reports the lost message
    }
    chat_.send(pat_, last_post_);
    if (operation == Operation::deletion) delete_darkroom();
    if (operation == Operation::snapshot) chat_.finish_writes(core::Lane::control);
    for (; progress > 0; --progress) {
      if (operation == Operation::snapshot) {
        chat_.finish_writes(core::Lane::bulk);
      } else {
        chat_.finish_writes(core::Lane::control, 1);
      }
    }
  }

  void delete_darkroom() { chat_.send(admin_, Leave{darkroom, true}); }

  /// A new post, a retry through the other server, two joins, a read and the heartbeats.
  void send_requests() {
    chat_.send(ann_, chat_.draft());
    const Member phone = enter("Pat", chat_.second_server());
    chat_.send(phone, last_post_);
    const Member bob = enter("Bob", first_server);
    chat_.send(bob, Read{darkroom, {}});
    chat_.wait(heartbeat_ms);
  }

  void end(Ending ending) {
    if (ending == Ending::power_failure) {
      chat_.crash(ScriptedChat::broker);
      chat_.start(ScriptedChat::broker);
    }
    if (ending == Ending::log_first) {
      chat_.finish_writes(core::Lane::control);
      chat_.wait(retry_ms);
      const Member bob = enter("Bob", chat_.second_server());
      for (std::uint32_t posts = 0; posts <= kept_messages; ++posts) {
        chat_.send(bob, chat_.draft());  // so the room drops what a snapshot has yet to write
        chat_.finish_writes(core::Lane::control);
      }
    }
    chat_.resume_disks();
    chat_.settle(retry_ms);
  }

  /// New clients must see what is on the disk, both before and after a restart.
  void check_history() {
    read_all_rooms();
    chat_.restart_all();
    chat_.post(read_all_rooms());
    chat_.settle(heartbeat_ms);
  }

  static constexpr std::uint32_t kept_messages = 4;

 private:
  using Member = ScriptedChat::Member;
  static constexpr core::NodeId first_server = ScriptedChat::first_server;
  static constexpr const char* darkroom = ScriptedChat::darkroom;
  static constexpr std::uint32_t heartbeat_ms = Options{}.report_ms;
  static constexpr std::uint32_t retry_ms = Options{}.ask_again_ms + 2 * heartbeat_ms;

  Member enter(const std::string& name, core::NodeId server) {
    Member member = chat_.connect(name, server);
    chat_.allow_closing(member);
    chat_.join(member, darkroom);
    return member;
  }

  Member read_all_rooms() {
    Member reader = chat_.connect("Eve", first_server);
    for (const char* room : {"alps", darkroom, "lakes"}) {
      chat_.request(reader, Join{room, reader.name, {}, 0});
      chat_.request(reader, Read{room, {}});
    }
    chat_.settle(2 * heartbeat_ms);
    return reader;
  }

  ScriptedChat& chat_;
  Member pat_;
  Member ann_;
  Member admin_;
  Say last_post_;
};

void add_cases(Operation operation, int writes, std::vector<ScriptCase>& cases) {
  // A snapshot is due once a room drops a message, and writes two messages at a time.
  const Options options{.kept_messages = Race::kept_messages,
                        .shown_messages = 3,
                        .piece_bytes = 150,
                        .snapshot_bytes = 1,
                        .lost_disks = 1,  // so that the checker accepts a reset
                        .enforces_limits = 1};
  for (int progress = 0; progress <= writes; ++progress) {
    for (const bool also_deletes : {false, true}) {
      for (const Ending ending : {Ending::in_order, Ending::log_first, Ending::power_failure}) {
        const auto play = [=](ScriptedChat& chat) {
          Race race(chat);
          race.begin(operation, progress);
          if (also_deletes) race.delete_darkroom();
          race.send_requests();
          race.end(ending);
          race.check_history();
        };
        cases.push_back({play, options});
      }
    }
  }
}

}  // namespace

std::vector<ScriptCase> race_cases() {
  std::vector<ScriptCase> cases;
  add_cases(Operation::deletion, 2, cases);
  add_cases(Operation::reset, 1, cases);
  add_cases(Operation::snapshot, 5, cases);
  return cases;
}

}  // namespace chat
