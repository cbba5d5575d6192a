// The node's log, told as a story: who leads, and who is heard.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "catch_up.hpp"
#include "net/story.hpp"
#include "page/recent_events.hpp"
#include "store.hpp"

namespace store {

/// The core, with its story told on the side. It is a core to its host, and steps exactly as Store
/// does.
class ToldStore : public Store, net::Story {
 public:
  using net::Story::tell;

  ToldStore(const Config& config, std::uint64_t seed) : Store(config, seed) {}

  void step(const core::Now& now, const Input& input, Ready& ready) noexcept;

  /// Which version that node has of the key, as far as this one knows: nodes with other copies list
  /// theirs, and the live page shows the first of them. 0.0: it has none.
  std::optional<Version> version_at(core::NodeId node, const std::string& key) const;
  const page::RecentEvents& events() const { return events_; }

 private:
  /// To the log and to the dashboard.
  void add(const std::string& line, const page::EventFacts& facts = {});
  void tell_who_is_heard();
  void tell_who_leads();

  core::UnixTime wall_;
  page::RecentEvents events_;
  CatchUpProgress catch_up_;
  Role told_role_ = Role::follower;
  core::NodeId told_leader_;
  std::set<core::NodeId> heard_;
  std::map<core::NodeId, Compare> lists_;  // the last that began with the first key
};

}  // namespace store
