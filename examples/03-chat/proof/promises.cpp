#include "promises.hpp"

#include <algorithm>

#include "core/overloaded.hpp"
#include "work.hpp"

namespace chat {

namespace {

std::string text_of(const std::string& room, Number number) {
  return "message " + std::to_string(number) + " of " + room;
}

}  // namespace

Promises::Promises(const Options& options) : kept_messages_(options.kept_messages) {}

// ---- What people ask for ------------------------------------------------------------------------

void Promises::on_submit(sim::ClientId client, const ClientProtocol::Work& work) {
  std::visit(core::Overloaded{
                 [&](const Enter& enter) { views_[client][enter.room].is_wanted = true; },
                 [&](const Exit& exit) { views_[client][exit.room].is_wanted = false; },
                 [&](const Speak& speak) {
                   views_[client][speak.room].is_wanted = true;
                   spoken_.insert({name_of(client), speak.text});
                   if (is_fresh(speak.text)) fresh_.insert({client, speak.text});
                 },
             },
             work);
}

void Promises::on_client_crash(sim::ClientId client) {
  views_.erase(client);
  std::erase_if(fresh_, [&](const auto& one) { return one.first == client; });
}

// ---- What they are told -------------------------------------------------------------------------

void Promises::on_outcome(sim::ClientId client, const Heard& heard) {
  std::visit(
      core::Overloaded{
          [&](const Joined& joined) { on_joined(client, joined); },
          [&](const Message& message) { on_message(client, message); },
          [&](const Presence& presence) { views_[client][presence.room].people = presence.people; },
          [&](const Said& said) {
            see(said.room, said.number, said.id, heard.text);
            fresh_.erase({client, heard.text});
          },
          [](const auto&) {},  // it may ask for that once more
      },
      heard.told);
}

void Promises::on_joined(sim::ClientId client, const Joined& joined) {
  View& view = views_[client][joined.room];
  const std::string who = name_of(client);
  if (view.log && view.log != joined.log) {
    broken(Guarantee::nothing_missed, who + " is told that " + joined.room + " has begun anew");
  }
  if (view.log && joined.first > view.last + 1) {
    ++gone_;
    const bool is_kept = joined.first + kept_messages_ > written_[joined.room] + 1;
    if (is_kept) {
      broken(
          Guarantee::nothing_missed,
          who + " is told that " + text_of(joined.room, joined.first - 1) + " is gone too early");
    }
  }
  if (view.log && joined.first <= view.last) {
    broken(Guarantee::nothing_missed,
           who + " gets " + text_of(joined.room, joined.first) + " a second time");
  }
  if (view.log && view.last > 0) ++came_back_;
  view.log = joined.log;
  view.last = joined.first - 1;
}

void Promises::on_message(sim::ClientId client, const Message& message) {
  Number& last = views_[client][message.room].last;
  const std::string who = name_of(client);
  if (message.number != last + 1) {
    broken(Guarantee::nothing_missed, who + " gets " + text_of(message.room, message.number) +
                                          " after " + std::to_string(last));
  }
  last = message.number;
  if (!spoken_.contains({message.from, message.text})) {
    broken(Guarantee::said_once,
           text_of(message.room, message.number) + " is not what " + message.from + " said");
  }
  see(message.room, message.number, message.id, message.text);
}

void Promises::see(const std::string& room, Number number, const std::string& id,
                   const std::string& text) {
  last_[room] = std::max(last_[room], number);
  const auto [message, is_new] = messages_.try_emplace({room, number}, Known{id, text});
  if (!is_new && (message->second.id != id || message->second.text != text)) {
    broken(Guarantee::same_for_all, text_of(room, number) + " is not the same for everybody");
  }
  const auto [known, is_first] = numbers_.try_emplace({room, id}, number);
  if (known->second != number) {
    broken(Guarantee::said_once,
           text_of(room, known->second) + " is there again, as number " + std::to_string(number));
  }
}

// ---- What nodes do ------------------------------------------------------------------------------

void Promises::on_step(core::NodeId node, const core::Input<Protocol>& input,
                       const core::Ready<Protocol>& ready) {
  if (std::holds_alternative<core::Start<Protocol>>(input)) pushes_[node] = 0;
  if (const auto* backlog = std::get_if<core::Backlog>(&input)) {
    if (backlog->full) {
      ++paused_;
      slow_.insert(backlog->session);
    } else {
      slow_.erase(backlog->session);
    }
  }
  for (std::size_t& next = pushes_[node]; next < ready.pushes.size(); ++next) {
    const auto is_slow = [&](core::SessionId session) { return slow_.contains(session); };
    if (std::ranges::any_of(ready.pushes[next].sessions, is_slow)) {
      broken(Guarantee::slow_ones_wait, "node " + std::to_string(node.value) +
                                            " goes on sending to a client that does not read");
    }
  }
}

void Promises::on_ready(core::NodeId node, const core::Ready<Protocol>& ready) {
  pushes_[node] = 0;
  for (const core::Write<Protocol>& write : ready.writes) {
    if (write.kind == core::WriteKind::commit) ++snapshots_;
    for (const Record& record : write.records) {
      const Message* message = std::get_if<Message>(&record);
      if (message == nullptr) continue;
      written_[message->room] = std::max(written_[message->room], message->number);
    }
  }
}

// ---- The end ------------------------------------------------------------------------------------

Promises::Wrong Promises::unheard() const {
  if (!fresh_.empty()) {
    return name_of(fresh_.begin()->first) + " is not told whether its message is in the room";
  }
  for (const auto& [client, rooms] : views_) {
    for (const auto& [room, view] : rooms) {
      const auto last = last_.find(room);
      if (!view.is_wanted || last == last_.end() || view.last >= last->second) continue;
      return name_of(client) + " has not heard " + text_of(room, last->second);
    }
  }
  return {};
}

Promises::Wrong Promises::wrong_people() const {
  std::map<std::string, std::set<std::string>> people;
  for (const auto& [client, rooms] : views_) {
    for (const auto& [room, view] : rooms) {
      if (view.is_wanted) people[room].insert(name_of(client));
    }
  }
  for (const auto& [client, rooms] : views_) {
    for (const auto& [room, view] : rooms) {
      if (!view.is_wanted || std::ranges::equal(view.people, people[room])) continue;
      return name_of(client) + " sees " + std::to_string(view.people.size()) + " people in " +
             room + ", where " + std::to_string(people[room].size()) + " are";
    }
  }
  return {};
}

std::optional<std::string> Promises::unserved() const {
  Wrong wrong;
  if (is_judged(Guarantee::heard_by_all)) wrong = unheard();
  if (!wrong && is_judged(Guarantee::who_is_there)) wrong = wrong_people();
  return wrong;
}

void Promises::on_overdue() {
  broken(Guarantee::heard_by_all, unheard());
  broken(Guarantee::who_is_there, wrong_people());
}

std::vector<sim::Tally> Promises::tallies() const {
  return {{"reader-paused", paused_},
          {"came-back", came_back_},
          {"messages-gone", gone_},
          {"snapshot-saved", snapshots_}};
}

void Promises::add_to(core::Digest& digest) const {
  for (const auto& [client, rooms] : views_) {
    digest.add(client);
    for (const auto& [room, view] : rooms) {
      digest.add(room).add(std::uint64_t{view.is_wanted}).add(view.last);
      for (const std::string& name : view.people) digest.add(name);
    }
  }
  for (const auto& [place, known] : messages_) {
    digest.add(place.first).add(place.second).add(known.id);
  }
  for (const auto& [client, text] : fresh_) digest.add(client).add(text);
  for (const core::SessionId session : slow_) digest.add(session);
}

}  // namespace chat
