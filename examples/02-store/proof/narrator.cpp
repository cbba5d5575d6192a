#include "narrator.hpp"

#include <algorithm>
#include <iterator>
#include <variant>

#include "answers.hpp"
#include "core/overloaded.hpp"
#include "messages_wire.hpp"
#include "sim/sentences.hpp"
#include "wire/wire.hpp"

namespace store {

namespace {

using Kind = sim::Moment::Kind;

std::string request_label(const Query& query) {
  std::string text = (query.writes ? "delete " : "get ") + query.key;
  if (query.value) text = "put " + query.key + " = " + value_label(query.value);
  text += " " + level_label(query.level);
  return query.at_least == Version{} ? text : text + ", at least " + version_label(query.at_least);
}

std::string entry_label(const Entry& entry) {
  return entry.key + " = " + value_label(entry.value) + " (" + version_label(entry.version) + ")";
}

}  // namespace

std::string arrow_label(const Message& message) {
  return std::visit(
      core::Overloaded{
          [](const Stand& one) { return "asks for votes in " + epoch_label(one.epoch); },
          [](const Promised& one) { return "vote in " + epoch_label(one.epoch); },
          [](const Replicate& one) { return "replicate " + entry_label(one.entry); },
          [](const Repair& one) { return "repair " + entry_label(one.entry); },
          [](const Ask& one) { return "which version of " + one.key + "?"; },
          [](const Has& one) { return "has " + version_label(one.version); },
          [](const Forward& one) { return "forwards a write to " + one.entry.key; },
          [](const auto&) { return std::string(); },
      },
      message);
}

// ---- Collecting events --------------------------------------------------------------------------

void Narrator::note(const sim::Moment& note) {
  events_.push_back({note.at, {}, note.text, {}, note.kind, {}, note.node});
  for (auto& [node, belief] : beliefs_) {
    if (note.kind == Kind::crash && note.node == sim::id_of(node)) belief.is_down = true;
  }
}

void Narrator::add(core::NodeId node, const std::string& sentence, const std::string& key) {
  events_.push_back({now_, {node}, sentence, key});
}

/// Makes the last event an arrow.
void Narrator::draw(Kind kind, sim::Arrow arrow) {
  events_.back().kind = kind;
  events_.back().arrows = {std::move(arrow)};
}

void Narrator::on_input(core::Instant at, core::NodeId node, const core::Input<Protocol>& input) {
  now_ = at;
  if (const auto* start = std::get_if<core::Start<Protocol>>(&input)) {
    disks_.start(node, start->recovered);
    compared_[node].clear();
    unsynced_[node].clear();
    if (beliefs_.insert_or_assign(node, Belief{}).second) return;
    add(node, "restarted");
    events_.back().kind = Kind::start;
  } else if (const auto* persisted = std::get_if<core::Persisted>(&input)) {
    for (const Record& record : disks_.persisted(node, *persisted)) on_durable(node, record);
  } else if (const auto* request = std::get_if<core::Request<Protocol>>(&input)) {
    const Query query = query_of(request->command);
    requests_[{request->session, request->request}] = query;
    add(node, "received " + request_label(query), query.key);
    events_.back().request = {request->session, request->request};
    draw(Kind::request,
         {sim::id_of(clients_[request->session]), sim::id_of(node), request_label(query), at});
  } else if (const auto* received = std::get_if<core::Receive<Protocol>>(&input)) {
    on_receive(node, received->from, received->message);
  }
}

void Narrator::on_durable(core::NodeId node, const Record& record) {
  const sim::Origin write = unsynced_[node].front();
  unsynced_[node].pop_front();
  if (std::holds_alternative<Founding>(record)) add(node, "recorded the cluster's disks");
  const Entry* entry = std::get_if<Entry>(&record);
  if (entry == nullptr) return;
  const std::string sentence = "stored " + entry_label(*entry);
  add(node, sentence, entry->key);
  draw(Kind::note, {sim::id_of(node), sim::id_of(node), sentence, now_, now_, {write}});
}

/// Messages are described when they are sent. Only late and duplicate ones are described again.
void Narrator::on_receive(core::NodeId node, core::NodeId from, const Message& message) {
  sim::mark_arrival(events_, {sim::id_of(from), sim::id_of(node), arrow_label(message), now_});
  const auto remember = [&](Number number, const Entry& entry) {
    received_writes_.insert({{entry.version, node}, {{from, number}, entry.key}});
  };
  if (const auto* replicate = std::get_if<Replicate>(&message)) {
    remember(replicate->number, replicate->entry);
  } else if (const auto* repair = std::get_if<Repair>(&message)) {
    remember(repair->number, repair->entry);
  } else if (const auto* vote = std::get_if<Promised>(&message)) {
    const bool is_new = votes_.emplace(node, vote->epoch, from).second;
    const bool is_late = vote->epoch < beliefs_[node].epoch;
    if (is_new && !is_late) return;
    add(node, std::string("received a ") + (is_late ? "late" : "duplicate") + " vote from " +
                  label(from) + " for " + epoch_label(vote->epoch));
  } else if (const auto* forward = std::get_if<Forward>(&message)) {
    const bool is_new = forwards_.emplace(from, forward->number).second;
    if (is_new && forward->epoch >= beliefs_[node].epoch) return;
    add(node,
        std::string("received a ") + (is_new ? "late" : "duplicate") + " write that " +
            label(from) + " forwarded in " + epoch_label(forward->epoch),
        forward->entry.key);
  } else if (const auto* has = std::get_if<Has>(&message)) {
    const auto key = keys_.find({node, has->number});
    if (key == keys_.end() || acknowledgements_.emplace(key->first, from, has->version).second) {
      return;
    }
    add(node, "received a duplicate acknowledgement from " + label(from), key->second);
  }
}

void Narrator::on_output(core::Instant at, core::NodeId node, const core::Ready<Protocol>& ready) {
  now_ = at;
  if (disks_.on_output(node, ready)) add(node, "dropped the cluster ID, as --new-cluster does");
  last_turn_.clear();
  outputs_.each(sim::OutputKind::write, ready.writes, [&](const core::Write<Protocol>& write) {
    if (write.kind == core::WriteKind::commit) add(node, "replaced the log with a snapshot");
    if (write.lane != core::Lane::control) return;
    unsynced_[node].insert(unsynced_[node].end(), write.records.size(), outputs_.origin());
  });
  outputs_.each(sim::OutputKind::message, ready.messages, [&](const core::Send<Protocol>& sent) {
    const std::size_t before = events_.size();
    on_send(node, sent.to, sent.message);
    sim::Arrow arrow{sim::id_of(node),   sim::id_of(sent.to), arrow_label(sent.message), at, {},
                     {outputs_.origin()}};
    const auto* heartbeat = std::get_if<Heartbeat>(&sent.message);
    if (events_.size() > before && heartbeat == nullptr) return draw(Kind::message, arrow);
    if (heartbeat != nullptr) arrow.label = "heartbeat in " + epoch_label(heartbeat->epoch);
    last_turn_.push_back({at, label(node) + " sent: " + arrow.label, Kind::message, {arrow}});
  });
  outputs_.each(sim::OutputKind::reply, ready.replies,
                [&](const auto& reply) { on_reply(node, reply); });
}

void Narrator::on_send(core::NodeId node, core::NodeId to, const Message& message) {
  if (const auto* heartbeat = std::get_if<Heartbeat>(&message)) {
    on_heartbeat(node, *heartbeat);
  } else if (const auto* stand = std::get_if<Stand>(&message)) {
    add(node, "asked for votes in " + epoch_label(stand->epoch));
  } else if (const auto* vote = std::get_if<Promised>(&message)) {
    add(node, "voted for " + label(to) + " in " + epoch_label(vote->epoch));
    events_.back().needs_receipt = true;
  } else if (const auto* replicate = std::get_if<Replicate>(&message)) {
    const Entry& entry = replicate->entry;
    keys_[{node, replicate->number}] = entry.key;
    add(node, "sent " + label(entry.key, entry.version) + " to its followers", entry.key);
  } else if (const auto* repair = std::get_if<Repair>(&message)) {
    const Entry& entry = repair->entry;
    add(node, "sent " + label(to) + " a repair with " + label(entry.key, entry.version), entry.key);
  } else if (const auto* ask = std::get_if<Ask>(&message)) {
    keys_[{node, ask->number}] = ask->key;
    add(node, "asked for the value of " + ask->key + " if newer than " + version_label(ask->known),
        ask->key);
  } else if (const auto* compare = std::get_if<Compare>(&message)) {
    if (compare->step != CompareStep::done) compared_[node].insert(to);
  } else if (const auto* forward = std::get_if<Forward>(&message)) {
    add(node, "forwarded a write " + level_label(forward->level) + " to " + label(to),
        forward->entry.key);
  } else if (const auto* has = std::get_if<Has>(&message)) {
    on_has(node, to, *has);
  }
}

void Narrator::on_has(core::NodeId node, core::NodeId to, const Has& has) {
  const Operation operation{to, has.number};
  const auto found = received_writes_.find({has.version, node});
  ReceivedWrite* write = found == received_writes_.end() ? nullptr : &found->second;
  if (write != nullptr && write->operation == operation) write->is_acknowledged = true;
  if (const auto key = keys_.find(operation); key != keys_.end()) {
    add(node, "reported " + label(key->second, has.version) + " to " + label(to), key->second);
    events_.back().needs_receipt = true;
  } else if (write != nullptr && !write->is_acknowledged) {
    write->misaddressed = outputs_.current();
    const core::NodeId sender = write->operation.first;
    add(node,
        "reported " + label(write->key, has.version) + " to " + label(to) +
            (to == sender ? " with another request's number"
                          : ", but " + label(sender) + " had sent that write"),
        write->key);
  }
}

void Narrator::on_heartbeat(core::NodeId node, const Heartbeat& heartbeat) {
  const Belief before = std::exchange(
      beliefs_[node], {heartbeat.epoch, heartbeat.leader, heartbeat.disk_fault, heartbeat.copies});
  if (heartbeat.disk_fault != before.disk_fault) {
    add(node, "reported the disk as " + label(heartbeat.disk_fault));
  }
  const bool led = before.leader == node;
  if (heartbeat.leader == node && (!led || before.epoch != heartbeat.epoch)) {
    const bool is_stale = heartbeat.epoch < highest_led_;
    add(node,
        "began to lead in " + epoch_label(heartbeat.epoch) +
            (is_stale ? ", which is lower than the earlier " + epoch_label(highest_led_) : ""));
    events_.back().is_notable = is_stale;
    highest_led_ = std::max(highest_led_, heartbeat.epoch);
  } else if (led && heartbeat.leader != node) {
    add(node, "stepped down");
  }
}

void Narrator::on_reply(core::NodeId node, const core::Reply<Protocol>& reply) {
  const auto request = requests_.find({reply.session, reply.request});
  if (request == requests_.end()) return;
  const Query& query = request->second;
  const auto version = version_in(reply.result);
  std::string sentence = "replied that the outcome of a write to " + query.key + " is unknown";
  if (const auto* refused = std::get_if<Refused>(&reply.result)) {
    const auto event = std::ranges::find(events_.rbegin(), events_.rend(),
                                         std::optional(request->first), &Event::request);
    if (event != events_.rend()) events_.erase(std::next(event).base());
    sentence = std::string("rejected a ") + (query.writes ? "write" : "read") + " of " + query.key +
               ": " + std::string(wire::name_of(refused->reason));
  } else if (const auto* found = std::get_if<Found>(&reply.result)) {
    sentence = "returned " + entry_label({query.key, found->version, found->value});
  } else if (const auto* missing = std::get_if<Missing>(&reply.result)) {
    sentence = "replied that " + query.key + " is missing, version " + to_text(missing->version);
  } else if (version) {
    sentence = "acknowledged " + label(query.key, *version);
  }
  add(node, sentence, query.key);
  draw(Kind::reply, {sim::id_of(node),
                     sim::id_of(clients_[reply.session]),
                     sentence,
                     now_,
                     now_,
                     {outputs_.origin()}});
  events_.back().replied = version;
  replies_[reply.session] = outputs_.current();
}

// ---- The account --------------------------------------------------------------------------------

/// Joins equal sentences that are close together, which folds retries and what several nodes did.
/// The rejected output and the last sentence keep their places.
std::vector<sim::Moment> Narrator::moments(const sim::Evidence& evidence) const {
  const std::string& key = evidence.key;
  constexpr std::size_t nearby = 4;
  std::vector<Event> joined;
  std::vector<Event> events = events_;
  for (Event& event : events) {
    const bool is_rejected = sim::shows(event.arrows, evidence.rejected);
    if (event.needs_receipt && !is_rejected) {
      event.sentence += event.arrows.front().arrived ? " (received)" : " (not yet received)";
    }
    if (!key.empty() && !event.key.empty() && event.key != key) continue;
    Event* same = nullptr;
    for (std::size_t back = 1; back <= std::min(nearby, joined.size()); ++back) {
      Event& earlier = joined[joined.size() - back];
      if (earlier.nodes.empty()) break;
      if (sim::shows(earlier.arrows, evidence.rejected) && earlier.nodes != event.nodes) break;
      if (earlier.sentence == event.sentence) same = &earlier;
    }
    if (same == nullptr || is_rejected || (&event == &events.back() && same != &joined.back())) {
      joined.push_back(event);
      continue;
    }
    if (std::ranges::count(same->nodes, event.nodes[0]) == 0) same->nodes.push_back(event.nodes[0]);
    for (const sim::Arrow& arrow : event.arrows) {  // a retry takes the place of a lost message
      const auto old = std::ranges::find_if(same->arrows, [&](const sim::Arrow& one) {
        return one.from == arrow.from && one.to == arrow.to;
      });
      if (old == same->arrows.end()) {
        same->arrows.push_back(arrow);
      } else if (!old->arrived && !old->shows(evidence.rejected)) {
        *old = arrow;
      }
    }
  }
  std::vector<sim::Moment> all;
  for (Event& event : joined) {
    std::ranges::stable_sort(event.nodes);
    const std::string subject = event.nodes.empty() ? "" : sim::node_list(event.nodes) + " ";
    all.push_back({event.at, subject + event.sentence, event.kind, event.arrows,
                   event.nodes.size() == 1 ? sim::id_of(event.nodes[0]) : event.lane});
    all.back().is_blamed = event.is_notable;
  }
  return all;
}

void Narrator::add_state(const std::string& key, bool is_about_convergence,
                         sim::Report& report) const {
  report.subject = key.empty() ? "The nodes" : "The key " + key;
  report.columns = {is_about_convergence ? "anti-entropy since its start" : "last heartbeat",
                    "on disk"};
  for (const auto& [node, belief] : beliefs_) {
    std::string role = belief.leader == node ? "leads" : "follows " + label(belief.leader);
    if (belief.leader == core::NodeId{}) role = "no leader";
    role += " in " + epoch_label(belief.epoch);
    if (belief.epoch == 0 && belief.leader == core::NodeId{}) role = "-";
    if (belief.is_down) role = "(crashed)";
    // Equal digests of different replicas, or a peer that was never asked, show where the bug is.
    if (is_about_convergence) {
      constexpr std::uint64_t shown = 1'000'000;
      const std::set<core::NodeId>& asked = compared_.at(node);
      role = "digest " + std::to_string(belief.digest % shown) + ", asked " +
             sim::node_list({asked.begin(), asked.end()});
    }
    std::string disk = epoch_label(disks_.epoch(node));
    const Entry entry = disks_.entry(node, key);
    if (!key.empty())
      disk += ", " + (entry.version == Version{} ? "no " + key : entry_label(entry));
    report.state.push_back({sim::id_of(node), {role, disk}});
  }
}

std::string Narrator::disks_behind(sim::OutputId reply) const {
  const auto event = std::ranges::find_if(
      events_, [&](const Event& one) { return sim::shows(one.arrows, reply); });
  if (event == events_.end() || !event->replied) return "";
  const Version version = *event->replied;
  std::vector<core::NodeId> behind;
  for (const auto& [node, belief] : beliefs_) {
    if (disks_.entry(node, event->key).version < version) behind.push_back(node);
  }
  return version_label(version) + " is not on the disk of " + sim::node_list(behind);
}

sim::Evidence Narrator::missing_reply(const std::string& key) const {
  sim::Evidence evidence{.key = key, .observed = "the client gets no reply"};
  Version latest;
  for (const auto& [id, write] : received_writes_) {
    if (write.key == key) latest = id.first;
  }
  std::vector<core::NodeId> silent;
  for (const auto& [id, write] : received_writes_) {
    const auto& [version, node] = id;
    if (write.key != key || version != latest || write.is_acknowledged) continue;
    if (disks_.entry(node, key).version != version) continue;
    silent.push_back(node);
    if (evidence.rejected == sim::OutputId{}) evidence.rejected = write.misaddressed;
  }
  if (silent.empty()) return evidence;
  const core::NodeId sender = received_writes_.at({latest, silent.front()}).operation.first;
  evidence.observed += "; " + sim::node_list(silent) + " stored " + version_label(latest) +
                       ", but sent " + label(sender) + " no acknowledgment";
  return evidence;
}

sim::Account Narrator::account(const sim::Finding& finding) const {
  sim::Evidence evidence = finding.evidence;
  for (const Event& event : events_) {
    if (evidence.key.empty() && event.kind == Kind::reply &&
        sim::shows(event.arrows, evidence.rejected))
      evidence.key = event.key;
  }
  sim::Report report;
  report.events = moments(evidence);
  add_state(evidence.key, breaks(finding, Rule::convergence), report);
  report.mark(evidence, now_, last_turn_);
  if (breaks(finding, Rule::write_quorum) || breaks(finding, Rule::read_repair)) {
    report.cause_label = disks_behind(evidence.rejected);
  }
  sim::Account account = report.account(finding, now_);
  sim::cite_rule(rule_texts(), evidence.rule, account);
  return account;
}

}  // namespace store
