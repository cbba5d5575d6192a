#include "http_bodies.hpp"

#include <chrono>
#include <initializer_list>
#include <utility>

#include "api/request.hpp"
#include "json_slices.hpp"
#include "messages_wire.hpp"
#include "net/json_object.hpp"
#include "net/text.hpp"
#include "wire/json.hpp"

namespace queue {

namespace {

using Read = std::expected<void, std::string>;

constexpr std::string_view task_form =
    R"({"payload": any, "delay_ms"?: integer, "max_attempts"?: integer, "idempotency_key"?: text})"
    R"( or {"tasks": [{the same}, ...]})";

constexpr std::string_view settings_form =
    R"({"max_length"?: integer, "max_attempts"?: integer, "dead_letters_to"?: name or null})";

// ---- Requests, where wire::from_json() would not do: it has no "any", and no null ---------------

std::string in_quotes(std::string_view name) { return "\"" + std::string(name) + "\""; }

std::unexpected<std::string> wrong(std::string_view name, const std::string& what) {
  return std::unexpected(in_quotes(name) + ": " + what);
}

template <class T>
Read read(const JsonMember& member, T& value) {
  auto read = wire::from_json<T>(member.value, api::body_limits);
  if (!read) return wrong(member.name, read.error().what);
  value = std::move(*read);
  return {};
}

/// In the structs 0 and the empty text stand for "not said". Who writes them means something else.
template <class T>
Read read_unless(const T& nothing, const JsonMember& member, T& value) {
  const Read done = read(member, value);
  if (!done || value != nothing) return done;
  return wrong(member.name,
               std::string(member.value) + " is not allowed; omit this field to use the default");
}

Read read_member(const JsonMember& member, NewTask& task) {
  if (member.name == "payload") {
    task.payload = core::Bytes(std::string(member.value));
    return {};
  }
  if (member.name == "delay_ms") return read(member, task.delay_ms);
  if (member.name == "max_attempts") return read_unless(0U, member, task.max_attempts);
  if (member.name == "idempotency_key") return read_unless(std::string(), member, task.key);
  return std::unexpected("unknown member " + in_quotes(member.name));
}

Read read_member(const JsonMember& member, Settings& settings) {
  if (member.name == "max_length") return read_unless(0U, member, settings.max_length);
  if (member.name == "max_attempts") return read_unless(0U, member, settings.max_attempts);
  if (member.name == "dead_letters_to") {
    if (member.value == "null") return {};
    return read_unless(std::string(), member, settings.dead_letters_to);
  }
  return std::unexpected("unknown member " + in_quotes(member.name));
}

template <class Body>
std::expected<Body, std::string> object_in(JsonReader& reader) {
  if (!reader.enter('{')) return std::unexpected("expected an object");
  Body body;
  std::vector<std::string_view> seen;  // all are known, so they are few
  while (reader.next()) {
    const JsonMember member{reader.name(), reader.value()};
    for (const std::string_view name : seen) {
      if (name == member.name) return std::unexpected(in_quotes(name) + " appears twice");
    }
    const Read read = read_member(member, body);
    if (!read) return std::unexpected(read.error());
    seen.push_back(member.name);
  }
  return body;
}

std::expected<NewTask, std::string> task_in(JsonReader& reader) {
  auto task = object_in<NewTask>(reader);
  if (task && task->payload.empty()) return wrong("payload", "this field is missing");
  return task;
}

std::expected<std::vector<NewTask>, std::string> batch_in(JsonReader& reader) {
  if (!reader.enter('[')) return wrong("tasks", "expected an array");
  std::vector<NewTask> tasks;
  while (reader.next()) {
    auto task = task_in(reader);
    if (!task) {
      return std::unexpected("tasks[" + std::to_string(tasks.size()) + "]: " + task.error());
    }
    tasks.push_back(std::move(*task));
  }
  return tasks;
}

/// A body is a batch if "tasks" is its only member.
std::expected<std::vector<NewTask>, std::string> task_or_batch_in(std::string_view value) {
  JsonReader reader(value);
  if (reader.enter('{') && reader.next() && reader.name() == "tasks") {
    JsonReader at_batch = reader;
    auto tasks = batch_in(reader);
    if (!tasks) {  // the reader stopped inside the batch
      at_batch.value();
      reader = at_batch;
    }
    if (!reader.next()) return tasks;
  }
  reader = JsonReader(value);
  auto task = task_in(reader);
  if (!task) return std::unexpected(task.error());
  return std::vector{std::move(*task)};
}

// ---- Answers ------------------------------------------------------------------------------------

std::string quoted_id(TaskId task) { return in_quotes(text_of(task)); }

void append(std::string& out, std::initializer_list<std::string_view> parts) {
  for (const std::string_view part : parts) out += part;
}

std::string json_of(const RefusedAck& refused) {
  return net::ObjectText()
      .text("id", text_of(refused.task))
      .text("reason", wire::name_of(refused.reason))
      .take();
}

std::string json_of(const Settings& settings) {
  net::ObjectText out;
  out.number("max_length", settings.max_length).number("max_attempts", settings.max_attempts);
  if (!settings.dead_letters_to.empty()) out.text("dead_letters_to", settings.dead_letters_to);
  return out.take();
}

/// For net::array_text().
constexpr auto json_of_each = [](const auto& item) { return json_of(item); };

}  // namespace

std::expected<std::vector<NewTask>, std::string> tasks_in(std::string_view body) {
  const auto value = json_value(body);
  if (!value) return std::unexpected(net::with_form(value.error(), task_form));
  auto tasks = task_or_batch_in(*value);
  if (!tasks) return std::unexpected(net::with_form(tasks.error(), task_form));
  return tasks;
}

std::expected<Settings, std::string> settings_in(std::string_view body) {
  const auto value = json_value(body);
  if (!value) return std::unexpected(net::with_form(value.error(), settings_form));
  JsonReader reader(*value);
  auto settings = object_in<Settings>(reader);
  if (!settings) return std::unexpected(net::with_form(settings.error(), settings_form));
  return settings;
}

std::string json_of(const Enqueued& enqueued) {
  return net::ObjectText().json("ids", net::array_text(enqueued.tasks, quoted_id)).take();
}

/// The largest and most frequent response. Nothing in it needs escaping, so it is written in place.
std::string json_of(const Leased& leased) {
  std::string json = R"({"tasks":[)";
  for (const LeasedTask& task : leased.tasks) {
    if (json.back() == '}') json += ',';
    append(json, {R"({"id":")", text_of(task.task), R"(","lease":")", text_of(task.lease)});
    append(json, {R"(","attempt":)", std::to_string(task.attempt)});
    append(json, {R"(,"max_attempts":)", std::to_string(task.max_attempts)});
    append(json, {R"(,"expires_at_ms":)", ms_text(task.expires_at)});
    append(json, {R"(,"payload":)", task.payload.view(), "}"});
  }
  json += "]}";
  return json;
}

std::string json_of(const Acked& acked) {
  return net::ObjectText()
      .json("done", net::array_text(acked.done, quoted_id))
      .json("refused", net::array_text(acked.refused, json_of_each))
      .take();
}

net::ObjectText object_of(const TaskInfo& info) {
  net::ObjectText out;
  out.text("id", text_of(info.task))
      .text("queue", info.queue)
      .text("state", wire::name_of(info.state))
      .number("attempts", info.attempts)
      .number("max_attempts", info.max_attempts)
      .json("enqueued_at_ms", ms_text(info.enqueued_at));
  if (info.not_before) out.json("not_before_ms", ms_text(*info.not_before));
  if (info.expires_at) out.json("expires_at_ms", ms_text(*info.expires_at));
  if (info.worker) out.text("worker", *info.worker);
  if (info.ended_at) out.json("ended_at_ms", ms_text(*info.ended_at));
  if (info.reason) out.text("reason", wire::name_of(*info.reason));
  return out;
}

std::string json_of(const TaskInfo& info) {
  net::ObjectText out = object_of(info);
  if (!info.payload.empty()) out.json("payload", info.payload.view());
  return out.take();
}

std::string json_of(const DeadLetters& dead) {
  const auto json_of_letter = [](const TaskInfo& letter) {
    return object_of(letter)
        .text("payload_text", beginning_of(letter.payload))
        .json("payload", letter.payload.view())
        .take();
  };
  return net::ObjectText()
      .json("tasks", net::array_text(dead.tasks, json_of_letter))
      .json("more", dead.more ? "true" : "false")
      .take();
}

std::string json_of(const QueueInfo& info) {
  return net::ObjectText()
      .text("queue", info.queue)
      .json("settings", json_of(info.settings))
      .number("pending", info.counts.pending)
      .number("delayed", info.counts.delayed)
      .number("processing", info.counts.processing)
      .number("completed", info.counts.completed)
      .number("failed", info.counts.failed)
      .number("dropped", info.counts.dropped)
      .number("waiting", info.counts.waiting)
      .number("oldest_ms", info.counts.oldest_ms)
      .take();
}

std::string json_of(const Queues& queues) {
  return net::ObjectText().json("queues", net::array_text(queues.queues, json_of_each)).take();
}

std::string beginning_of(const core::Bytes& payload) {
  constexpr std::size_t most = 200;
  const std::string_view text = payload.view();
  if (text.size() <= most) return std::string(text);
  std::size_t end = most;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U) --end;
  return std::string(text.substr(0, end)) + "…";
}

std::string ms_text(core::UnixTime time) {
  const auto since = time.time_since_epoch();
  return std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(since).count());
}

std::string text_of(TaskId task) { return std::to_string(task.value); }

std::string text_of(const LeaseToken& lease) {
  return std::to_string(lease.incarnation) + "-" + std::to_string(lease.number);
}

std::optional<LeaseToken> parse_lease(std::string_view text) {
  const std::size_t dash = text.find('-');
  if (dash == std::string_view::npos) return {};
  const auto incarnation = net::parse_number(text.substr(0, dash));
  const auto number = net::parse_number(text.substr(dash + 1));
  if (!incarnation || !number) return {};
  return LeaseToken{*incarnation, *number};
}

}  // namespace queue
