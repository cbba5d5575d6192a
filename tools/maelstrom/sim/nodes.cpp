#include "nodes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "child/prints.hpp"
#include "report.hpp"
#include "rules.hpp"
#include "sim/node_names.hpp"

namespace maelstrom {
namespace {

using std::chrono::milliseconds;

constexpr const char* setup_client = "c0";
/// The simulator's messages have no sender but the true one, and a client has one connection. So
/// these members carry a request under its client's name, and the reply back to that connection.
constexpr const char* forwarded_for = "forwarded_for";
constexpr const char* reply_for = "reply_for";
/// Maelstrom's nodes share a machine, so their wall clocks agree.
constexpr std::chrono::seconds wall_at_start{1'750'000'000};

Json without(const Json& body, std::string_view key) {
  Json rest = Json::object();
  for (std::size_t i = 0; i < body.keys().size(); ++i) {
    if (body.keys()[i] != key) rest.add(body.keys()[i], body.at(i));
  }
  return rest;
}

/// Nothing for a timer.
std::optional<Message> input_of(const std::string& node, const Json& event) {
  Json body = event["body"];
  if (event["event"] == "timer") return std::nullopt;
  if (event["event"] == "request") {
    body.add("msg_id", event["id"]);
    return Message{event["client"].text(), node, std::move(body)};
  }
  if (const Json& client = body[reply_for]; !client.is_null()) {
    return Message{node, client.text(), without(body, reply_for)};
  }
  if (const Json& origin = body[forwarded_for]; !origin.is_null()) {
    return Message{origin.text(), node, without(body, forwarded_for)};
  }
  return Message{event["from"].text(), node, std::move(body)};
}

/// As the rest of a sentence that the simulator begins with the node's name.
std::string error_of(const std::string& node, std::string text) {
  if (text.starts_with(node + " ")) text.erase(0, node.size() + 1);
  for (std::size_t at = text.find('\n'); at != text.npos; at = text.find('\n')) {
    text.replace(at, text.find_first_not_of("\n ", at) - at, " ");
  }
  return text;
}

std::int64_t clock_gap_of(const Json& event) {
  return event["wall"].integer() - event["now"].integer();
}

}  // namespace

SimulatedNodes::SimulatedNodes(const Options& options, WasmHost host)
    : options_(options), host_(std::move(host)) {
  std::vector<std::string> names = options.nodes;
  for (const std::string_view service : service_names) names.emplace_back(service);
  sim::set_node_names(std::move(names));
}

void SimulatedNodes::begin(std::uint64_t seed, std::function<Instant()> now) {
  run_ = RunState{std::move(now), Services(core::Prng(seed).fork(3))};
  silent_.clear();
  for (const std::string& name : sim::node_names()) run_->nodes.push_back({name});
}

std::string SimulatedNodes::step(core::NodeId id, const std::string& line) {
  const Json event = Json::parse(line).value_or(Json());
  const bool is_start = event["event"] == "start";
  if (const std::size_t all = event["nodes"].items().size();
      is_start && all != run_->nodes.size()) {
    stop_simulation(fmt::format("this plan needs --node-count {}.", all - services()));
  }
  Node& node = run_->nodes[id.value - 1];
  Response response;
  Json result = Json::object();
  try {
    is_start ? start(node, event, response) : handle(node, event, response);
    result.add("actions", std::move(response.actions));
  } catch (const Failure& failure) {
    result.add("error", error_of(node.name, failure.what()));
  }
  child::add_prints(response.log);
  result.add("log", std::move(response.log));
  result.add("remark", std::move(response.remark));
  return result.dump();
}

/// The program first runs when all machines are up, because they would lose its messages before.
void SimulatedNodes::start(Node& node, const Json& event, Response& response) {
  if (std::ranges::count(service_names, node.name) > 0) return;
  if (node.has_run) stop_simulation("this plan crashes a node, but programs cannot restart.");
  node.clock_gap_ms = clock_gap_of(event);
  host_.restart(node.name, static_cast<std::uint32_t>(event["seed"].integer()));
  response.wake = run_->now() + milliseconds(2);
  set_timer(node, response);
}

void SimulatedNodes::handle(Node& node, const Json& event, Response& response) {
  std::optional<Message> input = input_of(node.name, event);
  if (event["event"] == "request") run_->contacts[input->src] = node.name;
  if (input && input->dest != node.name) return route(node, std::move(*input), response);
  if (std::ranges::count(service_names, node.name) > 0) return serve(node, *input, response);

  // Both clocks are rounded, so their gap varies by one.
  if (const std::int64_t jump = clock_gap_of(event) - node.clock_gap_ms; std::abs(jump) > 1) {
    node.clock_gap_ms += jump;
    node.jumped += milliseconds(jump);
  }
  if (!input) node.timer.reset();
  if (!std::exchange(node.has_run, true)) set_up(node, 1, response);
  run_program(node, input, response);
  if (node.awaited_setup > 0) {
    const Instant deadline(setup_timeout);
    if (run_->now() >= deadline) {
      silent_.insert(node.name);
      throw Failure(fmt::format(
          "did not answer {} within {} s. Does it end each message with a line break, and flush "
          "its stdout?",
          setup_request(options_, node.name, node.awaited_setup).type(), setup_timeout.count()));
    }
    response.wake = std::min(response.wake.value_or(deadline), deadline);
  }
  set_timer(node, response);
}

void SimulatedNodes::serve(const Node& service, const Message& request, Response& response) {
  Json body = run_->services.serve(request);
  if (const std::optional<Json>& latest = run_->services.missed()) {
    response.remark = "stale: the key already held " + latest->brief();
  }
  route(service, reply_to(request, std::move(body)), response);
}

void SimulatedNodes::run_program(Node& node, const std::optional<Message>& input,
                                 Response& response) {
  const Instant now = run_->now();
  const std::string line =
      !input ? ""
             : fmt::format(R"({{"id":{},"src":{},"dest":"{}","body":{}}})", run_->total_sent,
                           Json(input->src).dump(), node.name, input->body.dump());
  const Json result =
      host_.run(node.name, now, wall_at_start + now.time_since_epoch() + node.jumped, line);
  response.log += result["log"].text();
  if (!result["ended"].is_null()) throw Failure(result["ended"].text());
  response.wake.reset();
  if (result["wake"].is_integer()) response.wake = Instant(Duration(result["wake"].integer()));
  bool has_answered_setup = false;
  for (const Json& output : result["out"].items()) {
    Message message = message_of(node.name, parse_output(node.name, output.text()), output.text());
    check_destination(options_, node.name, message);
    if (message.dest != setup_client) {
      route(node, std::move(message), response);
    } else if (node.awaited_setup > 0 && !std::exchange(has_answered_setup, true)) {
      check_setup_reply(node.name, setup_request(options_, node.name, node.awaited_setup),
                        message.body);
    }
  }
  if (has_answered_setup) set_up(node, node.awaited_setup + 1, response);
}

void SimulatedNodes::set_up(Node& node, std::int64_t msg_id, Response& response) {
  Json request = setup_request(options_, node.name, msg_id);
  node.awaited_setup = request.is_null() ? 0 : msg_id;
  if (request.is_null()) {
    ++run_->ready;
  } else {
    run_program(node, Message{setup_client, node.name, std::move(request)}, response);
  }
}

/// One timer without a name stands for all of the program's. It is set only when it changes, so
/// that an explanation can tell which step had set it.
void SimulatedNodes::set_timer(Node& node, Response& response) const {
  if (std::exchange(node.timer, response.wake) == response.wake) return;
  if (!response.wake) return response.actions.push(Json::array({"cancel", ""}));
  const milliseconds delay = std::chrono::ceil<milliseconds>(*response.wake - run_->now());
  response.actions.push(Json::array({"timer", "", delay.count()}));
}

void SimulatedNodes::route(const Node& node, Message message, Response& response) {
  if (is_client(message.dest)) {
    const auto contact = run_->contacts.find(message.dest);
    const Json& id = message.body["in_reply_to"];
    if (contact == run_->contacts.end() || !id.is_integer()) {
      response.remark = "its message to " + message.dest + " has no valid in_reply_to";
      return;
    }
    if (contact->second == node.name) {
      return response.actions.push(
          Json::array({"reply", message.dest, id, normalized(options_.workload, message.body)}));
    }
    message.body.add(reply_for, std::exchange(message.dest, contact->second));
  } else if (message.src != node.name) {
    message.body.add(forwarded_for, message.src);
  }
  count(message);
  response.actions.push(Json::array({"send", message.dest, std::move(message.body)}));
}

void SimulatedNodes::count(const Message& message) {
  ++run_->sent[excerpt(message.body.type(), 40)];
  if (++run_->total_sent <= options_.max_messages) return;
  const auto most =
      std::ranges::max_element(run_->sent, {}, [](const auto& one) { return one.second; });
  stop_simulation(fmt::format(
      "the nodes flood the network: they sent over {} messages in {} simulated ms, {} of them of "
      "the type \"{}\". Do they retry without a pause or an end, or pass on what they have already "
      "seen? --max-messages raises this limit.",
      options_.max_messages, run_->now().time_since_epoch() / milliseconds(1), most->second,
      most->first));
}

bool SimulatedNodes::are_behind(const workload::History& history) const {
  return are_logs_behind(options_, history);
}

workload::Violations SimulatedNodes::judge(const workload::History& history) const {
  Run run;
  run.history = history;
  // The checkers excuse some things during a fault, but a seed's slow messages are not a fault.
  if (options_.faults == "none") run.history.faults.clear();
  run.is_cut_short = !history.is_complete;
  maelstrom::judge(options_, figures_of(history, options_.workload.result_errors), run);
  const auto note_silence = [&](const workload::Operation& one) {
    if (!one.returned && !one.is_excused) silent_.insert(one.node);
  };
  for (const workload::Operation& one : history.operations) {
    if (one.is_final) note_silence(one);
  }
  const auto about_replies = {workload::available.name, mostly_available.name,
                              workload::served.name};
  for (const workload::Violation& violation : run.violations) {
    if (std::ranges::count(about_replies, violation.promise) == 0) continue;
    for (const std::size_t i : violation.operations) note_silence(history.operations[i]);
  }
  return std::move(run.violations);
}

}  // namespace maelstrom
