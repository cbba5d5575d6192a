// ANCHOR: exercise-untag-intro
// Each node gossips all adds and the IDs of the removed ones, and merges both by union.
// ANCHOR_END: exercise-untag-intro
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

// ANCHOR: State-to-Phone
// ANCHOR: exercise-untag-State
struct State {
  std::map<std::string, std::string> adds;  // the tag of each add, by the add's unique ID
  std::set<std::string> removed;            // IDs of adds
  LAB_FIELDS(State, adds, removed)
};
// ANCHOR_END: exercise-untag-State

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

  // ANCHOR: exercise-untag-on_request
  void on_request(const lab::Caller& caller, const Read&) {
    ReadOk result;
    for (const auto& [add_id, tag] : state_.adds) {
      if (!state_.removed.contains(add_id)) result.tags.insert(tag);
    }
    reply(caller, result);
  }
  // ANCHOR_END: exercise-untag-on_request

  void on_request(const lab::Caller& caller, const Add& add) {
    // ANCHOR: exercise-untag-on_request_2
    // The saved adds only grow, so this node never uses a number twice.
    const std::string add_id = id + ":" + std::to_string(state_.adds.size() + 1);
    State next = state_;
    next.adds[add_id] = add.tag;
    store(next);
    // ANCHOR_END: exercise-untag-on_request_2
    reply(caller, AddOk{});
  }

  void on_request(const lab::Caller& caller, const Remove& remove) {
    State next = state_;
    // ANCHOR: exercise-untag-on_request_3
    for (const auto& [add_id, tag] : state_.adds) {
      if (tag == remove.tag) next.removed.insert(add_id);
    }
    // ANCHOR_END: exercise-untag-on_request_3
    store(next);
    reply(caller, RemoveOk{});
  }

  void on_message(const std::string& /*sender*/, const State& theirs) {
    State next = state_;
    // ANCHOR: exercise-untag-on_message
    next.adds.insert(theirs.adds.begin(), theirs.adds.end());
    next.removed.insert(theirs.removed.begin(), theirs.removed.end());
    // ANCHOR_END: exercise-untag-on_message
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
