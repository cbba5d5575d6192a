// Each node keeps the caption with the highest timestamp, and gossips its state.
#include "node_support.hpp"

struct Edit {
  std::string caption;
  LAB_FIELDS(Edit, caption)
};
struct EditOk {
  LAB_FIELDS(EditOk)
};
struct Read {
  LAB_FIELDS(Read)
};
struct ReadOk {
  std::vector<std::string> captions;
  LAB_FIELDS(ReadOk, captions)
};

struct State {
  std::int64_t time = 0;  // 0: no caption yet
  std::string node;
  std::string caption;
  LAB_FIELDS(State, time, node, caption)
};

// ANCHOR: Phone
class Phone : public lab::Node {
 public:
  using Requests = std::variant<Edit, Read>;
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
    reply(caller, state_.time == 0 ? ReadOk{} : ReadOk{{state_.caption}});
  }

  void on_request(const lab::Caller& caller, const Edit& edit) {
    // ANCHOR: exercise-lost-edit-on_request
    // The stored caption has the highest timestamp that this node has seen.
    on_message(id, State{state_.time + 1, id, edit.caption});
    // ANCHOR_END: exercise-lost-edit-on_request
    reply(caller, EditOk{});
  }

  void on_message(const std::string& /*sender*/, const State& theirs) {
    if (std::tie(theirs.time, theirs.node) > std::tie(state_.time, state_.node)) store(theirs);
  }

  lab::Json view() const override { return lab::to_json(state_); }

 private:
  void store(const State& state) {
    if (lab::to_json(state) != lab::to_json(state_)) save("state", state);
    state_ = state;
  }

  State state_;
};
// ANCHOR_END: Phone

void lab::define(Protocol& protocol) { protocol.add<Phone>(); }
