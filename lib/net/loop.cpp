#include "net/loop.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <map>
#include <utility>

#include "net/busy_wait.hpp"
#include "net/clocks.hpp"
#include "net/disk_thread.hpp"
#include "net/excess_connections.hpp"
#include "net/guard.hpp"
#include "net/http_session.hpp"
#include "net/json_object.hpp"
#include "net/lab_socket.hpp"
#include "net/link_faults.hpp"
#include "net/metrics.hpp"
#include "net/peer_links.hpp"
#include "net/port.hpp"
#include "net/readiness.hpp"
#include "net/request_checks.hpp"
#include "net/request_metrics.hpp"
#include "net/turn.hpp"
#include "net/web_sockets.hpp"

namespace net {

using boost::asio::ip::tcp;
using Error = boost::system::error_code;

namespace {

/// In place of a route, for /health, /ready and /metrics: probes are not counted as requests.
constexpr std::size_t probe_route = no_route - 1;

NotReady disk_stalled() {
  return {"disk_stalled",
          "The disk is stalled: writes are not finishing. Check the storage device."};
}

}  // namespace

class Loop::Impl final : public HttpSink {
 public:
  Impl(const NodeOptions& options, Driver& driver, std::optional<disk::Store> store)
      : options_(options),
        driver_(driver),
        guard_(options),
        request_metrics_(driver.routes()),
        port_(io_, [this](tcp::socket socket) { on_accepted(std::move(socket)); }),
        signals_(io_),
        timeout_(io_),
        sweep_(io_),
        web_sockets_(options_.socket_limits, driver, metrics_,
                     [this] { return !is_disk_behind(); }),
        peers_(io_, options_, driver),
        lab_(io_, options.lab_limits, [this](std::string_view order) { return on_order(order); }) {
    if (!store) return;
    const std::chrono::milliseconds full_disk_retry(options.full_disk_retry_ms);
    disk_.emplace(std::move(*store), full_disk_retry, !options.peers,
                  [this] { boost::asio::post(io_, [] {}); });
  }

  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;
  ~Impl() override { close_all(); }

  std::expected<void, std::string> listen(bool has_writes) {
    auto opened = port_.open(options_.http);
    guard_.set_port(port_.number());
    if (opened && options_.peers) opened = peers_.listen(has_writes);
    if (opened && options_.lab) opened = lab_.open(options_.data_dir);
    return opened;
  }

  std::uint16_t port() const { return port_.number(); }
  std::uint16_t peer_port() const { return peers_.port(); }

  std::expected<void, std::string> run();

  void stop() {
    boost::asio::post(io_, [this] { begin_shut_down(); });
  }

  // HttpSink
  void on_request(HttpSession& session, core::RequestId request, HttpRequest http) override;
  void on_response(unsigned status, std::size_t route, SteadyTime received_at) override {
    if (route == probe_route) return;
    if (status != client_closed_request) metrics_.count_response(status);
    request_metrics_.count(route, status, now() - received_at);
  }
  void on_write() override { ++metrics_.socket_writes; }
  void on_session_closed(HttpSession& session) override;
  void on_backlog(HttpSession& session, std::uint32_t bytes, bool full) override {
    driver_.on_backlog(session.id(), bytes, full);
  }
  void on_dirty(HttpSession& session) override { dirty_.push_back(session.shared_from_this()); }
  bool takes_requests() const override { return !is_disk_behind() || is_disk_stalled_; }
  bool is_stopping() const override { return end_by_.has_value(); }
  SteadyTime now() const override { return std::chrono::steady_clock::now(); }

 private:
  /// `act` may close the session that it is given.
  template <class Act>
  void for_each_session(Act act) {
    for (auto next = sessions_.begin(); next != sessions_.end();) {
      const auto session = (next++)->second;
      act(*session);
    }
  }

  void on_accepted(tcp::socket socket);
  void close_session(core::SessionId id);
  std::string on_order(std::string_view order);
  std::optional<HttpResponse> own_answer(const HttpRequest& http);
  std::string metrics_text();
  bool become_web_socket(HttpSession& session, core::RequestId request, const HttpRequest& http);
  std::size_t connections() const { return sessions_.size() + web_sockets_.size(); }
  bool is_disk_behind() const { return unsynced_bytes_ > options_.max_unsynced_bytes; }
  bool is_disk_silent_for(std::uint32_t limit_ms) const {
    return writes_under_way_ > 0 && now() - disk_busy_since_ > std::chrono::milliseconds(limit_ms);
  }
  std::optional<NotReady> not_ready() const;
  void detect_disk_stall();
  void expire_requests();
  void sweep();
  bool has_something_to_do() const {
    return driver_.has_inputs() || is_due(driver_.next_timeout());
  }
  bool poll_after_write();
  void take_inputs();
  void turn();
  void carry_out();
  void write_to_disk();
  void collect_from_disk();
  void flush();
  void watch_leader();
  void confirm_stops();
  void begin_shut_down();
  bool waits_for_followers() const;
  void hand_over();
  bool is_handing_over() const;
  bool may_end() const;
  void answer_the_rest();
  void close_all();

  const NodeOptions options_;
  Driver& driver_;
  RequestGuard guard_;
  ExcessConnections excess_{options_.http_limits};
  Metrics metrics_;
  RequestMetrics request_metrics_;
  boost::asio::io_context io_{1};
  Port port_;
  boost::asio::signal_set signals_;
  CoreTimer timeout_;
  boost::asio::steady_timer sweep_;
  WebSockets web_sockets_;
  PeerLinks peers_;
  LabSocket lab_;
  std::optional<DiskThread> disk_;

  std::map<core::SessionId, std::shared_ptr<HttpSession>> sessions_;
  /// With something to write at the end of the turn.
  std::vector<std::shared_ptr<HttpSession>> dirty_;
  std::uint64_t last_session_ = 0;
  std::uint64_t open_requests_ = 0;  // handed to the core and not answered
  std::uint64_t request_bytes_ = 0;  // of all bodies so far
  std::uint64_t writes_under_way_ = 0;
  std::uint64_t unsynced_bytes_ = 0;
  SteadyTime wrote_at_;
  SteadyTime disk_busy_since_;            // without finishing a write
  std::chrono::nanoseconds sync_time_{};  // of the last sync
  BusyWait<> busy_wait_;
  bool is_disk_stalled_ = false;
  bool has_room_ = true;  // the disk
  Outbox outbox_;
  ReadinessLog readiness_log_;
  core::NodeId leader_;       // as of the last turn; 0: unknown
  core::NodeId last_leader_;  // that was known
  std::uint64_t leader_changes_ = 0;
  core::NodeId successor_;                  // 0: no hand-over has begun
  std::optional<SteadyTime> end_by_;        // set once the loop is to stop
  std::optional<std::string> disk_failed_;  // why
};

std::expected<void, std::string> Loop::Impl::run() {
  signals_.add(SIGTERM);
  signals_.add(SIGINT);
  signals_.async_wait([this](Error error, int) {
    if (!error) begin_shut_down();
  });
  turn();  // starts the core, before anything asks about its state
  flush();
  port_.accept();
  sweep();
  flush_log();
  while (!disk_failed_ && !may_end()) {
    timeout_.arm(driver_.next_timeout());
    take_inputs();
    if (disk_) collect_from_disk();
    turn();
    if (!disk_) turn();  // its writes are complete, so their responses need not wait for more input
    confirm_stops();
    hand_over();
    flush_log();
    flush();
  }
  answer_the_rest();
  if (disk_failed_)
    return std::unexpected("the disk failed, and the node stopped: " + *disk_failed_);
  return {};
}

/// Whether an event came. A fast sync and the requests that follow it come too soon for sleeping to
/// pay off, and a write in memory is the fastest sync. A node with peers always sleeps, because
/// they often need the same CPUs.
bool Loop::Impl::poll_after_write() {
  if (options_.peers || sync_time_ > max_busy_wait) return false;
  return busy_wait_.until(std::max(wrote_at_, disk_busy_since_) + max_busy_wait,
                          [this] { return io_.poll_one() > 0; });
}

/// After a short turn the peers work on the first requests while this node reads the next. A long
/// one is better where its writes share a sync or its pushes a packet, and before a time-out, which
/// an unread heartbeat may call off.
void Loop::Impl::take_inputs() {
  const auto bytes = [this] {
    return request_bytes_ + web_sockets_.bytes_received() + peers_.bytes_received();
  };
  const auto is_full = [&, limit = bytes() + turn_bytes] { return bytes() >= limit; };
  const bool waits = !has_something_to_do() && !web_sockets_.has_unwritten() && !poll_after_write();
  if (take_what_is_there(io_, waits, short_turn, is_full)) return;
  const bool is_writing = disk_ && now() < wrote_at_ + std::chrono::milliseconds(100);
  const bool shares_work = is_writing || web_sockets_.size() > 0;
  if (!peers_.has_peers() || shares_work || is_due(driver_.next_timeout())) {
    take_what_is_there(io_, false, long_turn - short_turn, is_full);
  }
}

void Loop::Impl::turn() {
  if (!has_something_to_do()) return;
  start_anew(outbox_, outbox_.responses, outbox_.messages);
  driver_.turn(read_clocks(), outbox_);
  ++metrics_.turns;
  watch_leader();
  carry_out();
}

void Loop::Impl::watch_leader() {
  leader_ = driver_.leader().value_or(core::NodeId{});
  if (leader_ == core::NodeId{} || leader_ == last_leader_) return;
  if (std::exchange(last_leader_, leader_) != core::NodeId{}) ++leader_changes_;
}

void Loop::Impl::carry_out() {
  for (const Outbox::Response& answer : outbox_.responses) {
    const auto found = sessions_.find(answer.session);
    if (found == sessions_.end()) continue;
    if (found->second->respond(answer.request, answer.response)) --open_requests_;
  }
  for (const Outbox::Text& text : outbox_.texts) web_sockets_.send(text);
  for (const Outbox::PeerMessage& message : outbox_.messages) peers_.send(message);
  for (const core::SessionId id : outbox_.closes) {
    web_sockets_.close(id);
    close_session(id);
  }
  if (outbox_.peers) peers_.set_peers(*outbox_.peers);
  if (outbox_.has_new_badge) peers_.greet_again();
  write_to_disk();
}

void Loop::Impl::write_to_disk() {
  metrics_.disk_writes += outbox_.writes.size();
  if (!outbox_.writes.empty()) wrote_at_ = now();
  if (disk_) {
    if (writes_under_way_ == 0) disk_busy_since_ = wrote_at_;
    writes_under_way_ += outbox_.writes.size();
    for (const disk::RawWrite& write : outbox_.writes) unsynced_bytes_ += size_of(write);
    return disk_->submit(std::move(outbox_.writes), std::move(outbox_.loads));
  }
  // In memory: as good as written.
  DiskDone done;
  for (const disk::RawWrite& write : outbox_.writes)
    done.persisted.push_back({write.lane, write.seq});
  for (const core::Load& load : outbox_.loads) {
    done.loaded.push_back({load.load, std::unexpected(core::LoadError::gone)});
  }
  if (!done.persisted.empty() || !done.loaded.empty()) driver_.on_disk(std::move(done));
}

void Loop::Impl::collect_from_disk() {
  DiskDone done = disk_->collect();
  // What was made durable before is answered all the same.
  if (done.failed) disk_failed_ = done.failed->what;
  metrics_.disk_syncs += done.syncs;
  writes_under_way_ -= done.writes;
  if (done.writes > 0) {
    disk_busy_since_ = now();
    sync_time_ = done.sync_time;
    is_disk_stalled_ = false;
  }
  const bool was_behind = is_disk_behind();
  unsynced_bytes_ -= done.bytes;
  if (was_behind && !is_disk_behind()) {
    for_each_session([](HttpSession& session) { session.resume(); });
    web_sockets_.resume();
  }
  for (const core::Room& room : done.room) has_room_ = room.available;
  if (!done.persisted.empty() || !done.loaded.empty() || !done.room.empty())
    driver_.on_disk(std::move(done));
}

void Loop::Impl::flush() {
  peers_.flush();
  // Writing may end in a close or in the next request's answer: the list may grow while it is
  // walked.
  // NOLINTNEXTLINE(modernize-loop-convert): for that reason
  for (std::size_t i = 0; i < dirty_.size(); ++i) {
    const auto session = dirty_[i];
    session->flush();
  }
  dirty_.clear();
  web_sockets_.flush();
}

void Loop::Impl::on_accepted(tcp::socket socket) {
  const HttpLimits& limits = options_.http_limits;
  const core::SessionId id{++last_session_};
  const auto session = std::make_shared<HttpSession>(std::move(socket), id, limits, *this);
  sessions_.emplace(id, session);
  ++metrics_.connections;
  session->start();
  if (const auto oldest = excess_.on_accepted(id, connections())) close_session(*oldest);
}

void Loop::Impl::close_session(core::SessionId id) {
  if (const auto found = sessions_.find(id); found != sessions_.end()) {
    const auto session = found->second;
    session->close();
  }
}

/// An order of ./lab about the links.
std::string Loop::Impl::on_order(std::string_view order) {
  LinkFaults faults = peers_.faults();
  std::string answer = obey(order, options_.node, faults);
  if (faults != peers_.faults()) {
    spdlog::info("./lab has ordered: {}", order);
    peers_.set_faults(std::move(faults));
  }
  return answer;
}

/// What this node answers itself, without its core.
std::optional<HttpResponse> Loop::Impl::own_answer(const HttpRequest& http) {
  if (auto refusal = guard_.check(http)) return refusal;
  if (http.path == "/health") {
    const std::string_view status = has_room_ ? "ok" : "disk_full";
    return only_get(http, "application/json", ObjectText().text("status", status).take() + "\n");
  }
  if (http.path == "/state") return only_get(http, "application/json", driver_.state());
  if (http.path == "/ready") return readiness_response(http, not_ready());
  if (http.path == "/metrics") return only_get(http, "text/plain; version=0.0.4", metrics_text());
  if (is_stopping()) return unavailable(node_is_stopping());
  if (is_disk_behind()) return unavailable(disk_stalled());
  if (auto why = peers_.awaits_peers(); why && http.method != "GET") return unavailable(*why);
  // Forwarding such a write would end in an unknown outcome, which the client cannot retry.
  const bool follows = leader_ != core::NodeId{} && leader_ != options_.node;
  if (follows && http.method != "GET" && !peers_.is_available(leader_)) {
    return unavailable(
        {"no_leader",
         "The leader is stopping or unreachable. Nothing was changed; retry shortly."});
  }
  return check_write_headers(http, driver_);
}

std::string Loop::Impl::metrics_text() {
  metrics_.open_web_sockets = web_sockets_.size();
  metrics_.slow_web_sockets = web_sockets_.slow();
  metrics_.open_connections = connections();
  metrics_.open_requests = open_requests_;
  std::string out = metrics_.text() + request_metrics_.text() +
                    readiness_log_.metrics(not_ready()) + peers_.metrics() +
                    process_metrics(options_.system) + driver_.metrics();
  if (disk_) out += disk_->metrics();
  std::vector<Limit> limits = driver_.limits();
  limits.push_back(excess_.usage(connections()));
  out += limit_metrics(limits);
  if (!driver_.leader()) return out;
  append_metric(out, "lab_has_leader", "gauge", "1 if this node knows a leader.",
                leader_ == core::NodeId{} ? 0 : 1);
  append_metric(out, "lab_is_leader", "gauge", "1 if this node leads.",
                leader_ == options_.node ? 1 : 0);
  append_metric(out, "lab_leader_changes_total", "counter",
                "Changes of the leader that this node has seen.", leader_changes_);
  return out;
}

void Loop::Impl::on_request(HttpSession& session, core::RequestId request, HttpRequest http) {
  const bool is_probe = http.path == "/health" || http.path == "/ready" || http.path == "/metrics";
  if (!is_probe) ++metrics_.requests;
  request_bytes_ += http.body.size();
  if (const auto origin = guard_.named_origin(http); !origin.empty()) {
    session.let_read(request, origin);
  }
  const bool is_admitted = excess_.admit(session.id(), connections());
  if (auto answer = is_admitted || is_probe ? own_answer(http) : excess_.reject()) {
    answer->closes_connection = !is_admitted;
    session.set_route(is_probe ? probe_route : request_metrics_.route_of(http));
    session.respond(request, *answer);
    return;
  }
  if (become_web_socket(session, request, http)) return;
  ++open_requests_;
  driver_.on_http(session.id(), request, http);
  session.set_route(request_metrics_.route_of(http));
}

/// Whether the request asks for it, at a path that has one.
bool Loop::Impl::become_web_socket(HttpSession& session, core::RequestId request,
                                   const HttpRequest& http) {
  if (http.method != "GET" || !same_name(http.header("upgrade"), "websocket")) return false;
  const bool echoes = options_.lab && http.path == "/echo";
  const auto subprotocol = driver_.subprotocol(http);
  if (!echoes && !subprotocol) return false;
  const std::size_t route = request_metrics_.route_of(http);
  session.set_route(route);
  if (const auto rejected = check_handshake(http)) {
    session.respond(request, *rejected);
    return true;
  }
  auto socket = session.hand_over();
  if (!socket) return false;
  on_response(101, route, now());
  const core::SessionId id = session.id();
  sessions_.erase(id);
  if (echoes) {
    web_sockets_.open_echo(std::move(*socket), id, http);
  } else {
    web_sockets_.open(std::move(*socket), id, http, *subprotocol);
  }
  return true;
}

void Loop::Impl::on_session_closed(HttpSession& session) {
  open_requests_ -= session.unanswered();
  driver_.on_closed(session.id());
  excess_.on_closed(session.id());
  sessions_.erase(session.id());
}

std::optional<NotReady> Loop::Impl::not_ready() const {
  if (is_stopping()) return node_is_stopping();
  if (is_disk_stalled_) return disk_stalled();
  if (!has_room_) {
    return NotReady{"disk_full",
                    "The disk is full, or its free space is needed for the next snapshot. "
                    "Free some space; the node's log says how much."};
  }
  if (peers_.lacks_compatible_majority(std::chrono::steady_clock::now())) {
    return NotReady{"incompatible_peers",
                    "This node and its peers cannot decode each other's messages. Run the same "
                    "system and version on all nodes."};
  }
  if (auto why = peers_.awaits_peers()) return why;
  return driver_.not_ready();
}

/// Backpressure would leave requests unread for as long as a stall lasts, so they are read again
/// and rejected.
void Loop::Impl::detect_disk_stall() {
  if (is_disk_stalled_ || !is_disk_silent_for(options_.disk_stall_ms)) return;
  is_disk_stalled_ = true;
  if (is_disk_behind()) for_each_session([](HttpSession& session) { session.resume(); });
}

void Loop::Impl::expire_requests() {
  const HttpLimits& limits = options_.http_limits;
  const bool is_stalled = is_disk_silent_for(limits.stalled_response_timeout_ms);
  const SteadyTime cutoff =
      now() - std::chrono::milliseconds(is_stalled ? limits.stalled_response_timeout_ms
                                                   : limits.response_timeout_ms);
  const std::string_view cause =
      is_stalled ? "Timed out because the disk is stalled." : "Timed out waiting for a result.";
  for_each_session(
      [&](HttpSession& session) { open_requests_ -= session.expire_requests(cutoff, cause); });
}

void Loop::Impl::sweep() {
  const SteadyTime at = now();
  if (disk_) collect_from_disk();  // a process that was paused must not blame its disk
  if (const auto kept = peers_.check_folder(); !kept) disk_failed_ = kept.error().what;
  detect_disk_stall();
  expire_requests();
  readiness_log_.observe(not_ready(), at);
  for_each_session([at](HttpSession& session) { session.check_deadline(at); });
  web_sockets_.check_deadlines(at, options_.http_limits.response_timeout_ms);
  peers_.check_deadlines(at);
  lab_.check_deadlines(at);
  port_.accept();
  sweep_.expires_after(sweep_interval);
  sweep_.async_wait([this](Error error) {
    if (!error) sweep();
  });
}

/// A peer that is stopping may go once the requests that could have been forwarded to it are done.
void Loop::Impl::confirm_stops() {
  const auto announced_at = peers_.stop_announced_at();
  if (!announced_at) return;
  const auto waits = [&](const auto& one) { return one.second->has_waited_since(*announced_at); };
  if (std::ranges::none_of(sessions_, waits)) peers_.confirm_stops();
}

void Loop::Impl::begin_shut_down() {
  if (end_by_) return;
  end_by_ = now() + std::chrono::milliseconds(options_.drain_ms);
  spdlog::info("stopping: new requests are rejected");
  peers_.announce_stop();
  for_each_session([](HttpSession& session) { session.shut_down(); });
  web_sockets_.shut_down();
}

/// Followers that are paused or run an older version never confirm. Half of the time is left for
/// the hand-over.
bool Loop::Impl::waits_for_followers() const {
  return leader_ == options_.node && !peers_.is_stop_confirmed() &&
         now() + std::chrono::milliseconds(options_.drain_ms / 2) < end_by_;
}

void Loop::Impl::hand_over() {
  if (!is_stopping() || leader_ != options_.node || successor_ != core::NodeId{}) return;
  if (!waits_for_followers()) successor_ = driver_.hand_over(peers_.available());
}

/// Until the election is over, because the successor may need this node's vote.
bool Loop::Impl::is_handing_over() const {
  return peers_.is_available(successor_) &&
         (driver_.is_handing_over() || leader_ == core::NodeId{});
}

/// Once everything that this node can still answer by itself is answered: the rest waits for
/// others.
bool Loop::Impl::may_end() const {
  if (!end_by_) return false;
  if (now() >= *end_by_) return true;
  if (waits_for_followers() || is_handing_over()) return false;
  const bool busy = driver_.has_inputs() || writes_under_way_ > 0;
  return !busy && (open_requests_ == 0 || !peers_.has_peers());
}

void Loop::Impl::answer_the_rest() {
  begin_shut_down();               // after a failure of the disk it has not begun
  take_what_is_there(io_, false);  // closing the port resets connections that were not accepted
  port_.close();
  peers_.close();
  const std::string_view why =
      disk_failed_ ? "The disk failed. Whether this was carried out is unknown."
                   : "The node is stopping. Whether this was carried out is unknown.";
  HttpResponse response = problem(503, why, {{"reason", "unknown"}, {"outcome", "unknown"}});
  response.headers.push_back({"Retry-After", "1"});
  for_each_session([&](HttpSession& session) { session.respond_to_all(response); });
  for_each_session([this](HttpSession& session) { session.check_deadline(now()); });
  flush();
  const SteadyTime end_by = now() + std::chrono::milliseconds(options_.drain_ms);
  while (connections() > 0 && now() < end_by) {
    if (!web_sockets_.has_unwritten()) io_.run_one_until(end_by);
    flush();
  }
  close_all();
}

void Loop::Impl::close_all() {
  const auto sessions = std::exchange(sessions_, {});
  for (const auto& [id, session] : sessions) session->close();
  web_sockets_.drop_all();
  peers_.close();
  lab_.close();
}

Loop::Loop(const NodeOptions& options, Driver& driver, std::optional<disk::Store> store)
    : impl_(std::make_unique<Impl>(options, driver, std::move(store))) {}
Loop::~Loop() = default;
std::expected<void, std::string> Loop::listen(bool has_writes) { return impl_->listen(has_writes); }
std::uint16_t Loop::http_port() const { return impl_->port(); }
std::uint16_t Loop::peer_port() const { return impl_->peer_port(); }
std::expected<void, std::string> Loop::run() { return impl_->run(); }
void Loop::stop() { impl_->stop(); }

}  // namespace net
