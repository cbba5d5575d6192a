// An observed-remove set, with a version vector instead of tombstones.
#include <algorithm>

#include "node_support.hpp"

struct Add {
  std::string tag;
  LAB_FIELDS(Add, tag)
};
struct AddOk {
  LAB_FIELDS(AddOk)
};
struct Remove {
  std::string tag;
  LAB_FIELDS(Remove, tag)
};
struct RemoveOk {
  LAB_FIELDS(RemoveOk)
};
struct Read {
  LAB_FIELDS(Read)
};
struct ReadOk {
  std::set<std::string> tags;
  LAB_FIELDS(ReadOk, tags)
};

using Entry = std::tuple<std::string, std::string, std::int64_t>;  // tag, node, count

// ANCHOR: State-to-Phone
struct State {
  std::set<Entry> adds;
  std::map<std::string, std::int64_t> seen;  // how many of each node's adds

  bool has_seen(const Entry& add) const {
    const auto& [tag, node, count] = add;
    return seen.contains(node) && count <= seen.at(node);
  }
  State without(const std::string& tag) const {
    State rest = *this;
    std::erase_if(rest.adds, [&](const Entry& add) { return std::get<0>(add) == tag; });
    return rest;
  }
  LAB_FIELDS(State, adds, seen)
};

class Phone : public lab::Node {
 public:
  using Requests = std::variant<Add, Remove, Read>;
  using Messages = std::variant<State>;

  void on_start() override {
    state_ = load<State>("state");
    set_timer("gossip", random(1, 200));
  }

  void on_timer(const std::string& /*name*/) override {
    send(peers[static_cast<std::size_t>(random(0, std::ssize(peers) - 1))], state_);
    set_timer("gossip", 200);
  }

  void on_request(const lab::Caller& caller, const Read&) {
    ReadOk result;
    for (const auto& [tag, node, count] : state_.adds) result.tags.insert(tag);
    reply(caller, result);
  }

  void on_request(const lab::Caller& caller, const Add& add) {
    State next = state_.without(add.tag);
    next.seen[id] += 1;
    next.adds.emplace(add.tag, id, next.seen[id]);
    store(next);
    reply(caller, AddOk{});
  }

  void on_request(const lab::Caller& caller, const Remove& remove) {
    store(state_.without(remove.tag));
    reply(caller, RemoveOk{});
  }

  void on_message(const std::string& /*sender*/, const State& theirs) {
    State next{{}, state_.seen};
    // An add that a node has seen, and no longer has, was removed.
    for (const Entry& add : state_.adds) {
      if (theirs.adds.contains(add) || !theirs.has_seen(add)) next.adds.insert(add);
    }
    for (const Entry& add : theirs.adds) {
      if (!state_.has_seen(add)) next.adds.insert(add);
    }
    for (const auto& [node, n] : theirs.seen) next.seen[node] = std::max(next.seen[node], n);
    store(next);
  }

  lab::Json view() const override { return lab::to_json(state_); }

 private:
  void store(const State& state) {
    if (lab::to_json(state) != lab::to_json(state_)) save("state", state);
    state_ = state;
  }

  State state_;
};
// ANCHOR_END: State-to-Phone

void lab::define(Protocol& protocol) { protocol.add<Phone>(); }
