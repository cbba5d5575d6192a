#include "net/peer_links.hpp"

#include <spdlog/spdlog.h>

#include "net/metrics.hpp"
#include "net/peer_sender.hpp"

namespace net {

namespace {

constexpr std::size_t peer_bytes_at_once = 64 << 10;
/// Whoever has not said hello yet is a stranger: nobody keeps more than this for it.
constexpr std::size_t max_hello_bytes = 4 << 10;
/// Of a connection that waits for decide(). Beyond it, the connection is closed.
constexpr std::size_t max_undecided_bytes = 1 << 20;

constexpr std::chrono::minutes before_it_is_told_again(1);

}  // namespace

/// A connection that a peer opened.
class PeerReceiver : public std::enable_shared_from_this<PeerReceiver> {
 public:
  PeerReceiver(PeerLinks& links, tcp::socket socket)
      : links_(&links),
        socket_(std::move(socket)),
        frames_(links.options_.peer_limits.max_message_bytes),
        buffer_(peer_bytes_at_once, '\0') {
    Error ignored;
    ip_ = socket_.remote_endpoint(ignored).address().to_string();
  }

  void read() {
    socket_.async_read_some(boost::asio::buffer(buffer_),
                            [self = shared_from_this()](Error error, std::size_t bytes) {
                              if (!self->links_) return;
                              self->received_at_ = std::chrono::steady_clock::now();
                              if (error || !self->take(bytes)) return self->leave();
                              self->read();
                            });
  }

  /// For its hello, or to read why it is refused.
  void check_deadline(SteadyTime now) {
    if (!links_) return;
    if (is_undecided()) {
      decide(now);
      if (!take(0)) leave();
      return;
    }
    const std::chrono::milliseconds limit(links_->options_.peer_limits.hello_timeout_ms);
    if (!link_ && now - since_ > limit) leave();
  }

  /// Whose link this is, once it has said so.
  const std::optional<PeerLinks::LinkId>& link() const { return link_; }

  void leave() {
    PeerLinks* links = links_;
    close();
    links->receivers_.erase(shared_from_this());
    if (link_) links->on_left(link_->first);
  }

  void close() {
    links_ = nullptr;
    Error ignored;
    socket_.close(ignored);
  }

 private:
  bool is_control() const { return link_ && link_->second == core::Lane::control; }
  bool is_undecided() const { return first_ && !link_ && !refused_; }

  /// The sender's peer port, or only its IP address if it has announced no port.
  std::string address() const {
    return first_ && first_->port != 0 ? to_text(HostPort{ip_, first_->port}) : ip_;
  }

  /// False when the connection is to end.
  bool take(std::size_t bytes) {
    if (refused_) return true;
    frames_.feed(std::string_view(buffer_).substr(0, bytes));
    while (!refused_ && !is_undecided()) {
      auto frame = frames_.next();
      if (!frame && frame.error() == wire::FrameError::other_version) return cannot_decode("frame");
      if (!frame) return refuse(wire::describe_error(frame.error()));
      if (!*frame) break;
      if (!take(**frame)) return false;
    }
    if (is_undecided()) return frames_.waiting() <= max_undecided_bytes;
    return link_ || refused_ || frames_.waiting() <= max_hello_bytes ||
           refuse("its hello is too long");
  }

  bool take(const wire::Frame& frame) {
    if (frame.kind == static_cast<std::uint16_t>(PeerFrame::hello)) return greet(frame);
    if (!link_) return refuse("it did not say hello");
    if (frame.kind != static_cast<std::uint16_t>(PeerFrame::message)) return cannot_decode("frame");
    if (links_->faults_.blocks(link_->first)) {
      ++links_->counts_.blocked;
      return true;
    }
    // What this node goes by may have changed since the hello.
    if (const auto why = links_->driver_.objection(link_->first, badge_)) return turn_away(*why);
    if (!links_->disks_.awaited().empty()) return true;
    if (is_control() && !is_stopping_) links_->unavailable_.erase(link_->first);
    ++links_->counts_.received;
    links_->bytes_received_ += frame.payload.size();
    return links_->driver_.on_peer(link_->first, badge_, frame.payload) || cannot_decode("message");
  }

  bool greet(const wire::Frame& frame) {
    const auto hello = wire::decode<Hello>(frame.payload);
    if (!hello) return cannot_decode("hello");
    badge_ = hello->badge;
    const bool withdraws_port = std::exchange(port_, hello->port) != 0 && hello->port == 0;
    if (!first_) {
      first_ = *hello;
      since_ = received_at_;
      decide(since_);
      return true;
    }
    if (link_ != PeerLinks::LinkId(hello->from, hello->lane)) {
      return refuse("it changed its node ID or lane");
    }
    if (const auto why = objection_to(*hello)) return turn_away(*why);
    record_disks(*hello);  // after an error, the next heartbeat tries again
    if (withdraws_port) is_stopping_ = true;
    if (is_control()) links_->on_hello(hello->from, false, withdraws_port);
    // A caller that was beyond max_callers gets a place as soon as there is one.
    if (port_ != 0 && !links_->callers_.contains(hello->from))
      links_->on_caller(hello->from, address());
    return true;
  }

  /// Admits or rejects a new connection, or leaves it undecided until the next call. If another
  /// process holds the link, either that process has died without closing its connection, or two
  /// processes use one ID. The heartbeats show which.
  void decide(SteadyTime now) {
    const auto why = objection_to(*first_);
    if (why && why != core::Objection::other_disk) return void(turn_away(*why));
    const std::chrono::milliseconds heartbeat(links_->options_.peer_limits.heartbeat_ms);
    const auto timeout = 3 * heartbeat;
    if (const PeerReceiver* holder = other_holder()) {
      if (std::min(last_sent(), holder->last_sent()) > since_ + heartbeat) {
        links_->tell("two processes use node ID " + std::to_string(first_->from.value) + ", at " +
                     holder->address() + " and at " + address() +
                     ". This node keeps the first. Stop the wrong process, or correct its --id "
                     "or --peers");
        return void(turn_away(core::Objection::same_number));
      }
      if (now - holder->last_sent() < timeout) return;
    }
    if (!why) return admit();
    // This refusal advises replacing the member, so a healthy member first gets time to connect.
    if (now - since_ > timeout) turn_away(*why);
  }

  bool record_disks(const Hello& hello) {
    const auto saved = links_->disks_.record(hello);
    if (saved) return true;
    links_->tell("cannot admit " + sender() +
                 " until its disk's ID is saved: " + saved.error().what);
    return false;
  }

  /// The connection stays undecided for as long as its disk's ID cannot be saved.
  void admit() {
    if (!record_disks(*first_)) return;
    link_.emplace(first_->from, first_->lane);
    if (is_control()) links_->on_hello(first_->from, true, false);
    links_->end_others(*this);
    if (port_ != 0) links_->on_caller(first_->from, address());
  }

  /// A process announces no port on the connections on which it only answers.
  bool is_same_process(const PeerReceiver& other) const {
    if (!other.first_ || other.first_->from != first_->from) return false;
    const std::uint16_t port = other.first_->port;
    return other.ip_ == ip_ && other.badge_.disk == badge_.disk &&
           (port == first_->port || port == 0 || first_->port == 0);
  }

  const PeerReceiver* other_holder() const {
    for (const auto& other : links_->receivers_) {
      const bool holds = other->link_ == PeerLinks::LinkId(first_->from, first_->lane);
      if (holds && !other->is_stopping_ && !is_same_process(*other)) return other.get();
    }
    return nullptr;
  }

  /// When bytes last arrived from this connection's process, on any lane.
  SteadyTime last_sent() const {
    SteadyTime last;
    for (const auto& other : links_->receivers_) {
      if (is_same_process(*other)) last = std::max(last, other->received_at_);
    }
    return last;
  }

  std::optional<core::Objection> objection_to(const Hello& hello) const {
    const NodeOptions& own = links_->options_;
    if (hello.cluster != own.cluster) return core::Objection::other_name;
    if (hello.to != own.node) return core::Objection::other_node;
    if (hello.from == own.node) return core::Objection::same_number;
    if (const auto why = links_->disks_.objection_to(hello, links_->driver_.badge().disk))
      return why;
    return links_->driver_.objection(hello.from, hello.badge);
  }

  /// Says why, and waits for the other to end the connection: ended here, it might take the word
  /// away.
  bool turn_away(core::Objection why) {
    const core::NodeId from = first_->from;
    const char word = static_cast<char>(why);
    Error ignored;
    socket_.write_some(boost::asio::buffer(&word, 1), ignored);
    socket_.shutdown(tcp::socket::shutdown_send, ignored);
    refused_ = true;
    since_ = std::chrono::steady_clock::now();
    link_.reset();
    ++links_->counts_.refused;
    links_->tell("refused " + sender() + ": it " + std::string(core::reason(why)), why);
    links_->on_left(from);
    return true;
  }

  /// Of whoever does not speak as a node does.
  bool refuse(std::string_view why) {
    ++links_->counts_.refused;
    links_->tell("refused " + sender() + ": " + std::string(why));
    return false;
  }

  std::string sender() const {
    if (first_) return name_of(first_->from, address());
    return "a connection from " + ip_ + " to the peer port " + std::to_string(links_->port());
  }

  /// Its checksums are right, so it was written like this.
  bool cannot_decode(const std::string& what) {
    const bool is_peer = link_ && links_->peers_.contains(link_->first);
    links_->versions_.on_undecodable(is_peer ? std::optional(link_->first) : std::nullopt,
                                     std::chrono::steady_clock::now());
    return refuse("it sent a " + what + " that this node cannot decode. Check that it is a " +
                  links_->options_.system + " node, and runs the same version");
  }

  PeerLinks* links_;  // null once closed
  tcp::socket socket_;
  wire::FrameReader frames_;
  std::string buffer_;
  std::string ip_;
  std::optional<Hello> first_;
  std::optional<PeerLinks::LinkId> link_;  // once it has said hello, and while it is let in
  core::Badge badge_;
  std::uint16_t port_ = 0;  // in the last hello
  bool is_stopping_ = false;
  bool refused_ = false;
  SteadyTime since_ = std::chrono::steady_clock::now();
  SteadyTime received_at_;
};

std::string PeerLinks::metrics() const {
  std::uint64_t held = 0;
  for (const auto& [id, sender] : senders_) held += sender->held();
  std::string out;
  append_metric_head(out, "lab_peer_up", "gauge", "1 if the connection to this peer is open.");
  for (const auto& [id, addresses] : peers_) {
    append_sample(out, "lab_peer_up", "peer", std::to_string(id.value), reaches(id) ? 1 : 0);
  }
  append_metric_head(out, "lab_peer_blocked", "gauge", "1 while ./lab blocks this peer's link.");
  for (const core::NodeId id : faults_.blocked) {
    append_sample(out, "lab_peer_blocked", "peer", std::to_string(id.value), 1);
  }
  append_metric(out, "lab_peer_messages_sent_total", "counter", "Messages queued for a peer.",
                counts_.sent);
  append_metric(out, "lab_peer_messages_received_total", "counter", "Messages of peers.",
                counts_.received);
  append_metric(out, "lab_peer_messages_dropped_total", "counter",
                "Messages dropped: the link was down or full.", counts_.dropped);
  append_metric(out, "lab_peer_failures_total", "counter",
                "Failed tries to reach a peer, and links that were lost.", counts_.failed);
  append_metric(out, "lab_peer_refused_total", "counter", "Connections of peers refused.",
                counts_.refused);
  append_metric(out, "lab_peer_messages_blocked_total", "counter",
                "Messages to and from peers dropped because ./lab has blocked their link.",
                counts_.blocked);
  append_metric(out, "lab_peer_messages_held", "gauge",
                "Messages that wait because ./lab has delayed their link.", held);
  return out;
}

PeerLinks::PeerLinks(boost::asio::io_context& io, const NodeOptions& options, Driver& driver)
    : io_(io),
      options_(options),
      driver_(driver),
      port_(io, [this](tcp::socket socket) { on_accepted(std::move(socket)); }) {}

PeerLinks::~PeerLinks() { close(); }

std::expected<void, std::string> PeerLinks::listen(bool has_writes) {
  auto opened = port_.open(*options_.peers);
  if (opened) opened = disks_.open(options_, has_writes);
  if (opened) port_.accept();
  return opened;
}

void PeerLinks::on_accepted(tcp::socket socket) {
  if (receivers_.size() >= options_.peer_limits.max_incoming) {
    Error ignored;
    return log_limit(
        "incoming_peers",
        fmt::format("A connection from {} was closed, because the peer port already "
                    "has {} connections.",
                    socket.remote_endpoint(ignored).address().to_string(), receivers_.size()));
  }
  const auto receiver = std::make_shared<PeerReceiver>(*this, std::move(socket));
  receivers_.insert(receiver);
  receiver->read();
}

/// Whoever is refused comes again and again, so the same is not said again and again.
void PeerLinks::tell(const std::string& line) {
  constexpr std::size_t most_lines = 64;  // what they say of themselves may differ each time
  const SteadyTime now = std::chrono::steady_clock::now();
  std::erase_if(told_,
                [&](const auto& one) { return now - one.second >= before_it_is_told_again; });
  if (told_.size() < most_lines && told_.emplace(line, now).second) spdlog::warn("{}", line);
}

/// Together with what mends it.
void PeerLinks::tell(const std::string& line, core::Objection why) {
  const bool can_be_taken_in =
      why == core::Objection::other_disk || why == core::Objection::no_member;
  tell(can_be_taken_in ? line + options_.how_to_take_in : line);
}

/// A peer that connects again has lost the connection before, even if nothing has told so here: its
/// machine may have gone without a word.
void PeerLinks::end_others(const PeerReceiver& newest) {
  for (auto next = receivers_.begin(); next != receivers_.end();) {
    const auto receiver = *next++;
    if (receiver.get() != &newest && receiver->link() == newest.link()) receiver->leave();
  }
}

void PeerLinks::set_peers(const std::vector<core::Peer>& peers) {
  peers_.clear();
  for (const core::Peer& peer : peers) peers_[peer.id].push_back(peer.address);
  disks_.set_peers(peers);
  connect_to_all();
}

void PeerLinks::greet_again() {
  for (const auto& [id, sender] : senders_) sender->greet();
}

void PeerLinks::on_caller(core::NodeId caller, const std::string& address) {
  const bool is_new = !callers_.contains(caller);
  if (is_new && callers_.size() >= options_.peer_limits.max_callers) {
    if (peers_.contains(caller)) return;  // it is answered at its configured address
    return log_limit("callers", fmt::format("This node already serves {} nodes, so {} gets no "
                                            "responses until one of those stops.",
                                            callers_.size(), name_of(caller, address)));
  }
  callers_[caller] = address;
  connect_to_all();
  // The caller is running again. Messages to it would be dropped for the rest of the backoff.
  for (const auto& [id, sender] : senders_) {
    if (id.first == caller) sender->retry_now();
  }
}

void PeerLinks::announce_stop() {
  has_announced_stop_ = true;
  for (const core::NodeId peer : available()) unconfirmed_.insert(peer);
  greet_again();
}

void PeerLinks::on_hello(core::NodeId from, bool is_first, bool is_stopping) {
  unconfirmed_.erase(from);
  if ((is_first || is_stopping) && peers_.contains(from)) unavailable_.insert(from);
  if (is_stopping) stop_announced_at_ = std::chrono::steady_clock::now();
}

void PeerLinks::confirm_stops() {
  stop_announced_at_.reset();
  for (const auto& [id, sender] : senders_) {
    if (unavailable_.contains(id.first)) sender->greet();
  }
}

std::vector<core::NodeId> PeerLinks::available() const {
  std::vector<core::NodeId> ids;
  for (const auto& [id, addresses] : peers_) {
    if (is_available(id) && is_connected(id)) ids.push_back(id);
  }
  return ids;
}

bool PeerLinks::reaches(core::NodeId peer) const {
  const auto found = senders_.find({peer, core::Lane::control});
  return found != senders_.end() && found->second->is_connected();
}

bool PeerLinks::is_connected(core::NodeId from) const {
  return std::ranges::any_of(receivers_, [&](const auto& receiver) {
    return receiver->link() && receiver->link()->first == from;
  });
}

/// When it holds no connection any more, it waits for no answer.
void PeerLinks::on_left(core::NodeId from) {
  versions_.on_left(from);
  unconfirmed_.erase(from);
  if (!is_connected(from) && callers_.erase(from) > 0) connect_to_all();
}

void PeerLinks::on_hang_up(core::NodeId peer, const std::string& address) {
  if (!peers_.contains(peer) || !is_connected(peer)) return;
  if (!versions_.on_hang_up(peer, std::chrono::steady_clock::now())) return;
  tell(name_of(peer, address) +
       " keeps closing our connections. Check its log, and that it "
       "runs the same system and version");
}

bool PeerLinks::lacks_compatible_majority(SteadyTime now) const {
  if (!versions_.any_differs(now)) return false;
  std::size_t compatible = 1;
  for (const auto& [id, addresses] : peers_) {
    if (is_connected(id) && !versions_.differs(id, now)) ++compatible;
  }
  return 2 * compatible <= peers_.size() + 1;
}

std::optional<NotReady> PeerLinks::awaits_peers() const {
  std::string names;
  for (const core::NodeId id : disks_.awaited())
    names += (names.empty() ? "" : " and ") + name_of(id);
  if (names.empty()) return {};
  return NotReady{"bootstrapping",
                  "This node is waiting for " + names +
                      ", because its data folder is new, and a new cluster needs every node. If "
                      "the cluster already exists, restart this node with its original folder."};
}

/// To peers, and to callers that are none.
void PeerLinks::connect_to_all() {
  std::map<core::NodeId, Addresses> wanted = peers_;
  for (const auto& [id, address] : callers_) wanted.insert({id, {address}});
  const auto only_answers = [&](core::NodeId id) { return !peers_.contains(id); };
  std::erase_if(senders_, [&](auto& link) {
    const core::NodeId id = link.first.first;
    const auto found = wanted.find(id);
    const bool stays = found != wanted.end() && link.second->is_to(found->second, only_answers(id));
    if (!stays) link.second->close();
    return !stays;
  });
  for (const auto& [id, addresses] : wanted) {
    for (const core::Lane lane : {core::Lane::control, core::Lane::bulk}) {
      auto& sender = senders_[{id, lane}];
      if (!sender) {
        sender = std::make_shared<PeerSender>(*this, id, addresses, lane, only_answers(id));
        sender->connect();
      }
      if (const auto caller = callers_.find(id); caller != callers_.end()) {
        sender->may_be_at(caller->second);
      }
    }
  }
}

void PeerLinks::send(const Outbox::PeerMessage& message) {
  if (faults_.blocks(message.to)) {
    ++counts_.blocked;
    return;
  }
  const auto found = senders_.find({message.to, message.lane});
  const bool sent = found != senders_.end() && found->second->send(message.payload);
  ++(sent ? counts_.sent : counts_.dropped);
}

void PeerLinks::set_faults(LinkFaults faults) {
  faults_ = std::move(faults);
  for (const auto& [id, sender] : senders_) sender->on_faults();
}

void PeerLinks::flush() {
  for (const auto& [id, sender] : senders_) sender->flush();
}

void PeerLinks::check_deadlines(SteadyTime now) {
  for (const auto& [id, sender] : senders_) sender->check_deadline(now);
  // A copy, because a receiver may leave, or replace another.
  for (const auto& receiver : std::vector(receivers_.begin(), receivers_.end())) {
    receiver->check_deadline(now);
  }
  port_.accept();
}

void PeerLinks::close() {
  port_.close();
  for (const auto& [id, sender] : senders_) sender->close();
  for (const auto& receiver : receivers_) receiver->close();
  senders_.clear();
  receivers_.clear();
  callers_.clear();
}

}  // namespace net
