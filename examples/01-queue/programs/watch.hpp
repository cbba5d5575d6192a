// Who works, and what went wrong lately: what the live page shows beside the core's own views.
//
// It is seen from outside, in what clients ask and are told. So it is the same for every core, and
// says nothing that a crash could undo. A restart forgets it.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>

#include "../core/messages.hpp"
#include "core/contract.hpp"

namespace queue {

/// A task in a worker's hands.
struct HeldTask {
  TaskId task;
  std::string queue;
  std::string worker;
  LeaseToken lease;
  std::uint32_t attempt = 0;
  std::uint32_t max_attempts = 0;
  core::UnixTime heard_at;    // when the worker took it, or last asked for more time
  core::UnixTime expires_at;  // the end of the lease,
  core::Instant until;        // and the same by the clock that does not jump
  core::Bytes payload;
};

struct KnownWorker {
  std::string name;
  std::string queue;         // from which it took or wanted a task last
  core::UnixTime heard_at;   // when it last asked for anything
  std::uint32_t asking = 0;  // its lease requests that wait for a task
};

/// How an attempt went, of a task whose first one failed.
enum class Turn : std::uint8_t {
  expired,    // its worker said nothing until the lease was over
  returned,   // its worker could not do it
  leased,     // a worker tries again
  completed,  // at last
  late,       // somebody says that it is done, and has it no longer
  shared,     // a worker gets it while another has it: the core is wrong
};

struct Incident {
  core::UnixTime at;
  Turn turn = Turn::expired;
  HeldTask held;  // by whom
};

class Watch {
 public:
  using Request = core::Request<Protocol>;
  using Reply = core::Reply<Protocol>;

  void on_request(const core::Now& now, const Request& request);
  void on_reply(const core::Now& now, const Reply& reply);
  void on_closed(core::SessionId session);
  void on_time(const core::Now& now);

  const std::map<std::string, KnownWorker>& workers() const { return workers_; }
  const std::multimap<TaskId, HeldTask>& held() const { return held_; }
  const std::deque<HeldTask>& completed() const { return completed_; }  // the newest comes last
  const std::deque<Incident>& incidents() const { return incidents_; }  // likewise

 private:
  using Question = std::pair<core::SessionId, core::RequestId>;
  using Held = std::multimap<TaskId, HeldTask>;  // a wrong core gives one task to several

  void told(const core::Now& now, const Lease& command, const Result& result);
  void told(const core::Now& now, const Ack& command, const Result& result);
  void told(const core::Now& now, const AckMany& command, const Result& result);
  void told(const core::Now& now, const Nack& command, const Result& result);
  void told(const core::Now& now, const Extend& command, const Result& result);

  KnownWorker& worker(const std::string& name);
  void stop_asking(const std::string& worker);
  void take(const core::Now& now, const Lease& command, const LeasedTask& task);
  void complete(const core::Now& now, const Holding& holding);
  void refuse(const core::Now& now, const Holding& holding);
  Held::iterator find(const Holding& holding);
  bool is_asked_about(TaskId task) const;
  void end(const core::Now& now, Turn turn, Held::iterator held);
  void add(const core::Now& now, Turn turn, HeldTask held);

  std::map<Question, Command> questions_;  // of workers, not answered yet
  std::map<std::string, KnownWorker> workers_;
  Held held_;
  core::Instant look_at_;  // no lease ends before
  std::deque<HeldTask> completed_;
  std::deque<Incident> incidents_;
};

/// A core that is watched. It steps exactly as it would unseen.
template <class Core>
class Watched : public Core {
 public:
  using Core::Core;

  void step(const core::Now& now, const core::Input<Protocol>& input,
            core::Ready<Protocol>& ready) noexcept {
    if (const auto* request = std::get_if<core::Request<Protocol>>(&input)) {
      watch_.on_request(now, *request);
    }
    const std::size_t before = ready.replies.size();
    Core::step(now, input, ready);
    for (std::size_t i = before; i < ready.replies.size(); ++i) {
      watch_.on_reply(now, ready.replies[i]);
    }
    if (const auto* closed = std::get_if<core::Closed>(&input)) watch_.on_closed(closed->session);
    watch_.on_time(now);
  }

  const Watch& watch() const { return watch_; }

 private:
  Watch watch_;
};

}  // namespace queue
