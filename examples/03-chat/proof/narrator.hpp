// Describes a failing run of any chat core for `replay --explain`: the events that concern the
// affected room, message or user list, and then a table of what each connection was sent.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "messages.hpp"
#include "sim/report.hpp"
#include "storage.hpp"

namespace chat {

class Narrator {
 public:
  static std::string name_of(sim::ClientId client);

  void on_input(core::Instant at, core::NodeId node, const Input& input);
  void on_output(core::Instant at, core::NodeId node, const Ready& ready);
  void on_crash(core::NodeId node);
  /// A fault, or a step of a script.
  void note(const sim::Moment& note);

  sim::Account account(const sim::Finding& finding) const;

 private:
  enum class Topic : std::uint8_t { general, messages, presence };
  using Ids = std::set<std::string>;

  struct Entry {
    core::Instant at;
    std::string room;  // empty: it concerns all rooms
    std::string sentence;
    Topic topic = Topic::general;
    Ids ids = {};                       // of the messages that it concerns
    std::optional<Number> stored = {};  // the message that it made durable
    std::uint32_t resets = 0;           // how many new logs it stands for
    sim::Moment::Kind kind = sim::Moment::Kind::note;
    std::vector<sim::Arrow> arrows = {};
    std::string lane = {};
    bool begins_reset = false;  // of all rooms
  };

  struct Connection {
    core::NodeId node;
    std::string name;
    std::string state = "open";
    std::map<std::string, std::vector<Number>> sent;  // by room
    std::map<std::string, std::string> people;        // the last list for each room
  };

  void add(const std::string& room, const std::string& sentence, Topic topic = Topic::general,
           Ids ids = {});
  void draw(sim::Moment::Kind kind, const std::string& from, const std::string& to,
            const std::string& words, const std::vector<sim::Origin>& origins = {});
  std::string lane_of(core::SessionId session);
  void on_presence(core::NodeId node, const Presence& presence);
  static std::vector<Entry> summarize(const std::vector<Entry>& entries, const Ids& ids);
  void on_start(core::NodeId node, const core::Start<Protocol>& start);
  void on_write(core::NodeId node, const core::Write<Protocol>& write);
  std::string log_suffix(const std::string& prefix, std::optional<Log> log) const;
  void add_nodes(const std::string& room, sim::Report& report) const;
  std::string who(core::SessionId session);
  void change(core::SessionId session, const std::string& state, const std::string& sentence);
  void on_request(core::NodeId node, const core::Request<Protocol>& request);
  void on_news(core::NodeId node, const News& news);
  void on_persisted(core::NodeId node, const core::Persisted& persisted);
  void on_new_log(core::NodeId node, const Opened& opened);
  void on_reply(core::NodeId node, const core::Reply<Protocol>& reply);
  void on_pushes(core::NodeId node, const std::vector<core::Push<Protocol>>& pushes);
  std::vector<Entry> entries_about(const sim::Finding& finding, const std::string& room,
                                   bool with_people) const;
  void add_connections(const std::string& room, bool with_people, sim::Report& report) const;

  core::Instant now_;
  core::NodeId node_;  // that is taking a step
  sim::Outputs outputs_;
  std::vector<sim::Moment> last_turn_;  // an event for each of its messages to other nodes
  std::vector<Entry> entries_;
  std::map<core::SessionId, Connection> connections_;
  std::set<std::string> rooms_;
  Ids ids_;
  std::map<std::pair<std::string, Number>, Ids> numbered_;  // by room and number
  std::map<std::pair<core::NodeId, std::string>, Presence> received_lists_;
  std::map<core::NodeId, std::multimap<core::WriteSeq, Record>> unsynced_;
  std::map<std::string, std::map<core::NodeId, Number>> received_;  // the last, from the broker
  std::set<Log> logs_;
  Storage storage_{Config{}};
};

}  // namespace chat
