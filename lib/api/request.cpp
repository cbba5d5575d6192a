#include "api/request.hpp"

#include <limits>
#include <span>

#include "wire/utf8.hpp"

namespace api {

namespace {

struct EmptyBody {
  static constexpr std::string_view form = "{} or empty";
};

constexpr auto describe(wire::Type<EmptyBody>) { return wire::record<1>("request"); }

}  // namespace

Read<std::string> key_in(const std::string& place, std::uint32_t max_bytes) {
  if (place.size() > max_bytes || !wire::is_utf8(place)) {
    return std::unexpected("A key is 1 to " + std::to_string(max_bytes) + " bytes of UTF-8.");
  }
  if (place == "." || place == "..") {
    return std::unexpected("\".\" and \"..\" are not valid keys: they are special in URL paths.");
  }
  return place;
}

Read<core::NodeId> node_in(std::string_view place) {
  const auto number = net::parse_number(place);
  if (!number || *number == 0 || *number > std::numeric_limits<std::uint32_t>::max()) {
    return std::unexpected("A member's id is a positive integer.");
  }
  return core::NodeId{static_cast<std::uint32_t>(*number)};
}

Read<void> no_query_in(const net::HttpRequest& request) {
  const auto given = net::query_in(request.query, {});
  if (!given) return std::unexpected(given.error());
  return {};
}

Read<std::optional<std::string>> parameter_in(const net::HttpRequest& request,
                                              std::string_view name) {
  const auto given = net::query_in(request.query, std::span(&name, 1));
  if (!given) return std::unexpected(given.error());
  if (given->empty()) return std::nullopt;
  return given->begin()->second;
}

Read<std::optional<std::string>> header_in(const net::HttpRequest& request, std::string_view name) {
  std::optional<std::string> value;
  for (const net::HttpHeader& header : request.headers) {
    if (!net::same_name(header.name, name)) continue;
    if (value) return std::unexpected("The header " + std::string(name) + " appears twice.");
    value = header.value;
  }
  return value;
}

Read<std::optional<std::uint64_t>> number_header_in(const net::HttpRequest& request,
                                                    std::string_view name) {
  const auto text = header_in(request, name);
  if (!text) return std::unexpected(text.error());
  if (!*text) return std::nullopt;
  const auto number = net::parse_number(**text);
  if (!number || *number == 0) {
    return std::unexpected("The header " + std::string(name) + " must be a positive integer.");
  }
  return number;
}

Read<void> no_body_in(const net::HttpRequest& request) {
  if (request.body.empty()) return {};
  const auto body = body_in<EmptyBody>(request);
  if (!body) return std::unexpected(body.error());
  return {};
}

}  // namespace api
