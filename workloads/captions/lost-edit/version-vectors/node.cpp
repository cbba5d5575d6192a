// Each node keeps every caption that no other has replaced. Captions never repeat.
#include <algorithm>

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

using Vector = std::map<std::string, std::int64_t>;

struct State {
  std::map<std::string, Vector> versions;  // each caption's version vector
  LAB_FIELDS(State, versions)
};

// ANCHOR: is_before-to-Phone
static bool is_before(const Vector& a, const Vector& b) {
  for (const auto& [node, count] : a) {
    if (!b.contains(node) || b.at(node) < count) return false;
  }
  return a != b;
}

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
    ReadOk result;
    for (const auto& [caption, vector] : state_.versions) result.captions.push_back(caption);
    reply(caller, result);
  }

  void on_request(const lab::Caller& caller, const Edit& edit) {
    Vector seen;
    for (const auto& [caption, vector] : state_.versions) {
      for (const auto& [node, count] : vector) seen[node] = std::max(seen[node], count);
    }
    ++seen[id];
    store(State{{{edit.caption, seen}}});
    reply(caller, EditOk{});
  }

  void on_message(const std::string& /*sender*/, const State& theirs) {
    State both = state_;
    both.versions.insert(theirs.versions.begin(), theirs.versions.end());
    State latest;
    for (const auto& [caption, vector] : both.versions) {
      bool is_outdated = false;
      for (const auto& [other_caption, other] : both.versions) {
        if (is_before(vector, other)) is_outdated = true;
      }
      if (!is_outdated) latest.versions[caption] = vector;
    }
    store(latest);
  }

  lab::Json view() const override { return lab::to_json(state_); }

 private:
  void store(const State& state) {
    if (lab::to_json(state) != lab::to_json(state_)) save("state", state);
    state_ = state;
  }

  State state_;
};
// ANCHOR_END: is_before-to-Phone

void lab::define(Protocol& protocol) { protocol.add<Phone>(); }
