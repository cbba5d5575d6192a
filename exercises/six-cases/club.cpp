#include "club.hpp"

#include <optional>
#include <string>
#include <utility>

#include "nodes.hpp"

namespace club {

namespace {

std::string in_quotes(const core::Bytes& value) { return "\"" + std::string(value.view()) + "\""; }

std::string name_of(core::NodeId node) { return "store-" + std::to_string(node.value); }

store::Level level_of(How how) {
  if (how == How::all) return store::Level::all;
  return how == How::quorum ? store::Level::quorum : store::Level::one;
}

bool is_done(const std::optional<store::Result>& result) {
  return result && std::holds_alternative<store::Written>(*result);
}

/// The value that was found, if there is one.
std::optional<core::Bytes> value_in(const std::optional<store::Result>& result) {
  const auto* found = result ? std::get_if<store::Found>(&*result) : nullptr;
  return found == nullptr ? std::nullopt : std::optional(found->value);
}

std::string in_words(const std::optional<store::Result>& result) {
  if (!result) return "no response";
  if (const auto value = value_in(result)) return in_quotes(*value);
  if (is_done(result)) return "done";
  if (std::holds_alternative<store::Missing>(*result)) return "not found";
  return std::holds_alternative<store::Refused>(*result) ? "rejected" : "outcome unknown";
}

/// A page, the store, and the day.
class Life {
 public:
  Life(Case& one, How how, Day day) : one_(one), how_(how), day_(day), nodes_(started()) {
    const std::uint32_t leader = nodes_.leader().value;
    near_.value = leader % Nodes::count + 1;
    other_.value = near_.value % Nodes::count + 1;
    if (one_.prng.below(2) == 0) std::swap(near_, other_);
  }

  void likes();
  void fees();
  void own_album();
  void saved();
  void gone();
  void last_seat();

 private:
  static const Nodes& started() {
    static const Nodes nodes;
    return nodes;
  }

  /// All that is asked is told.
  std::optional<store::Result> ask(const std::string& who, core::NodeId node,
                                   const store::Command& command) {
    auto result = nodes_.ask(node, command);
    const auto* put = std::get_if<store::Put>(&command);
    const bool reads = std::holds_alternative<store::Get>(command);
    const std::string what = put == nullptr ? "" : in_quotes(put->value) + " ";
    one_.tell(who,
              put != nullptr ? "writes"
              : reads        ? "reads"
                             : "deletes",
              what + "through " + name_of(node) + ": " + in_words(result));
    return result;
  }

  /// A visitor's page reads, as the reader of the book has chosen.
  std::optional<core::Bytes> read(const std::string& who, core::NodeId node, const std::string& key,
                                  store::Version seen = {}) {
    if (how_ == How::not_here) return {};
    if (how_ != How::own) seen = {};
    return value_in(ask(who, node, store::Get{key, level_of(how_), seen}));
  }

  /// Safe and sound, through the leader, which is never in trouble.
  store::Version put(const std::string& who, const std::string& key, const std::string& value) {
    const store::Put put{key, core::Bytes(value)};
    const auto result = ask(who, nodes_.leader(), put);
    return is_done(result) ? std::get<store::Written>(*result).version : store::Version{};
  }

  void trouble_begins();

  Case& one_;
  How how_;
  Day day_;
  Nodes nodes_;
  core::NodeId near_;   // the visitor's node: a follower
  core::NodeId other_;  // the other one
};

void Life::trouble_begins() {
  if (day_ == Day::slow) {
    nodes_.slow_down(near_);
    one_.tell(name_of(near_), "is slow", "each of its messages takes 0.3 s");
  } else if (day_ == Day::cut_off) {
    nodes_.cut_off(near_);
    one_.tell(name_of(near_), "is", "partitioned from the other nodes");
  } else if (day_ == Day::switched_off) {
    nodes_.stop(other_);
    one_.tell(name_of(other_), "is off", "for the weekend");
  }
  nodes_.pass(1s);
}

void Life::likes() {
  put("Pat", "likes", "37");
  trouble_begins();
  const core::Instant asked_at = nodes_.now();
  if (!read("visitor", near_, "likes")) {
    return one_.broken("likes", "a visitor sees no number, though a stale one would do");
  }
  if (nodes_.now() - asked_at < 100ms) return;
  one_.broken("likes", "a visitor waits half a second or more for the number of likes");
}

/// The treasurer has time: when one node gives her no list, she asks the next.
void Life::fees() {
  put("Ann", "paid", "Ann, Pat");
  trouble_begins();
  put("Bob", "paid", "Ann, Pat, Bob");
  const core::Instant end = nodes_.now() + 60s;
  std::optional<core::Bytes> list;
  for (core::NodeId node = near_; !list && nodes_.now() < end; nodes_.pass(5s)) {
    list = read("treasurer", node, "paid");
    node = node == near_ ? nodes_.leader() : near_;
  }
  if (!list) return one_.broken("fees", "the treasurer gets no list for a whole minute");
  if (list->view() == "Ann, Pat, Bob") return;
  one_.broken("fees", "Bob has paid, and the treasurer sends him a reminder");
}

void Life::own_album() {
  put("Ann", "album", "Alps");
  nodes_.pass(1s);
  if (day_ == Day::slow) trouble_begins();
  const store::Version renamed = put("Ann", "album", "Our Alps");
  if (day_ != Day::slow) {
    nodes_.pass(1s);
    trouble_begins();
  }
  const auto name = read("Ann", near_, "album", renamed);
  if (!name) return one_.broken("own-album", "Ann renames her album, and then sees an error");
  if (name->view() == "Our Alps") return;
  one_.broken("own-album", "Ann renames her album, and then sees the old name");
}

/// Here the leader is in trouble, too: it loses its network, and then its disk.
void Life::saved() {
  const core::NodeId leader = nodes_.leader();
  const bool dies = day_ == Day::slow || day_ == Day::cut_off;
  if (dies) {
    nodes_.cut_off(leader);
    one_.tell(name_of(leader), "is", "partitioned from the other nodes");
  } else {
    trouble_begins();
  }
  const store::Put photo{"photo", core::Bytes("lake.jpg"), level_of(how_)};
  const bool is_saved = how_ != How::not_here && is_done(ask("Pat", leader, photo));
  one_.tell("page", "says", is_saved ? "saved" : "not saved yet");
  if (!dies) {
    if (!is_saved) one_.broken("saved", "Pat can't save a photo, though two nodes are healthy");
    return;
  }
  nodes_.stop(leader);
  one_.tell(name_of(leader), "dies", "with its disk");
  nodes_.pass(5s);
  if (value_in(ask("Pat", near_, store::Get{"photo"})) || !is_saved) return;
  one_.broken("saved", "the page said \"saved\", and the photo was on one disk, which is dead");
}

/// Albums are read at level one, by everybody.
void Life::gone() {
  put("Pat", "party", "pat-dances.jpg");
  nodes_.pass(1s);
  trouble_begins();
  const store::Delete photo{"party", level_of(how_)};
  const bool is_gone = how_ != How::not_here && is_done(ask("Pat", nodes_.leader(), photo));
  one_.tell("page", "says", is_gone ? "nobody sees it any more" : "some may still see it");
  if (!is_gone) {
    if (day_ == Day::quiet) one_.broken("gone", "Pat can't get rid of a photo");
    return;
  }
  if (!value_in(ask("Bob", near_, store::Get{"party", store::Level::one}))) return;
  one_.broken("gone", "the page said that nobody sees the photo any more, and Bob sees it");
}

/// Two people, at the same time, on two nodes. It needs no trouble at all.
void Life::last_seat() {
  if (how_ == How::not_here) {
    return one_.tell("page", "says", "ask Ann: she has a list on paper");
  }
  const core::Bytes one_left("1");
  put("Ann", "seats", "1");
  const bool bob = read("Bob", near_, "seats") == one_left;
  const bool pat = read("Pat", other_, "seats") == one_left;
  const store::Put none_left{"seats", core::Bytes("0"), level_of(how_)};
  const bool bob_has_it = bob && is_done(ask("Bob", near_, none_left));
  const bool pat_has_it = pat && is_done(ask("Pat", other_, none_left));
  if (!bob_has_it || !pat_has_it) return;
  one_.broken("last-seat", "Bob and Pat have both read \"1 left\", and both have the last seat");
}

}  // namespace

void live(Case& one, Page page, How how, Day day) {
  Life life(one, how, day);
  switch (page) {
    case Page::likes:
      return life.likes();
    case Page::fees:
      return life.fees();
    case Page::own_album:
      return life.own_album();
    case Page::saved:
      return life.saved();
    case Page::gone:
      return life.gone();
    case Page::last_seat:
      return life.last_seat();
  }
}

}  // namespace club
