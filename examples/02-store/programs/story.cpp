#include "story.hpp"

#include <algorithm>
#include <string>

namespace store {

namespace {

std::string name(core::NodeId node) { return "node " + std::to_string(node.value); }

}  // namespace

void ToldStore::step(const core::Now& now, const Input& input, Ready& ready) noexcept {
  wall_ = now.wall;
  see(input);
  const auto* received = std::get_if<core::Receive<Protocol>>(&input);
  const Compare* list = received ? std::get_if<Compare>(&received->message) : nullptr;
  if (list != nullptr && list->after.empty() && list->step != CompareStep::done) {
    lists_[received->from] = *list;
  }
  if (const auto line = catch_up_.see(now.mono, input)) add(*line);
  const std::size_t listed = config().members.size();
  const std::size_t first = ready.writes.size();
  const bool was_founded = is_founded();
  Store::step(now, input, ready);
  for (std::size_t i = first; i < ready.writes.size(); ++i) see(ready.writes[i]);
  if (std::holds_alternative<core::Start<Protocol>>(input)) {
    const std::string keys =
        std::to_string(copies().size()) + (copies().size() == 1 ? " key" : " keys");
    add("starts with " + keys, {"start", {}, "it has " + keys});
    if (!is_founded()) add("belongs to no cluster yet: waiting for all nodes in --peers");
  } else if (is_founded() && !was_founded) {
    add("joined a cluster of size " + std::to_string(config().members.size()), {"bootstrap"});
  }
  if (config().members.size() != listed) {
    add("the cluster keeps its size of " + std::to_string(config().members.size()) +
        ", although --peers lists " + std::to_string(listed) +
        ". To resize it, stop all nodes and start them with --new-cluster");
  }
  tell_who_is_heard();
  tell_who_leads();
  turn_pages();
}

std::optional<Version> ToldStore::version_at(core::NodeId node, const std::string& key) const {
  if (!hears(node)) return std::nullopt;
  const auto own = copies().find(key);
  if (has_same_copies(node)) return own == copies().end() ? Version{} : own->second.version;
  const auto list = lists_.find(node);
  if (list == lists_.end() || (list->second.until && key > *list->second.until)) {
    return std::nullopt;
  }
  const auto& versions = list->second.versions;
  const auto found = std::ranges::lower_bound(versions, key, {}, &KeyVersion::key);
  return found == versions.end() || found->key != key ? Version{} : found->version;
}

void ToldStore::add(const std::string& line, const page::EventFacts& facts) {
  Story::add(line);
  events_.add(wall_, line, facts);
}

void ToldStore::tell_who_is_heard() {
  for (const core::Peer& member : config().members) {
    if (member.id == config().self || hears(member.id) == heard_.contains(member.id)) continue;
    if (heard_.erase(member.id) > 0) {
      const bool is_excluded = disk_fault(member.id) == DiskFault::rolled_back;
      add(name(member.id) +
              (is_excluded ? " is excluded: its disk was rolled back" : " is unreachable"),
          {is_excluded ? "" : "unreachable", member.id});
    } else {
      heard_.insert(member.id);
      add(name(member.id) + " is reachable", {"reachable", member.id});
    }
  }
}

void ToldStore::tell_who_leads() {
  const auto add_in_epoch = [&](const std::string& line, page::EventFacts facts) {
    facts.term = epoch();
    add("epoch " + std::to_string(epoch()) + "  " + line, facts);
  };
  if (role() != told_role_) {
    if (role() == Role::candidate) add_in_epoch("starts an election", {"election"});
    if (role() == Role::leader) add_in_epoch("leads", {"leader"});
    if (told_role_ == Role::leader) add_in_epoch("steps down", {"step_down"});
  }
  if (role() != Role::leader && leader() != told_leader_ && leader() != core::NodeId{}) {
    add_in_epoch("follows " + name(leader()), {"follow", leader()});
  }
  told_role_ = role();
  told_leader_ = leader();
}

}  // namespace store
