#include "narrator.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <ranges>
#include <utility>

#include "core/overloaded.hpp"
#include "request_labels.hpp"
#include "sim/sentences.hpp"

namespace raft {

namespace {

using Kind = sim::Moment::Kind;

/// As a follower would: a conflicting entry takes those after it along.
void place_entry(std::vector<Term>& log, Position entry) {
  if (entry.index == 0 || entry.index > max_simulated_index) return;
  if (entry.index <= log.size() && log[entry.index - 1] == entry.term) return;
  if (entry.index > log.size() || log[entry.index - 1] != Term{}) log.resize(entry.index);
  log[entry.index - 1] = entry.term;
}

/// A snapshot of raft_support, which names no members, also holds all entries that the node keeps.
bool replaces_log(const Record& record) {
  const auto* head = std::get_if<SnapshotHead>(&record);
  return head != nullptr && head->members.voters.empty();
}

/// Empty for a message that is not drawn.
std::string arrow_label(const Message& message) {
  const std::string term = " in " + label(sender_term(message).value_or(Term{}));
  return std::visit(
      core::Overloaded{
          [&](const RequestVote& one) {
            return "RequestVote" + term + ", log up to " +
                   label(Position{one.last_log_term, one.last_log_index});
          },
          [&](const Voted& one) { return (one.granted ? "vote granted" : "vote denied") + term; },
          [&](const AppendEntries& one) {
            return "AppendEntries" + term + " up to " +
                   index_label(one.prev_log_index + one.entries.size()) + ", commit " +
                   index_label(one.leader_commit);
          },
          [&](const Appended& one) { return "has up to " + index_label(one.match_index) + term; },
          [&](const Mismatch& one) { return "mismatch at " + index_label(one.prev_log_index); },
          [&](const Stale&) { return "rejection" + term; },
          [&](const InstallSnapshot& one) {
            return "InstallSnapshot" + term + " up to " + index_label(one.last_included_index);
          },
          [](const auto&) { return std::string(); },
      },
      message);
}

std::string snapshot_suffix(Position snapshot) {
  return snapshot.index == 0 ? "" : ", snapshot up to " + std::to_string(snapshot.index);
}

/// A snapshot is one cell, at the index of its last entry.
std::string cell_of(const std::vector<Term>& log, Position snapshot, Index index) {
  if (index == snapshot.index) return "snapshot t" + std::to_string(snapshot.term.value);
  if (index < snapshot.index || index > log.size()) return "";
  return log[index - 1] == Term{} ? "?" : 't' + std::to_string(log[index - 1].value);
}

std::string ids_of(const std::vector<core::Peer>& peers) {
  std::string ids;
  for (const core::Peer& peer : peers) ids += " " + std::to_string(peer.id.value);
  return ids;
}

std::optional<std::string> configuration_in(const Record& record) {
  const auto* part = std::get_if<LogFrom>(&record);
  for (std::size_t i = 0; part != nullptr && i < part->entries.size(); ++i) {
    const auto* members = std::get_if<Members>(&part->entries[i].payload);
    if (members == nullptr) continue;
    const std::string voters =
        " configuration at " + index_label(part->first + i) + ": voters" + ids_of(members->voters);
    if (members->outgoing.empty()) return "appended a" + voters;
    return "appended a joint" + voters + ", outgoing" + ids_of(members->outgoing);
  }
  return {};
}

}  // namespace

// ---- Collecting events --------------------------------------------------------------------------

void Narrator::note(const sim::Moment& note) {
  events_.push_back({note.at, {}, note.text, {}, 1, {}, {}, note.kind, note.node});
}

/// Between two lasting events, only a node's latest progress on each topic is kept.
void Narrator::add(core::NodeId node, const std::string& sentence, const std::string& topic) {
  std::uint64_t times = 1;
  for (auto event = events_.end(); !topic.empty() && event != events_.begin();) {
    if ((--event)->topic.empty()) break;
    if (event->topic != topic || event->nodes.front() != node) continue;
    times += event->times;
    events_.erase(event);
    break;
  }
  events_.push_back({now_, {node}, sentence, topic, times});
  ++added_;
}

void Narrator::on_input(core::Instant at, core::NodeId node, const core::Input<Protocol>& input) {
  now_ = at;
  const bool is_new = replicas_.try_emplace(node).second;
  if (const auto* start = std::get_if<core::Start<Protocol>>(&input)) {
    if (!is_new) on_restart(node, start->recovered);
  } else if (const auto* received = std::get_if<core::Receive<Protocol>>(&input)) {
    on_receive(node, received->from, received->message);
  } else if (const auto* request = std::get_if<core::Request<Protocol>>(&input)) {
    on_request(node, {{}, request->session.value, request->request.value}, request->command);
  }
}

void Narrator::on_request(core::NodeId node, const RequestKey& key, const Command& command) {
  Replica& self = replicas_[node];
  self.requests[key] = command;
  if (self.role == "leader" && std::holds_alternative<TransferLeadership>(command)) {
    add(node, "was asked for " + command_label(command));
  }
}

/// A forwarded request is described where it fails, and otherwise where its client gets the result.
void Narrator::on_response(core::NodeId node, const RequestKey& key, const Result& result) {
  auto open = replicas_[node].requests.extract(key);
  if (open.empty()) return;
  Command& command = open.mapped();
  auto* write = std::get_if<ClientRequest>(&command);
  if (write != nullptr) write->once.reset();  // too long for the line, and its entry shows it
  const std::string sentence =
      "answered " + command_label(command) + " with " + result_label(result);
  const bool has_failed =
      std::holds_alternative<Refused>(result) || std::holds_alternative<Unknown>(result);
  if (has_failed ? replicas_[node].role != "leader" : std::get<0>(key) != core::NodeId{}) return;
  add(node, sentence, has_failed ? result_label(result) : "reply");
  if (has_failed) events_.back().failure = result_label(result);
  if (std::get<0>(key) == core::NodeId{}) {
    events_.back().arrows = {{sim::id_of(node),
                              sim::id_of(clients_[{std::get<1>(key)}]),
                              sentence,
                              now_,
                              now_,
                              {outputs_.origin()}}};
    last_turn_.push_back({now_, label(node) + " " + sentence, Kind::reply, events_.back().arrows});
  }
  if (const auto* read = std::get_if<ClientQuery>(&command); read && !has_failed) {
    details_.push_back({events_.back(), read->query.key});
  } else if (write != nullptr) {
    details_.push_back({events_.back(), kv::key_of(write->operation)});
    details_.back().event.topic = "reply";
  }
}

/// The first node that writes or sends an entry is the leader that created it.
void Narrator::on_entry(core::NodeId node, Index index, const Entry& entry) {
  const auto* change = std::get_if<Change>(&entry.payload);
  if (change == nullptr || !entries_.insert({entry.term, index}).second) return;
  const std::string sentence = "logged " + index_label(index) + ": " +
                               command_label(ClientRequest{change->operation, change->once});
  details_.push_back({{now_, {node}, sentence, "entry"}, kv::key_of(change->operation)});
}

void Narrator::on_restart(core::NodeId node, const core::Recovered<Protocol>& recovered) {
  Replica& self = replicas_[node] = {};
  TermAndVote state;
  const auto restore = [&](const std::vector<Record>& records) {
    on_write(node, records);
    for (const Record& record : records) {
      if (const auto* stored = std::get_if<TermAndVote>(&record)) state = *stored;
    }
  };
  restore(recovered.snapshot);
  for (const auto& write : recovered.log) restore(write.records);
  self.term = state.current_term;
  const std::string vote =
      state.voted_for.value == 0 ? "no vote" : "vote for " + label(state.voted_for);
  add(node, "restarted; on disk: " + label(self.term) + ", " + vote + ", log up to " +
                index_label(self.log.size()) + snapshot_suffix(self.snapshot));
  events_.back().kind = Kind::start;
}

/// Messages are described when they are sent. Only late and duplicate ones are described again.
void Narrator::on_receive(core::NodeId node, core::NodeId from, const Message& message) {
  sim::mark_arrival(events_, {sim::id_of(from), sim::id_of(node), arrow_label(message), now_});
  Replica& self = replicas_[node];
  const Term term = sender_term(message).value_or(self.term);
  const bool is_late = term < self.term;
  const auto received = [&](const std::string& what) {
    add(node, "received " + what + " from " + label(from) + ", sent in " + label(term),
        "received from " + label(from));
  };
  if (message == Message(Voted{term, true})) received_votes_.emplace(from, node, term);
  if (const auto* ack = std::get_if<Appended>(&message)) {
    Index& highest = received_acks_[{from, node, term}];
    highest = std::max(highest, ack->match_index);
  }
  if (const auto* chunk = std::get_if<InstallSnapshot>(&message)) on_chunk(node, from, *chunk);
  if (const auto* forward = std::get_if<Forward>(&message)) {
    on_request(node, {from, forward->id.incarnation, forward->id.number}, forward->command);
  } else if (const auto* voted = std::get_if<Voted>(&message); voted && voted->granted) {
    if (is_late) return received("a late vote");
    if (!self.voters.insert(from).second) received("a duplicate vote");
  } else if (const auto* ack = std::get_if<Appended>(&message); ack && is_late) {
    received("a late acknowledgement of " + index_label(ack->match_index));
  } else if (std::holds_alternative<RequestVote>(message) && is_late) {
    received("a late RequestVote");
  } else if (term > self.term && self.role == "leader") {
    received("a message with a newer term");
  } else if (const auto* append = std::get_if<AppendEntries>(&message)) {
    const Index last = append->prev_log_index + append->entries.size();
    if (is_late || (term == self.term && last < self.acknowledged)) {
      received("a late AppendEntries up to " + index_label(last));
    }
  }
}

void Narrator::on_chunk(core::NodeId node, core::NodeId from, const InstallSnapshot& chunk) {
  const std::string snapshot = "snapshot up to " + index_label(chunk.last_included_index);
  const bool is_on_raft_support = replicas_[from].snapshot.index > 0;  // its code sees no chunks
  if (!is_on_raft_support) {
    const std::string sentence =
        std::string(chunk.done ? "received the last chunk" : "received a chunk") + " of the " +
        snapshot + ": offset " + std::to_string(chunk.offset) + ", length " +
        std::to_string(chunk.parts.size());
    return details_.push_back({{now_, {node}, sentence, "chunk"}, {}});
  }
  const std::string text = label(node) + " received a " + snapshot + " from " + label(from);
  if (chunk.done && std::ranges::count(received_snapshots_, text, &sim::Moment::text) == 0) {
    received_snapshots_.push_back({now_, text, Kind::note, {}, sim::id_of(node)});
  }
}

void Narrator::on_output(core::Instant at, core::NodeId node, const core::Ready<Protocol>& ready) {
  now_ = at;
  last_turn_.clear();
  for (const auto& write : ready.writes) {
    const bool is_log = write.lane == core::Lane::control || replicas_[node].snapshot.index > 0;
    if (is_log || std::ranges::any_of(write.records, replaces_log)) on_write(node, write.records);
    for (const Record& record : write.records) {
      if (const auto* head = std::get_if<SnapshotHead>(&record)) {
        add(node, "began writing a snapshot up to " + index_label(head->last_included_index),
            "saving");
      } else if (const auto sentence = configuration_in(record)) {
        if (std::ranges::count(events_, *sentence, &Event::sentence) == 0) add(node, *sentence);
      }
    }
  }
  std::string drawn;  // the label of the last event's arrows, which a broadcast adds to
  outputs_.each(sim::OutputKind::message, ready.messages, [&](const core::Send<Protocol>& sent) {
    const std::uint64_t before = added_;
    on_send(node, sent.to, sent.message);
    const std::string words = arrow_label(sent.message);
    const sim::Arrow arrow{sim::id_of(node),   sim::id_of(sent.to), words, at, {},
                           {outputs_.origin()}};
    last_turn_.push_back(
        {at, label(node) + " sent " + label(sent.to) + ": " + words, Kind::message, {arrow}});
    if (added_ != before) drawn = words;
    if (!words.empty() && words == drawn) events_.back().arrows.push_back(arrow);
  });
  outputs_.each(sim::OutputKind::reply, ready.replies, [&](const core::Reply<Protocol>& reply) {
    on_response(node, {{}, reply.session.value, reply.request.value}, reply.result);
  });
}

void Narrator::on_played(core::NodeId node, core::NodeId to, const Message& message) {
  played_.insert(node);
  if (const auto* append = std::get_if<AppendEntries>(&message)) {
    place_entry(replicas_[node].log, {append->prev_log_term, append->prev_log_index});
  } else if (const auto* sent = std::get_if<InstallSnapshot>(&message)) {
    const Position last{sent->last_included_term, sent->last_included_index};
    place_entry(replicas_[node].log, last);
    if (last.index > replicas_[node].snapshot.index) replicas_[node].snapshot = last;
    on_send(node, to, AppendEntries{sent->term, 0, {}, {}});  // shows the node as the leader
  }
  on_send(node, to, message);
}

void Narrator::on_write(core::NodeId node, const std::vector<Record>& records) {
  std::vector<Term>& log = replicas_[node].log;
  for (const Record& record : records) {
    if (const auto* head = std::get_if<SnapshotHead>(&record)) {
      if (replaces_log(record)) {
        replicas_[node].snapshot = {head->last_included_term, head->last_included_index};
        log.resize(std::min<Index>(log.size(), head->last_included_index));
        has_disks_ = true;
      }
      place_entry(log, {head->last_included_term, head->last_included_index});
    }
    const auto* part = std::get_if<LogFrom>(&record);
    if (part == nullptr || part->first == 0 || part->first > max_simulated_index) continue;
    has_disks_ = true;
    if (part->first <= log.size() && replicas_[node].term != Term{}) {  // not during recovery
      add(node, "overwrote its log from " + index_label(part->first), "overwrite");
    }
    log.resize(part->first - 1);
    for (const Entry& entry : part->entries) {
      log.push_back(entry.term);
      on_entry(node, log.size(), entry);
    }
  }
}

void Narrator::on_send(core::NodeId node, core::NodeId to, const Message& message) {
  Replica& self = replicas_[node];
  const Term term = sender_term(message).value_or(self.term);
  if (term != self.term)
    self = {term, "follower", self.log, self.commit, 0, {}, self.requests, self.snapshot};
  if (const auto* request = std::get_if<RequestVote>(&message)) {
    if (std::exchange(self.role, "candidate") == "candidate") return;
    const Position last{request->last_log_term, request->last_log_index};
    if (!has_disk(node)) place_entry(self.log, last);
    add(node,
        "started an election for " + label(term) +
            (last.index == 0 ? "" : " with last entry " + label(last)),
        "election");
  } else if (const auto* voted = std::get_if<Voted>(&message)) {
    const std::string ballot = label(to) + " in " + label(term);
    if (!voted->granted) return add(node, "denied its vote to " + ballot, "refusal");
    add(node, "voted for " + ballot);
    events_.back().support = {to, term};
  } else if (const auto* append = std::get_if<AppendEntries>(&message)) {
    on_append(node, *append);
  } else if (const auto* ack = std::get_if<Appended>(&message)) {
    on_ack(node, to, *ack);
  } else if (const auto* mismatch = std::get_if<Mismatch>(&message)) {
    add(node,
        "reported a mismatch at " + index_label(mismatch->prev_log_index) + " to " + label(to),
        "mismatch");
  } else if (const auto* snapshot = std::get_if<InstallSnapshot>(&message)) {
    add(node,
        "sent " + label(to) + " a snapshot up to " + index_label(snapshot->last_included_index),
        "snapshot");
  } else if (std::holds_alternative<TimeoutNow>(message)) {
    add(node, "sent TimeoutNow to " + label(to));
  } else if (const auto* response = std::get_if<Forwarded>(&message)) {
    on_response(node, {to, response->id.incarnation, response->id.number}, response->result);
  }
}

void Narrator::on_append(core::NodeId node, const AppendEntries& append) {
  Replica& self = replicas_[node];
  if (std::exchange(self.role, "leader") != "leader") {
    add(node, "became leader of " + label(append.term));
    leader_logs_[append.term] = self.log;
    std::erase(leader_logs_[append.term], append.term);  // written, but not sent yet
  }
  std::vector<Term>& log = leader_logs_[append.term];
  const Index before = log.size();
  Index index = append.prev_log_index;
  for (const Entry& entry : append.entries) {
    place_entry(log, {entry.term, ++index});
    on_entry(node, index, entry);
  }
  if (!has_disk(node)) self.log = log;
  if (log.size() > before) {
    add(node, "sent new entries up to " + label(Position{log.back(), log.size()}), "append");
  }
  if (std::exchange(self.commit, append.leader_commit) != append.leader_commit) {
    add(node, "announced commit " + index_label(self.commit), "commit");
  }
}

void Narrator::on_ack(core::NodeId node, core::NodeId to, const Appended& ack) {
  Replica& self = replicas_[node];
  self.role = "follower";
  const std::vector<Term>& log = leader_logs_[ack.term];
  const bool is_to_leader = replicas_[to].term == ack.term;
  if (ack.match_index <= self.acknowledged && is_to_leader) return;
  self.acknowledged = ack.match_index;
  for (Index i = 0; !has_disk(node) && i < std::min<Index>(ack.match_index, log.size()); ++i) {
    place_entry(self.log, {log[i], i + 1});
  }
  add(node,
      "acknowledged up to " + index_label(ack.match_index) + " to " + label(to) + " in " +
          label(ack.term),
      "ack");
  if (ack.match_index > 0) events_.back().support = {to, ack.term, ack.match_index};
}

// ---- The account --------------------------------------------------------------------------------

/// A vote or an acknowledgment is listed when it is sent, but it counts only once it is received.
std::vector<Narrator::Event> Narrator::events_with_receipts() const {
  std::vector<Event> events = events_;
  for (Event& event : events) {
    if (!event.support) continue;
    const auto& [to, term, index] = *event.support;
    const std::tuple key{event.nodes.front(), to, term};
    const Index received = received_acks_.contains(key) ? received_acks_.at(key) : 0;
    if (index == 0 ? received_votes_.contains(key) : received >= index) {
      event.sentence += " (received)";
    } else if (index == 0 || received == 0) {
      event.sentence += " (not yet received)";
    } else {
      event.sentence += " (received up to " + std::to_string(received) + ")";
    }
  }
  return events;
}

/// Replaces the routine of replication with the operations on the key that the violation names, or
/// on all keys if it names none.
std::vector<Narrator::Event> Narrator::events_about_contents(const sim::Finding& finding) const {
  const bool is_history = breaks(finding, Rule::linearizability);
  std::vector<Event> events = events_with_receipts();
  std::erase_if(events, [&](const Event& event) {
    return !event.topic.empty() && event.topic != "overwrite" && event.topic != "snapshot" &&
           (is_history || event.topic != "saving");
  });
  for (const auto& [event, key] : details_) {
    if (event.topic == (is_history ? "chunk" : "reply")) continue;
    if (key.empty() || finding.evidence.key.empty() || finding.evidence.key == key) {
      events.push_back({event.at, event.nodes, event.sentence, {}, 1, {}, event.arrows});
    }
  }
  std::erase_if(events, [&](const Event& event) { return event.at > finding.evidence.until; });
  std::ranges::stable_sort(events, {}, &Event::at);
  return events;
}

/// Joins equal sentences of different nodes. If there are too many, drops the oldest routine ones.
sim::Report Narrator::report_of(const std::vector<Event>& events, sim::OutputId rejected) {
  constexpr auto routine = std::to_array<std::string_view>({"append", "refusal", "reply"});
  constexpr std::ptrdiff_t screen = 23;
  constexpr std::size_t always_shown = 8;
  std::vector<Event> joined;
  for (const Event& event : events) {
    if (joined.empty() || event.nodes.empty() || joined.back().sentence != event.sentence ||
        sim::shows(event.arrows, rejected)) {
      joined.push_back(event);
    } else if (std::ranges::count(joined.back().nodes, event.nodes.front()) == 0) {
      joined.back().nodes.push_back(event.nodes.front());
      std::ranges::copy(event.arrows, std::back_inserter(joined.back().arrows));
    }
  }
  std::ptrdiff_t excess = std::ssize(joined) - screen;
  sim::Report report;
  for (std::size_t i = 0; i < joined.size(); ++i) {
    Event& event = joined[i];
    const bool is_failure = !event.failure.empty();
    const bool is_routine = is_failure || std::ranges::count(routine, event.topic) > 0;
    if (is_failure && event.times > 1) {
      event.sentence =
          "answered " + std::to_string(event.times) + " requests with " + event.failure;
    }
    if (is_routine && i + always_shown < joined.size() && excess-- > 0) continue;
    std::ranges::stable_sort(event.nodes);
    const std::string subject = event.nodes.empty() ? "" : sim::node_list(event.nodes) + " ";
    report.events.push_back({event.at, subject + event.sentence,
                             event.arrows.empty() ? event.kind : Kind::message, event.arrows,
                             event.nodes.size() == 1 ? sim::id_of(event.nodes[0]) : event.lane});
  }
  report.omitted = joined.size() - report.events.size();
  return report;
}

/// A badly installed snapshot does its damage much later, when only the last events fit on the
/// screen. So earlier events give way to the latest snapshots that the blamed node has received, or
/// that any node has received if none is blamed.
void Narrator::keep_received_snapshots(const sim::Evidence& evidence, sim::Report& report) const {
  constexpr std::size_t max_snapshots = 3;
  constexpr std::size_t max_other_events = 13;
  const auto rejected = std::ranges::find_if(last_turn_, [&](const sim::Moment& one) {
    return sim::shows(one.arrows, evidence.rejected);
  });
  std::vector<sim::Moment> kept;
  for (const sim::Moment& received : received_snapshots_ | std::views::reverse) {
    if (rejected != last_turn_.end() && rejected->arrows[0].from != received.node) continue;
    if (received.at <= evidence.until && kept.size() < max_snapshots) kept.push_back(received);
  }
  if (kept.empty()) return;
  const std::size_t excess = std::max(report.events.size(), max_other_events) - max_other_events;
  std::ranges::copy(report.events | std::views::drop(excess), std::back_inserter(kept));
  std::ranges::stable_sort(kept, {}, &sim::Moment::at);
  report.events = std::move(kept);
  report.omitted += excess;
}

/// The indexes around that index, or the last indexes for index 0.
void Narrator::add_logs(Index around, sim::Report& report) const {
  Index width = 12;
  Index last = 0;
  Index oldest_snapshot = max_simulated_index;
  for (const auto& [node, self] : replicas_) {
    last = std::max(last, self.last_index());
    oldest_snapshot = std::min(oldest_snapshot, self.snapshot.index);
    if (self.snapshot.index > 0) width = 8;  // a snapshot's cell is wide
  }
  if (around > 0 && around < last) last = std::min(last, std::max(width, around + width / 3));
  const Index first =
      std::max(last > width ? last - width + 1 : 1, std::min(oldest_snapshot, last));
  report.subject = std::string("The logs, as ") +
                   (has_disks_ ? "written" : "sent or acknowledged") +
                   " (t1 is an entry of term 1)";
  report.columns = {"last seen as"};
  for (Index i = first; i <= last; ++i) report.columns.push_back(std::to_string(i));
  report.state.clear();
  for (const auto& [node, self] : replicas_) {
    std::vector<std::string> cells{self.role + " in " + label(self.term)};
    if (first > 1 && self.last_index() < first)
      cells[0] += ", ends at " + index_label(self.last_index());
    if (self.snapshot.index < first || self.snapshot.index > last)
      cells[0] += snapshot_suffix(self.snapshot);
    for (Index i = first; i <= last; ++i) cells.push_back(cell_of(self.log, self.snapshot, i));
    report.state.push_back({sim::id_of(node), std::move(cells)});
  }
}

sim::Account Narrator::account(const sim::Finding& finding) const {
  const bool is_about_contents = breaks(finding, Rule::linearizability) ||
                                 breaks(finding, Rule::same_state) ||
                                 breaks(finding, Rule::exactly_once);
  sim::Report report =
      report_of(is_about_contents ? events_about_contents(finding) : events_with_receipts(),
                finding.evidence.rejected);
  keep_received_snapshots(finding.evidence, report);
  add_logs(finding.evidence.index, report);
  report.mark(finding.evidence, now_, last_turn_);
  sim::Account account = report.account(finding, now_);
  // For the shipped core, the simulator itself reports a missed deadline, and names no rule.
  const sim::Finding cited =
      finding.checker == "liveness" ? finding_of(Rule::replication_liveness, "") : finding;
  sim::cite_rule(rule_texts(), cited.evidence.rule, account);
  return account;
}

}  // namespace raft
