#include "narrator.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "commands.hpp"
#include "core/overloaded.hpp"
#include "messages_wire.hpp"
#include "rules.hpp"
#include "sim/sentences.hpp"
#include "sim/text.hpp"

namespace chat {

namespace {

/// "1-3, 5, 2"
std::string ranges_of(const std::vector<Number>& numbers) {
  std::string text;
  for (std::size_t first = 0, last = 0; first < numbers.size(); first = ++last) {
    while (last + 1 < numbers.size() && numbers[last + 1] == numbers[last] + 1) ++last;
    text += (first == 0 ? "" : ", ") + std::to_string(numbers[first]);
    if (last > first) text += "-" + std::to_string(numbers[last]);
  }
  return text.empty() ? "none" : text;
}

std::string messages_label(const std::vector<Number>& numbers) {
  if (numbers.empty()) return "no messages";
  return (numbers.size() == 1 ? "message " : "messages ") + ranges_of(numbers);
}

std::vector<Number> numbers_in(const std::vector<Message>& messages) {
  std::vector<Number> numbers(messages.size());
  std::ranges::transform(messages, numbers.begin(), &Message::number);
  return numbers;
}

std::set<std::string> ids_of(const std::vector<Message>& messages) {
  std::set<std::string> ids;
  for (const Message& message : messages) ids.insert(message.id);
  return ids;
}

std::string id_label(const std::string& id) { return "ID " + id.substr(0, 6); }

std::string column(std::string text, std::size_t width) {
  text.resize(std::max(width, text.size() + 1), ' ');
  return text;
}

}  // namespace

void Narrator::note(core::Instant at, const std::string& sentence) {
  now_ = at;
  add({}, sentence);
}

/// A retransmission repeats the previous sentence, which adds nothing.
void Narrator::add(const std::string& room, const std::string& sentence, Topic topic, Ids ids) {
  if (!entries_.empty() && entries_.back().sentence == sentence) return;
  entries_.push_back({now_, room, sentence, topic, std::move(ids)});
}

std::string Narrator::who(core::SessionId session) {
  return label(connections_[session].name, session);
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
  std::visit(core::Overloaded{
                 [&](const core::Start<Protocol>& start) {
                   on_crash(node);
                   if (start.incarnation > 1) add({}, label(node) + " restarted");
                 },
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

void Narrator::on_crash(core::NodeId node) {
  unsynced_[node].clear();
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
                   (join.after ? " after message " + std::to_string(*join.after) : "");
          },
          [&](const Leave& leave) { return (leave.delete_room ? "deleted " : "left ") + room; },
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
  if (const Say* say = std::get_if<Say>(&request.command)) {
    return add(room, sentence, Topic::messages, {say->id});
  }
  const bool is_read = std::holds_alternative<Read>(request.command);
  add(room, sentence, is_read ? Topic::messages : Topic::general);
}

void Narrator::on_news(core::NodeId node, const News& news) {
  if (news.messages.empty()) return;
  add(news.room,
      label(node) + " received " + messages_label(numbers_in(news.messages)) + " from the broker",
      Topic::messages, ids_of(news.messages));
}

/// Some brokers repeat the list in response to every heartbeat.
void Narrator::on_presence(core::NodeId node, const Presence& presence) {
  if (std::exchange(received_lists_[{node, presence.room}], presence) == presence) return;
  add(presence.room,
      label(node) + " received the user list " + label(presence) + " from the broker",
      Topic::presence);
}

void Narrator::on_persisted(core::NodeId node, const core::Persisted& persisted) {
  if (persisted.lane != core::Lane::control) return;
  auto& unsynced = unsynced_[node];
  while (!unsynced.empty() && unsynced.begin()->first <= persisted.seq) {
    const Message& message = unsynced.begin()->second;
    add(message.room,
        "message " + std::to_string(message.number) + " became durable on " + label(node),
        Topic::messages, {message.id});
    unsynced.erase(unsynced.begin());
  }
}

// ---- Outputs ------------------------------------------------------------------------------------

void Narrator::on_output(core::Instant at, core::NodeId node, const Ready& ready) {
  now_ = at;
  for (const core::Write<Protocol>& write : ready.writes) {
    if (write.kind == core::WriteKind::commit)
      add({}, label(node) + " took a snapshot", Topic::messages);
    if (write.lane != core::Lane::control) continue;
    for (const Record& record : write.records) {
      const Message* message = std::get_if<Message>(&record);
      if (message == nullptr) continue;
      unsynced_[node][write.seq] = *message;
      numbered_[{message->room, message->number}].insert(message->id);
      add(message->room,
          label(node) + " began writing " + id_label(message->id) + " as message " +
              std::to_string(message->number),
          Topic::messages, {message->id});
    }
  }
  for (const core::Reply<Protocol>& reply : ready.replies) on_reply(node, reply);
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
  };
  std::visit(core::Overloaded{
                 [&](const Joined& joined) {
                   tell(joined.room, "joined, first=" + std::to_string(joined.first) +
                                         ", last=" + std::to_string(joined.last));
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
                 [](const Left&) {},
             },
             reply.result);
}

/// Connections that are sent the same thing in one turn share a sentence.
void Narrator::on_pushes(core::NodeId node, const std::vector<core::Push<Protocol>>& pushes) {
  std::map<std::pair<std::string, core::SessionId>, std::vector<Number>> numbers;
  std::map<std::pair<std::string, core::SessionId>, Ids> ids;
  std::map<std::pair<std::string, std::string>, std::string> recipients;  // by room and content
  std::map<std::pair<std::string, std::string>, Ids> contents;  // the same, but only for messages
  const auto send = [&](const std::string& room, const std::string& what, core::SessionId to) {
    std::string& names = recipients[{room, what}];
    names += (names.empty() ? "" : ", ") + who(to);
  };
  for (const core::Push<Protocol>& push : pushes) {
    for (const core::SessionId session : push.sessions) {
      if (const Message* message = std::get_if<Message>(&push.event)) {
        numbers[{message->room, session}].push_back(message->number);
        ids[{message->room, session}].insert(message->id);
        numbered_[{message->room, message->number}].insert(message->id);
        connections_[session].sent[message->room].push_back(message->number);
      } else {
        const auto& presence = std::get<Presence>(push.event);
        connections_[session].people[presence.room] = label(presence);
        send(presence.room, "the user list " + label(presence), session);
      }
    }
  }
  for (const auto& [to, sent] : numbers) {
    send(to.first, messages_label(sent), to.second);
    contents[{to.first, messages_label(sent)}].merge(ids[to]);
  }
  for (const auto& [sent, names] : recipients) {
    const auto& [room, what] = sent;
    std::string sentence = label(node);
    sentence.append(" sent ").append(what).append(" to ").append(names);
    const Ids& concerned = contents[sent];
    add(room, sentence, concerned.empty() ? Topic::presence : Topic::messages, concerned);
  }
}

// ---- The account --------------------------------------------------------------------------------

/// Empty if the violation names no room.
std::string Narrator::room_in(const std::string& violation) const {
  std::string longest;
  for (const std::string& room : rooms_) {
    if (room.size() > longest.size() && violation.contains(room)) longest = room;
  }
  return longest;
}

std::vector<std::string> Narrator::table(const std::string& room, bool with_people) const {
  constexpr std::size_t max_rows = 8;
  std::vector<std::string> rows;
  for (const auto& [session, connection] : connections_) {
    const auto sent = connection.sent.find(room);
    if (sent == connection.sent.end()) continue;
    const auto people = connection.people.find(room);
    std::string row = "  " + column(label(connection.name, session), 27) +
                      column(label(connection.node), 8) + column(connection.state, 8) +
                      ranges_of(sent->second);
    if (with_people && people != connection.people.end()) row += "; users " + people->second;
    if (rows.size() == max_rows) rows.erase(rows.begin());
    rows.push_back(std::move(row));
  }
  if (rows.empty()) return rows;
  rows.insert(rows.begin(), "  " + column("in " + room, 27) + column("server", 8) +
                                column("state", 8) + "messages sent to it");
  return rows;
}

/// If the violated rule is about single messages, the IDs of those that it names.
Narrator::Ids Narrator::ids_in(const std::string& violation, const std::string& room) const {
  constexpr std::array rules{Rule::deduplication, Rule::integrity, Rule::total_order};
  const auto is_violated = [&](Rule rule) { return violation.starts_with(finding_of({rule, {}})); };
  Ids ids;
  if (std::ranges::none_of(rules, is_violated)) return ids;
  for (const auto& [place, known] : numbered_) {
    if (violation.contains(label(room, place.second)) && place.first == room) {
      ids.insert(known.begin(), known.end());
    }
  }
  return ids;
}

/// Keeps every event of these messages, and as many of the latest general events as fit a screen.
void Narrator::keep_only(const Ids& ids, std::vector<Entry>& entries) {
  std::erase_if(entries, [&](const Entry& entry) {
    const auto is_wanted = [&](const std::string& id) { return ids.contains(id); };
    return entry.topic == Topic::messages && std::ranges::none_of(entry.ids, is_wanted);
  });
  constexpr std::size_t max_events = 21;
  while (entries.size() > max_events) {
    const auto general = std::ranges::find(entries, Topic::general, &Entry::topic);
    if (general == entries.end()) break;
    entries.erase(general);
  }
}

sim::Account Narrator::account(const sim::Finding& finding) const {
  const std::string room = room_in(finding.what);
  const bool with_people = finding.checker == "who-is-there" || finding.what.contains("user list");
  std::vector<Entry> entries = entries_;
  std::erase_if(entries, [&](const Entry& entry) {
    const bool is_elsewhere = !room.empty() && !entry.room.empty() && entry.room != room;
    return is_elsewhere || entry.topic == (with_people ? Topic::messages : Topic::presence);
  });
  sim::Account account;
  const std::size_t all = entries.size();
  if (const Ids ids = ids_in(finding.what, room); !ids.empty()) keep_only(ids, entries);
  if (entries.size() < all) {
    account.events.push_back("  (" + std::to_string(all - entries.size()) +
                             " unrelated or early events omitted)");
  }
  for (const Entry& entry : entries) account.events.push_back(sim::timed(entry.at, entry.sentence));
  account.state = table(room, with_people);
  sim::cite_rule(rule_texts(), finding, account);
  return account;
}

}  // namespace chat
