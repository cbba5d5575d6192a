#include "narrator.hpp"

#include <algorithm>
#include <utility>

#include "commands.hpp"
#include "core/overloaded.hpp"
#include "messages_wire.hpp"
#include "promises.hpp"
#include "rules.hpp"
#include "sim/sentences.hpp"
#include "sim/text.hpp"
#include "wire/wire.hpp"

namespace chat {

namespace {

using Kind = sim::Moment::Kind;

std::set<std::string> ids_of(const std::vector<Message>& messages) {
  std::set<std::string> ids;
  for (const Message& message : messages) ids.insert(message.id);
  return ids;
}

std::string change_of(const Opened& opened) {
  return opened.room ? "the deletion of " + *opened.room : "a reset of all rooms";
}

}  // namespace

std::string Narrator::name_of(sim::ClientId client) { return client_label(client); }

void Narrator::note(const sim::Moment& note) {
  now_ = note.at;
  add({}, note.text);
  entries_.back().kind = note.kind;
  entries_.back().lane = note.node;
}

/// A retransmission repeats the previous sentence, which adds nothing. An output always gets an
/// entry, because a rule may reject it for being a duplicate.
void Narrator::add(const std::string& room, const std::string& sentence, Topic topic, Ids ids) {
  const bool is_repeat = !entries_.empty() && entries_.back().sentence == sentence;
  if (is_repeat && outputs_.current() == sim::OutputId{}) return;
  entries_.push_back({now_, room, sentence, topic, std::move(ids)});
  entries_.back().lane = sim::id_of(node_);
}

/// Adds an arrow to the last entry, unless that is a retransmission.
void Narrator::draw(Kind kind, const std::string& from, const std::string& to,
                    const std::string& words, const std::vector<sim::Origin>& origins) {
  Entry& entry = entries_.back();
  entry.kind = kind;
  entry.lane = from;
  auto arrow = std::ranges::find(entry.arrows, to, &sim::Arrow::to);
  if (arrow == entry.arrows.end()) arrow = entry.arrows.insert(arrow, {from, to, words, now_});
  arrow->origins.insert(arrow->origins.end(), origins.begin(), origins.end());
}

/// A user's connections share a lane.
std::string Narrator::lane_of(core::SessionId session) {
  return connections_[session].name.empty() ? who(session) : connections_[session].name;
}

std::string Narrator::who(core::SessionId session) {
  return label(connections_[session].name, session);
}

/// Logs matter only in a run that has more than one.
std::string Narrator::log_suffix(const std::string& prefix, std::optional<Log> log) const {
  return log && logs_.size() > 1 ? prefix + log_label(*log) : "";
}

void Narrator::change(core::SessionId session, const std::string& state,
                      const std::string& sentence) {
  Connection& connection = connections_[session];
  if (connection.state == "closed") return;
  connection.state = state;
  add({}, sentence);
}

// ---- Inputs -------------------------------------------------------------------------------------

void Narrator::on_input(core::Instant at, core::NodeId node, const Input& input) {
  now_ = at;
  node_ = node;
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>& start) { on_start(node, start); },
                 [&](const core::Request<Protocol>& request) { on_request(node, request); },
                 [&](const core::Persisted& persisted) { on_persisted(node, persisted); },
                 [&](const core::Receive<Protocol>& received) {
                   if (const News* news = std::get_if<News>(&received.message))
                     on_news(node, *news);
                   if (const auto* presence = std::get_if<Presence>(&received.message))
                     on_presence(node, *presence);
                 },
                 [&](const core::Closed& closed) {
                   change(
                       closed.session, "closed",
                       label(node) + " noticed that " + who(closed.session) + " had disconnected");
                 },
                 [&](const core::Backlog& backlog) {
                   change(backlog.session, backlog.full ? "slow" : "open",
                          "the send buffer of " + who(backlog.session) +
                              (backlog.full ? " filled up" : " drained"));
                 },
                 [](const auto&) {},
             },
             input);
}

void Narrator::on_start(core::NodeId node, const core::Start<Protocol>& start) {
  on_crash(node);
  storage_.on_start(node, start.recovered);
  if (start.incarnation > 1)
    note({now_, label(node) + " restarted", Kind::start, {}, sim::id_of(node)});
  for (const std::string& room : rooms_) {
    const std::vector<Number> numbers = storage_.numbers_on(node, room);
    if (numbers.empty()) continue;
    add(room, label(node) + " found " + messages_label(numbers) + " of " + room + " on its disk",
        Topic::messages);
  }
}

void Narrator::on_crash(core::NodeId node) {
  unsynced_[node].clear();
  for (auto& [room, servers] : received_) servers.erase(node);
  for (auto& [session, connection] : connections_) {
    if (connection.node == node) connection.state = "closed";
  }
}

void Narrator::on_request(core::NodeId node, const core::Request<Protocol>& request) {
  Connection& connection = connections_[request.session];
  connection.node = node;
  const std::string& room = room_of(request.command);
  rooms_.insert(room);
  const std::string deed = std::visit(
      core::Overloaded{
          [&](const Join& join) {
            connection.name = join.name;
            connection.sent.try_emplace(room);
            return "asked " + label(node) + " to join " + room +
                   (join.after ? " after message " + std::to_string(*join.after) : "") +
                   log_suffix(" of ", join.log);
          },
          [&](const Leave& leave) {
            return (leave.delete_room ? "asked " + label(node) + " to delete " : "left ") + room;
          },
          [&](const Say& say) {
            const std::string post = id_label(say.id) + " in " + room;
            if (ids_.insert(say.id).second) return "posted " + post;
            return "retried " + post + ", with seen=" + std::to_string(say.seen);
          },
          [&](const Read& read) {
            return "requested a page of " + room +
                   (read.before ? " before message " + std::to_string(*read.before) : "");
          },
      },
      request.command);
  const std::string sentence = who(request.session) + " " + deed;
  const Say* say = std::get_if<Say>(&request.command);
  const bool is_general = say == nullptr && !std::holds_alternative<Read>(request.command);
  add(room, sentence, is_general ? Topic::general : Topic::messages,
      say != nullptr ? Ids{say->id} : Ids{});
  draw(Kind::request, lane_of(request.session), sim::id_of(node), deed);
}

void Narrator::on_news(core::NodeId node, const News& news) {
  if (news.messages.empty()) return;
  Number& last = received_[news.room][node];
  last = std::min(news.last, std::max(last, news.messages.back().number));
  add(news.room,
      label(node) + " received " + messages_label(numbers_in(news.messages)) + " from the broker",
      Topic::messages, ids_of(news.messages));
  draw(Kind::message, "n1", sim::id_of(node), messages_label(numbers_in(news.messages)));
}

/// Some brokers repeat the list in response to every heartbeat.
void Narrator::on_presence(core::NodeId node, const Presence& presence) {
  if (std::exchange(received_lists_[{node, presence.room}], presence) == presence) return;
  add(presence.room,
      label(node) + " received the user list " + label(presence) + " from the broker",
      Topic::presence);
  draw(Kind::message, "n1", sim::id_of(node), "the user list " + label(presence));
}

void Narrator::on_persisted(core::NodeId node, const core::Persisted& persisted) {
  if (persisted.lane != core::Lane::control) return;
  storage_.on_persisted(node, persisted);
  auto& unsynced = unsynced_[node];
  while (!unsynced.empty() && unsynced.begin()->first <= persisted.seq) {
    const Record& record = unsynced.begin()->second;
    if (const Message* message = std::get_if<Message>(&record)) {
      entries_.push_back(
          {now_,
           message->room,
           "message " + std::to_string(message->number) + " became durable on " + label(node),
           Topic::messages,
           {message->id},
           message->number});
      entries_.back().lane = sim::id_of(node);
    } else if (logs_.size() > 1) {
      on_new_log(node, std::get<Opened>(record));
    }
    unsynced.erase(unsynced.begin());
  }
}

/// Resets of all rooms that directly follow each other share one line.
void Narrator::on_new_log(core::NodeId node, const Opened& opened) {
  std::erase_if(numbered_, [&](const auto& one) { return one.first.first == opened.room; });
  Entry entry{now_, opened.room.value_or(""),
              change_of(opened) + " became durable on " + label(node) + ", starting " +
                  log_label(opened.log)};
  entry.resets = 1;
  if (!opened.room && entries_.size() >= 2 && entries_.back().begins_reset) {
    const Entry& previous = entries_[entries_.size() - 2];
    if (previous.resets > 0 && previous.room.empty()) {
      entry.resets += previous.resets;
      entry.sentence += " (" + std::to_string(entry.resets) + " in a row)";
      entries_.resize(entries_.size() - 2);
    }
  }
  entries_.push_back(std::move(entry));
}

// ---- Outputs ------------------------------------------------------------------------------------

void Narrator::on_write(core::NodeId node, const core::Write<Protocol>& write) {
  if (write.kind == core::WriteKind::begin)
    add({}, label(node) + " began a snapshot", Topic::messages);
  if (write.kind == core::WriteKind::commit)
    add({}, label(node) + " finished the snapshot", Topic::messages);
  if (write.lane != core::Lane::control) return;
  storage_.on_write(node, write);
  const std::string began_writing = label(node) + " began writing ";
  for (const Record& record : write.records) {
    unsynced_[node].emplace(write.seq, record);
    if (const Message* message = std::get_if<Message>(&record)) {
      numbered_[{message->room, message->number}].insert(message->id);
      add(message->room,
          began_writing + id_label(message->id) + " as message " + std::to_string(message->number),
          Topic::messages, {message->id});
      draw(Kind::note, sim::id_of(node), sim::id_of(node), entries_.back().sentence,
           {outputs_.origin()});
      continue;
    }
    const auto& opened = std::get<Opened>(record);
    logs_.insert(opened.log);
    if (logs_.size() == 1) continue;
    add(opened.room.value_or(""), began_writing + change_of(opened));
    entries_.back().begins_reset = !opened.room;
  }
}

void Narrator::on_output(core::Instant at, core::NodeId node, const Ready& ready) {
  now_ = at;
  last_turn_.clear();
  outputs_.each(sim::OutputKind::write, ready.writes,
                [&](const auto& write) { on_write(node, write); });
  outputs_.each(sim::OutputKind::message, ready.messages, [&](const core::Send<Protocol>& sent) {
    const std::string name(wire::name_of(sent.message));
    const sim::Arrow arrow{sim::id_of(node),   sim::id_of(sent.to), name, at, at,
                           {outputs_.origin()}};
    last_turn_.push_back(
        {at, label(node) + " sent its " + name + " to " + label(sent.to), Kind::message, {arrow}});
  });
  outputs_.each(sim::OutputKind::reply, ready.replies,
                [&](const auto& reply) { on_reply(node, reply); });
  on_pushes(node, ready.pushes);
  for (const core::SessionId session : ready.closes) {
    change(session, "closed", label(node) + " disconnected " + who(session));
  }
}

void Narrator::on_reply(core::NodeId node, const core::Reply<Protocol>& reply) {
  const auto tell = [&](const std::string& room, const std::string& what,
                        Topic topic = Topic::general, Ids ids = {}) {
    add(room, label(node) + " replied to " + who(reply.session) + ": " + what, topic,
        std::move(ids));
    draw(Kind::reply, sim::id_of(node), lane_of(reply.session), what, {outputs_.origin()});
  };
  std::visit(core::Overloaded{
                 [&](const Joined& joined) {
                   tell(joined.room, "joined; start at message " + std::to_string(joined.first) +
                                         ", the last is " + std::to_string(joined.last) +
                                         log_suffix(", in ", joined.log));
                 },
                 [&](const Said& said) {
                   numbered_[{said.room, said.number}].insert(said.id);
                   tell(said.room, id_label(said.id) + " is message " + std::to_string(said.number),
                        Topic::messages, {said.id});
                 },
                 [&](const Page& page) {
                   tell(page.messages.empty() ? "" : page.messages.front().room,
                        "a page with " + messages_label(numbers_in(page.messages)), Topic::messages,
                        ids_of(page.messages));
                 },
                 [&](const Refused& one) {
                   tell(one.room, "rejected, " + sim::to_text(one.reason),
                        one.id.empty() ? Topic::general : Topic::messages, {one.id});
                 },
                 [&](const Unknown& one) {
                   tell(one.room, id_label(one.id) + " may be a duplicate", Topic::messages,
                        {one.id});
                 },
                 [&](const Left& left) { tell(left.room, "left " + left.room); },
             },
             reply.result);
}

/// Connections that are sent the same thing in one turn share a sentence.
void Narrator::on_pushes(core::NodeId node, const std::vector<core::Push<Protocol>>& pushes) {
  struct Delivery {
    core::SessionId to;
    std::vector<sim::Origin> origins = {};
    std::vector<Message> messages = {};
  };
  std::map<std::pair<std::string, core::SessionId>, Delivery> batches;  // by room and connection
  std::map<std::pair<std::string, std::string>, std::vector<Delivery>>
      alike;  // by room and content
  outputs_.each(
      sim::OutputKind::push, pushes, [&](const core::Push<Protocol>& push, core::SessionId to) {
        if (const Message* message = std::get_if<Message>(&push.event)) {
          Delivery& batch = batches.try_emplace({message->room, to}, Delivery{to}).first->second;
          batch.origins.push_back(outputs_.origin());
          batch.messages.push_back(*message);
          numbered_[{message->room, message->number}].insert(message->id);
          connections_[to].sent[message->room].push_back(message->number);
        } else {
          const auto& presence = std::get<Presence>(push.event);
          connections_[to].people[presence.room] = label(presence);
          alike[{presence.room, "the user list " + label(presence)}].push_back(
              {to, {outputs_.origin()}});
        }
      });
  for (const auto& [to, batch] : batches) {
    alike[{to.first, messages_label(numbers_in(batch.messages))}].push_back(batch);
  }
  for (const auto& [sent, deliveries] : alike) {
    const auto& [room, what] = sent;
    std::string sentence = label(node);
    sentence.append(" sent ").append(what).append(" to ");
    Ids ids;
    for (const Delivery& one : deliveries) {
      sentence += who(one.to) + (&one == &deliveries.back() ? "" : ", ");
      ids.merge(ids_of(one.messages));
    }
    entries_.push_back(
        {now_, room, sentence, ids.empty() ? Topic::presence : Topic::messages, ids});
    for (const Delivery& one : deliveries)
      draw(Kind::message, sim::id_of(node), lane_of(one.to), what, one.origins);
  }
}

// ---- The account --------------------------------------------------------------------------------

void Narrator::add_connections(const std::string& room, bool with_people,
                               sim::Report& report) const {
  constexpr std::size_t max_rows = 6;
  for (const auto& [session, connection] : connections_) {
    const auto sent = connection.sent.find(room);
    if (sent == connection.sent.end()) continue;
    const auto people = connection.people.find(room);
    std::string has = "was sent " + messages_label(sent->second);
    if (with_people && people != connection.people.end()) has += "; users " + people->second;
    if (report.state.size() == max_rows) report.state.erase(report.state.begin());
    report.state.push_back({label(connection.name, session),
                            {has, connection.state + ", on " + label(connection.node)}});
  }
}

void Narrator::add_nodes(const std::string& room, sim::Report& report) const {
  const auto servers = received_.find(room);
  for (const auto& [node, writes] : unsynced_) {
    const std::vector<Number> numbers = storage_.numbers_on(node, room);
    if (!numbers.empty()) {
      report.state.push_back({sim::id_of(node), {"has " + messages_label(numbers) + " on disk"}});
    } else if (servers != received_.end() && servers->second.contains(node)) {
      report.state.push_back(
          {sim::id_of(node),
           {"received up to message " + std::to_string(servers->second.at(node))}});
    }
  }
}

/// Replaces each run of events about other messages than these with at most one line. The latest
/// events stay as they are.
std::vector<Narrator::Entry> Narrator::summarize(const std::vector<Entry>& entries,
                                                 const Ids& ids) {
  constexpr std::size_t latest = 6;
  const auto is_wanted = [&](const std::string& id) { return ids.contains(id); };
  std::vector<Entry> summary;
  std::vector<Number> stored;  // according to the summary's last line
  for (std::size_t index = 0; index < entries.size(); ++index) {
    const Entry& entry = entries[index];
    const bool is_routine = entry.topic == Topic::messages && !entry.ids.empty() &&
                            std::ranges::none_of(entry.ids, is_wanted);
    if (!is_routine || index + latest >= entries.size()) {
      summary.push_back(entry);
      stored.clear();
    } else if (entry.stored) {
      if (stored.empty()) summary.push_back({entry.at, entry.room, {}});
      stored.push_back(*entry.stored);
      summary.back().sentence = "(clients posted " + messages_label(stored) + ")";
    }
  }
  return summary;
}

/// Without those of other rooms, and without either the messages or the user lists.
std::vector<Narrator::Entry> Narrator::entries_about(const sim::Finding& finding,
                                                     const std::string& room,
                                                     bool with_people) const {
  const bool is_leak = breaks(finding, Rule::topic_isolation);
  std::vector<Entry> entries = entries_;
  std::erase_if(entries, [&](const Entry& entry) {
    // Where a message reached the wrong room, the joins of the other rooms matter too.
    const bool is_needed = is_leak && entry.topic == Topic::general;
    const bool is_elsewhere =
        !room.empty() && !entry.room.empty() && entry.room != room && !is_needed;
    return is_elsewhere || entry.topic == (with_people ? Topic::messages : Topic::presence);
  });
  return entries;
}

sim::Account Narrator::account(const sim::Finding& finding) const {
  const sim::Evidence& evidence = finding.evidence;
  const std::string room = rooms_.size() == 1 ? *rooms_.begin() : evidence.key;
  bool with_people = breaks(finding, Rule::presence);
  const auto named = numbered_.find({room, static_cast<Number>(evidence.index)});
  Ids ids = named == numbered_.end() ? Ids{} : named->second;
  std::vector<sim::Moment> unlisted = last_turn_;
  for (const Entry& entry : entries_) {
    if (!sim::shows(entry.arrows, evidence.rejected)) continue;
    with_people = entry.topic == Topic::presence;
    ids.insert(entry.ids.begin(), entry.ids.end());
    unlisted.push_back({entry.at, entry.sentence, entry.kind, entry.arrows});
  }
  sim::Report report;
  for (const auto& [node, writes] : unsynced_) {
    report.names[sim::id_of(node)] =
        node.value == 1 ? "Broker" : "Server " + std::to_string(node.value - 1);
  }
  report.subject = "The room " + room;
  add_connections(room, with_people, report);
  if (!with_people) add_nodes(room, report);

  std::vector<Entry> entries = entries_about(finding, room, with_people);
  const std::size_t max_events = 27 - report.state.size();
  const std::size_t relevant = entries.size();
  if (relevant > max_events) entries = summarize(entries, ids);
  // Resets and the mentioned messages matter more than other events, unless those are recent.
  const auto is_general = [](const Entry& entry) { return entry.ids.empty() && entry.resets == 0; };
  while (entries.size() > max_events) {
    const auto recent = entries.end() - static_cast<std::ptrdiff_t>(max_events / 2);
    const auto general = std::find_if(entries.begin(), recent, is_general);
    entries.erase(general == recent ? entries.begin() : general);
  }
  for (const Entry& entry : entries)
    report.events.push_back({entry.at, entry.sentence, entry.kind, entry.arrows, entry.lane});
  report.omitted = relevant - entries.size();
  report.mark(evidence, now_, unlisted);
  sim::Account account = report.account(finding, now_);
  sim::cite_rule(rule_texts(), evidence.rule, account);
  if (finding.checker == "invariants") {
    account.rule = "A node's own state is consistent after every step.";
    account.reading = "examples/03-chat/core/invariants.cpp";
  }
  return account;
}

}  // namespace chat
