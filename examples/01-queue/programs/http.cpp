#include "http.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "api/answer.hpp"
#include "api/request.hpp"
#include "core/overloaded.hpp"
#include "http_bodies.hpp"
#include "messages_wire.hpp"
#include "names.hpp"
#include "net/text.hpp"
#include "openapi.hpp"
#include "page.hpp"
#include "page/files.hpp"

namespace queue {

namespace {

using Asked = std::expected<Command, net::HttpResponse>;

// ---- Refusals -----------------------------------------------------------------------------------

unsigned status_of(Refusal reason) {
  switch (reason) {
    case Refusal::bad_name:
    case Refusal::bad_request:
      return 400;
    case Refusal::no_such_queue:
    case Refusal::no_such_task:
      return 404;
    case Refusal::stale_lease:
    case Refusal::not_failed:
      return 409;
    case Refusal::payload_too_large:
      return 413;
    case Refusal::key_reused:
      return 422;
    case Refusal::queue_full:
    case Refusal::too_many_queues:
    case Refusal::too_many_leases:
    case Refusal::too_many_waiting:
    case Refusal::too_many_keys:
      return 429;
    case Refusal::no_room:
      return 507;
  }
  return 500;
}

/// "max_attempts 1 to 100".
std::string range(std::string_view name, std::uint32_t least, std::uint32_t most) {
  return std::string(name) + " " + std::to_string(least) + " to " + std::to_string(most);
}

/// Of all commands: a Refused does not say whose answer it is.
std::string all_ranges() {
  const Config limits;
  return range("tasks per request", 1, limits.max_batch) + ", " +
         range("visibility_ms", 1, limits.max_visibility_ms) + ", " +
         range("wait_ms", 0, limits.max_wait_ms) + ", " +
         range("delay_ms", 0, limits.max_delay_ms) + ", " +
         range("max_attempts", 1, limits.max_attempts) + ", " +
         range("idempotency_key", 1, limits.max_key_bytes) +
         " visible ASCII characters, max_length 1 to the broker's --max-queue-length";
}

std::string words_of(Refusal reason) {
  const Config limits;
  switch (reason) {
    case Refusal::bad_name:
      return range("a name is", 1, limits.max_name_bytes) +
             " letters, digits, '-', '_' and '.', and does not begin with '.'";
    case Refusal::bad_request:
      return "out of range: " + all_ranges();
    case Refusal::no_such_queue:
      return "there is no such queue; create it with PUT or by enqueueing a task";
    case Refusal::no_such_task:
      return "this queue has no such task";
    case Refusal::stale_lease:
      return "the task is completed, or no longer held under this lease; nothing was changed";
    case Refusal::payload_too_large:
      return "a payload is larger than " + std::to_string(limits.max_payload_bytes) + " bytes";
    case Refusal::queue_full:
      return "the queue is full (max_length), or all queues together hold " +
             std::to_string(limits.max_stored_bytes >> 20) +
             " MiB; nothing was changed; retry when tasks are completed or dead letters dropped";
    case Refusal::too_many_queues:
      return "the broker has reached its limit of queues, " + std::to_string(limits.max_queues) +
             "; use an existing queue";
    case Refusal::too_many_leases:
      return "this worker or the broker has reached its limit of leases; ack some first";
    case Refusal::too_many_waiting:
      return "too many workers are waiting for tasks: the limit is a third of --max-connections; "
             "try again later";
    case Refusal::too_many_keys:
      return "the limit of idempotency keys is reached; nothing was changed; retry when old keys "
             "have expired, or start the broker with a higher --max-keys or a shorter "
             "--key-window-ms";
    case Refusal::not_failed:
      return "the task is not a dead letter; nothing was changed";
    case Refusal::no_room:
      return "the broker's disk is full; acks and nacks are still accepted";
    case Refusal::key_reused:
      return "this idempotency key was already used with another payload; nothing was changed; "
             "use a new key for a new task";
  }
  return "";
}

net::HttpResponse refused(Refusal reason, std::string_view detail,
                          std::uint64_t wait_ms = retry_after_ms) {
  const unsigned status = status_of(reason);
  net::HttpResponse response = net::problem(status, detail, {{"reason", wire::name_of(reason)}});
  if (status == 413 || status == 429) net::log_limit(wire::name_of(reason), detail);
  // Otherwise the workers beyond that limit would keep the connections that producers need.
  response.closes_connection = reason == Refusal::too_many_waiting;
  if (status == 429)
    response.headers.push_back({"Retry-After", std::to_string((wait_ms + 999) / 1'000)});
  return response;
}

net::HttpResponse refused(Refusal reason) { return refused(reason, words_of(reason)); }

net::HttpResponse refused(const Refused& no) {
  const std::string detail = words_of(no.reason);
  if (!no.key) return refused(no.reason, detail, no.retry_after_ms.value_or(retry_after_ms));
  const unsigned status = status_of(no.reason);
  const net::TextMember reason{"reason", wire::name_of(no.reason)};
  const net::TextMember key{"idempotency_key", *no.key};
  if (!no.task) return net::problem(status, detail, {reason, key});
  return net::problem(status, detail, {reason, key, {"id", text_of(*no.task)}});
}

std::unexpected<net::HttpResponse> bad_request(std::string_view detail) {
  return std::unexpected(refused(Refusal::bad_request, detail));
}

// ---- What requests hold -------------------------------------------------------------------------

/// The core checks names too; here they must be text before they become a command.
std::optional<net::HttpResponse> check_name(const std::string& name) {
  if (is_valid_name(name, Config{}.max_name_bytes)) return {};
  return refused(Refusal::bad_name);
}

std::expected<TaskId, net::HttpResponse> task_in(const std::string& text) {
  const auto number = net::parse_number(text);
  if (!number)
    return std::unexpected(refused(Refusal::no_such_task, "a task's id must be a number"));
  return TaskId{*number};
}

std::expected<LeaseToken, net::HttpResponse> lease_in(const std::string& text) {
  const auto lease = parse_lease(text);
  if (!lease) return bad_request("a lease looks like \"3-17\"");
  return *lease;
}

/// A number that may stand behind the '?' of a path.
struct Parameter {
  std::string_view name;
  std::uint64_t most = 0;
  std::optional<std::uint64_t> value;
};

std::optional<net::HttpResponse> read_query(std::string_view query, std::span<Parameter> known) {
  std::vector<std::string_view> names;
  for (const Parameter& parameter : known) names.push_back(parameter.name);
  const auto given = net::query_in(query, names);
  if (!given) return refused(Refusal::bad_request, given.error());
  for (Parameter& parameter : known) {
    const auto text = given->find(parameter.name);
    if (text == given->end()) continue;
    parameter.value = net::parse_number(text->second);
    if (parameter.value && *parameter.value <= parameter.most) continue;
    const std::string what = " must be a number from 0 to " + std::to_string(parameter.most);
    return refused(Refusal::bad_request, std::string(parameter.name) + what);
  }
  return {};
}

// ---- Commands -----------------------------------------------------------------------------------

using Places = net::PathParameters;  // the queue, then the task
using net::HttpRequest;

Asked ask_enqueue(const Places& places, const HttpRequest& request) {
  auto tasks = tasks_in(request.body.view());
  if (!tasks) return bad_request(tasks.error());
  const auto header = api::header_in(request, "Idempotency-Key");
  if (!header) return bad_request(header.error());
  if (*header) {
    std::string key = **header;
    if (key.size() >= 2 && key.front() == '"' && key.back() == '"')
      key = key.substr(1, key.size() - 2);
    if (!is_valid_key(key, Config{}.max_key_bytes))
      return std::unexpected(refused(Refusal::bad_request));
    if (tasks->size() != 1 || (!tasks->front().key.empty() && tasks->front().key != key)) {
      return bad_request("Idempotency-Key needs exactly one task, with no other idempotency_key");
    }
    tasks->front().key = std::move(key);
  }
  return Enqueue{places[0], std::move(*tasks)};
}

Asked ask_lease(const Places& places, const HttpRequest& request) {
  const auto body = api::body_in<LeaseBody>(request);
  if (!body) return bad_request(body.error());
  if (auto problem = check_name(body->worker)) return std::unexpected(std::move(*problem));
  Lease command;
  command.queue = places[0];
  command.worker = body->worker;
  command.max = body->max.value_or(command.max);
  command.visibility_ms = body->visibility_ms.value_or(command.visibility_ms);
  command.wait_ms = body->wait_ms.value_or(command.wait_ms);
  return command;
}

/// Ack or Nack.
template <class End>
Asked ask_end(const Places& places, const HttpRequest& request) {
  const auto task = task_in(places[1]);
  if (!task) return std::unexpected(task.error());
  const auto body = api::body_in<EndBody>(request);
  if (!body) return bad_request(body.error());
  const auto lease = lease_in(body->lease);
  if (!lease) return std::unexpected(lease.error());
  return End{places[0], {*task, *lease}};
}

Asked ask_ack_many(const Places& places, const HttpRequest& request) {
  const auto body = api::body_in<AcksBody>(request);
  if (!body) return bad_request(body.error());
  AckMany command;
  command.queue = places[0];
  for (const HeldBody& held : body->tasks) {
    const auto lease = lease_in(held.lease);
    if (!lease) return std::unexpected(lease.error());
    command.held.push_back({held.id, *lease});
  }
  return command;
}

Asked ask_extend(const Places& places, const HttpRequest& request) {
  const auto task = task_in(places[1]);
  if (!task) return std::unexpected(task.error());
  const auto body = api::body_in<ExtendBody>(request);
  if (!body) return bad_request(body.error());
  const auto lease = lease_in(body->lease);
  if (!lease) return std::unexpected(lease.error());
  Extend command;
  command.queue = places[0];
  command.held = {*task, *lease};
  command.visibility_ms = body->visibility_ms.value_or(command.visibility_ms);
  return command;
}

/// Look, RetryDead or DropDead: the path says everything.
template <class Named>
Asked ask_named(const Places& places, const HttpRequest&) {
  const auto task = task_in(places[1]);
  if (!task) return std::unexpected(task.error());
  return Named{places[0], *task};
}

Asked ask_retry_dead(const Places& places, const HttpRequest& request) {
  if (const auto none = api::no_body_in(request); !none) return bad_request(none.error());
  return ask_named<RetryDead>(places, request);
}

Asked ask_inspect(const Places& places, const HttpRequest&) { return Inspect{places[0]}; }
Asked ask_list_queues(const Places&, const HttpRequest&) { return ListQueues{}; }

Asked ask_set_queue(const Places& places, const HttpRequest& request) {
  auto settings = settings_in(request.body.view());
  if (!settings) return bad_request(settings.error());
  if (!settings->dead_letters_to.empty()) {
    auto problem = check_name(settings->dead_letters_to);
    if (problem) return std::unexpected(std::move(*problem));
    // They go to this queue: so they stay in it.
    if (settings->dead_letters_to == places[0]) settings->dead_letters_to.clear();
  }
  return SetQueue{places[0], std::move(*settings)};
}

Asked ask_list_dead(const Places& places, const HttpRequest& request) {
  std::array<Parameter, 2> parameters = {Parameter{"after", UINT64_MAX, {}},
                                         Parameter{"max", UINT32_MAX, {}}};
  if (auto problem = read_query(request.query, parameters)) {
    return std::unexpected(std::move(*problem));
  }
  ListDead command;
  command.queue = places[0];
  command.after = TaskId{parameters[0].value.value_or(0)};
  command.max = static_cast<std::uint32_t>(parameters[1].value.value_or(command.max));
  return command;
}

// ---- What the core need not be asked ------------------------------------------------------------

Asked give_description(const Places&, const HttpRequest&) {
  return std::unexpected(api::openapi(openapi_yaml()));
}

Asked give_page(const Places&, const HttpRequest& request) {
  return std::unexpected(page_file(request.path));
}

Asked give_part_of_page(const Places& places, const HttpRequest&) {
  return std::unexpected(page::part(places[0]));
}

}  // namespace

Api::Api() {
  routes_.add("POST", "/queues/{queue}/tasks", ask_enqueue);
  routes_.add("POST", "/queues/{queue}/leases", ask_lease);
  routes_.add("POST", "/queues/{queue}/tasks/{task}/ack", ask_end<Ack>);
  routes_.add("POST", "/queues/{queue}/acks", ask_ack_many);
  routes_.add("POST", "/queues/{queue}/tasks/{task}/nack", ask_end<Nack>);
  routes_.add("POST", "/queues/{queue}/tasks/{task}/extend", ask_extend);
  routes_.add("GET", "/queues/{queue}/tasks/{task}", ask_named<Look>);
  routes_.add("GET", "/queues/{queue}", ask_inspect);
  routes_.add("GET", "/queues", ask_list_queues);
  routes_.add("PUT", "/queues/{queue}", ask_set_queue);
  routes_.add("GET", "/queues/{queue}/dead", ask_list_dead);
  routes_.add("POST", "/queues/{queue}/dead/{task}/retry", ask_retry_dead);
  routes_.add("DELETE", "/queues/{queue}/dead/{task}", ask_named<DropDead>);
  routes_.add("GET", "/openapi.yaml", give_description);
  for (const char* file : {"/", "/page.css", "/page.js", "/view.js"}) {
    routes_.add("GET", file, give_page);
  }
  routes_.add("GET", "/page/{file}", give_part_of_page);
}

std::expected<Command, net::HttpResponse> Api::command(const HttpRequest& request) const {
  const auto found = routes_.find(request);
  if (!found) return std::unexpected(found.error());
  const Places& places = found->parameters;
  if (!places.empty()) {
    if (auto problem = check_name(places[0])) return std::unexpected(std::move(*problem));
  }
  if (found->handler != ask_list_dead) {
    if (const auto none = api::no_query_in(request); !none) return bad_request(none.error());
  }
  return found->handler(places, request);
}

bool Api::honors(const HttpRequest& request, std::string_view header) const {
  const auto found = routes_.find(request);
  return header == "Idempotency-Key" && found && found->handler == ask_enqueue;
}

net::HttpResponse Api::response(const Result& result) const {
  return std::visit(
      core::Overloaded{
          [](const Enqueued& enqueued) { return net::json_response(201, json_of(enqueued)); },
          [](const Done&) { return api::no_content(); },
          [](const Refused& no) { return refused(no); },
          [](const auto& shown) { return net::json_response(200, json_of(shown)); },
      },
      result);
}

}  // namespace queue
