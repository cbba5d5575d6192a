#include "etcd_api.hpp"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "api/client.hpp"
#include "net/json_object.hpp"
#include "net/text.hpp"
#include "wire/base64.hpp"

namespace raft {

namespace {

using net::ObjectText;
using wire::JsonValue;

std::string base64(std::string_view bytes) {
  std::string text;
  wire::append_base64(text, bytes);
  return text;
}

std::string list_of(std::string_view name, const ObjectText& one) {
  return "[" + ObjectText().json(name, one.take()).take() + "]";
}

/// If the key does not have the expected version, the transaction reads it instead.
std::string transaction_of(const kv::Operation& operation) {
  const ObjectText key = ObjectText().text("key", base64(kv::key_of(operation)));
  const kv::Put* put = std::get_if<kv::Put>(&operation);
  const auto expected = put != nullptr ? put->expected : std::get<kv::Delete>(operation).expected;
  ObjectText transaction;
  transaction.json(
      "success", put != nullptr ? list_of("request_put",
                                          ObjectText(key).text("value", base64(put->value.view())))
                                : list_of("request_delete_range", key));
  if (!expected) return transaction.take();
  const std::string comparison = ObjectText(key)
                                     .text("target", "MOD")
                                     .text("result", "EQUAL")
                                     .number("mod_revision", *expected)
                                     .take();
  return transaction.json("compare", "[" + comparison + "]")
      .json("failure", list_of("request_range", key))
      .take();
}

/// Follows a path of member names, and takes the first element of each array on the way. Null if
/// the path is absent, which is also how etcd writes false, zero and an empty value.
const JsonValue* json_at(const JsonValue* json, std::initializer_list<std::string_view> path) {
  for (const std::string_view name : path) {
    const auto* object = json != nullptr ? std::get_if<wire::JsonObject>(&json->held) : nullptr;
    if (object == nullptr) return nullptr;
    const auto member = std::ranges::find(*object, name, &wire::JsonMember::name);
    if (member == object->end()) return nullptr;
    json = &member->value;
    if (const auto* array = std::get_if<wire::JsonArray>(&json->held)) {
      json = array->empty() ? nullptr : &array->front();
    }
  }
  return json;
}

std::string string_at(const JsonValue* json, std::initializer_list<std::string_view> path) {
  const JsonValue* found = json_at(json, path);
  const auto* text = found != nullptr ? std::get_if<std::string>(&found->held) : nullptr;
  return text != nullptr ? *text : "";
}

kv::Version version_at(const JsonValue* json, std::initializer_list<std::string_view> path) {
  return net::parse_number(string_at(json, path)).value_or(0);
}

std::optional<kv::Answer> answer_in(const Command& command, const JsonValue* json) {
  const kv::Version revision = version_at(json, {"header", "revision"});
  if (revision == 0) return {};
  const auto* write = std::get_if<ClientRequest>(&command);
  if (write == nullptr) {
    const JsonValue* pair = json_at(json, {"kvs"});
    if (pair == nullptr) return kv::Missing{};
    const auto value = wire::decode_base64(string_at(pair, {"value"}));
    if (!value) return {};
    return kv::Found{core::Bytes(*value), version_at(pair, {"mod_revision"})};
  }
  if (const JsonValue* read = json_at(json, {"responses", "response_range"})) {
    return kv::Conflict{version_at(read, {"kvs", "mod_revision"})};
  }
  if (std::holds_alternative<kv::Put>(write->operation)) return kv::Stored{revision};
  return kv::Missing{};
}

}  // namespace

net::HttpRequest EtcdApi::request(const Command& command) const {
  if (const auto* write = std::get_if<ClientRequest>(&command)) {
    return api::json_request_of("POST", "/v3/kv/txn", transaction_of(write->operation));
  }
  const auto& read = std::get<ClientQuery>(command);
  ObjectText range = ObjectText().text("key", base64(read.query.key));
  if (serializable_ || read.consistency == Consistency::stale) range.json("serializable", "true");
  return api::json_request_of("POST", "/v3/kv/range", range.take());
}

std::expected<Result, core::CallError> EtcdApi::result(const Command& command,
                                                       const net::HttpResponse& response) const {
  const auto json = wire::parse_json(response.body.view(), {});
  const auto answer = response.status == 200 && json ? answer_in(command, &*json) : std::nullopt;
  if (!answer) return std::unexpected(core::CallError::unknown);
  return Executed{*answer};
}

}  // namespace raft
