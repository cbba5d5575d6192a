#include "http.hpp"

#include <array>
#include <utility>
#include <variant>

#include "api/answer.hpp"
#include "api/request.hpp"
#include "core/overloaded.hpp"
#include "inspect.hpp"
#include "messages_wire.hpp"
#include "net/json_object.hpp"
#include "net/metrics.hpp"
#include "net/text.hpp"
#include "openapi.hpp"
#include "page/files.hpp"
#include "page_files.hpp"

namespace store {

namespace {

using Places = net::PathParameters;  // the key
using net::HttpRequest;

// ---- Keys ---------------------------------------------------------------------------------------

/// What every request for a key may say.
struct About {
  std::string key;
  Level level = Level::quorum;
  Version at_least = {};
};

api::Read<About> about_in(const Places& places, const HttpRequest& request) {
  constexpr std::array<std::string_view, 2> known = {"level", "at-least"};
  auto key = api::key_in(places[0], Config{}.max_key_bytes);
  if (!key) return std::unexpected(key.error());
  const auto given = net::query_in(request.query, known);
  if (!given) return std::unexpected(given.error());
  About about{std::move(*key)};
  if (const auto level = given->find("level"); level != given->end()) {
    const auto named = api::named<Level>(level->second);
    if (!named) return std::unexpected("level must be one, quorum or all");
    about.level = *named;
  }
  if (const auto at_least = given->find("at-least"); at_least != given->end()) {
    const auto version = parse_version(at_least->second);
    if (!version) return std::unexpected("at-least must be a version, such as 8.3");
    about.at_least = *version;
  }
  return about;
}

Asking ask_put(const ToldStore&, const Places& places, const HttpRequest& request) {
  auto about = about_in(places, request);
  if (!about) return bad_request(about.error());
  return Put{std::move(about->key), request.body, about->level, about->at_least};
}

Asking ask_delete(const ToldStore&, const Places& places, const HttpRequest& request) {
  auto about = about_in(places, request);
  if (!about) return bad_request(about.error());
  return Delete{std::move(about->key), about->level, about->at_least};
}

Asking ask_get(const ToldStore&, const Places& places, const HttpRequest& request) {
  auto about = about_in(places, request);
  if (!about) return bad_request(about.error());
  return Get{std::move(about->key), about->level, about->at_least};
}

// ---- What a node knows --------------------------------------------------------------------------

Asking describe_http(const ToldStore&, const Places&, const HttpRequest& request) {
  if (const auto none = api::no_query_in(request); !none) return bad_request(none.error());
  return std::unexpected(api::openapi(openapi_yaml()));
}

/// The live page's own files. What all live pages share is at /page/.
Asking show_page(const ToldStore&, const Places&, const HttpRequest& request) {
  const std::string_view path = request.path;
  if (path == "/page.css") return std::unexpected(page::file(path, page_css()));
  if (path == "/page.js") return std::unexpected(page::file(path, page_js()));
  if (path == "/view.js") return std::unexpected(page::file(path, view_js()));
  return std::unexpected(page::file("page.html", page_html()));
}

Asking show_part(const ToldStore&, const Places& places, const HttpRequest&) {
  return std::unexpected(page::part(places[0]));
}

// ---- Answers ------------------------------------------------------------------------------------

net::HttpResponse with_version(net::HttpResponse response, const Version& version) {
  response.headers.push_back({"ETag", "\"" + to_text(version) + "\""});
  return response;
}

/// What a program of bytes must not be taken for.
net::HttpResponse bytes(const Found& found) {
  net::HttpResponse response{200, "application/octet-stream", found.value, {}};
  response.headers.reserve(3);  // the version and the leader follow
  response.headers.push_back({"X-Content-Type-Options", "nosniff"});
  return with_version(std::move(response), found.version);
}

net::HttpResponse refused(Refusal why, const Version& at_least, Epoch epoch) {
  const auto no = [&](unsigned status, std::string_view detail) {
    return api::not_done(status, wire::name_of(why), detail);
  };
  switch (why) {
    case Refusal::no_leader:
      if (at_least.epoch > epoch) {
        return no(503,
                  "This node knows no leader whose epoch is as new as at-least. Nothing was "
                  "changed. Try another node. If the cluster was reset or restored from a backup, "
                  "retry without at-least.");
      }
      return no(
          503,
          "This node cannot reach a leader, and only a leader accepts writes. Nothing was changed. "
          "Retry shortly; GET /ready gives the cause. Reads at level=one still work.");
    case Refusal::too_few_nodes:
      return no(503,
                "Too few replicas are reachable for this level. Nothing was changed. Retry when "
                "they are back, or read this node's replica with level=one.");
    case Refusal::too_old:
      if (at_least == Version{})
        return no(504, "The read timed out because too few replicas responded. Retry it.");
      return no(504,
                "Too few replicas responded in time with a version as new as at-least. Retry the "
                "read. If this persists, that write was lost with its leader or the cluster was "
                "reset: omit at-least to read the current value.");
    case Refusal::too_busy:
      return no(429,
                "Too many requests are pending (--max-waiting), or the disk cannot keep up. "
                "Nothing was changed. Retry shortly, or try another node.");
    case Refusal::no_room:
      return no(507,
                "A disk that this request needs is full. Nothing was changed. Free some space, or "
                "try another node or a lower level.");
    case Refusal::too_large:
      return no(413,
                "The value exceeds 1 MiB, or the store would exceed 256 MiB. Nothing was changed. "
                "Send a smaller value, or delete keys that have values. Each deleted key stays as "
                "a tombstone, even if it never existed; only a new store has no tombstones.");
    case Refusal::invalid:
      return no(400, "The key is empty or too long. Nothing was changed.");
  }
  return no(500, "");
}

/// The header that names the leader.
net::HttpResponse with_leader(core::NodeId leader, net::HttpResponse response) {
  if (leader == core::NodeId{}) return response;
  response.headers.push_back({"Store-Leader", std::to_string(leader.value)});
  return response;
}

}  // namespace

std::optional<Version> parse_version(std::string_view text) {
  const std::size_t dot = text.find('.');
  if (dot == std::string_view::npos) return std::nullopt;
  const auto epoch = net::parse_number(text.substr(0, dot));
  const auto number = net::parse_number(text.substr(dot + 1));
  if (!epoch || !number) return std::nullopt;
  return Version{*epoch, *number};
}

Api::Api() {
  routes_.add("PUT", "/kv/{key}", ask_put);
  routes_.add("GET", "/kv/{key}", ask_get);
  routes_.add("DELETE", "/kv/{key}", ask_delete);
  routes_.add("GET", "/cluster", look_at_cluster<ToldStore>);
  routes_.add("GET", "/copies", look_at_copies<ToldStore>);
  routes_.add("GET", "/events", look_at_events<ToldStore>);
  routes_.add("GET", "/openapi.yaml", describe_http);
  for (const char* file : {"/", "/page.css", "/page.js", "/view.js"}) {
    routes_.add("GET", file, show_page);
  }
  routes_.add("GET", "/page/{file}", show_part);
}

Asking Api::command(const ToldStore& core, const HttpRequest& request) const {
  const auto found = routes_.find(request);
  if (!found) return std::unexpected(found.error());
  auto asked = found->handler(core, found->parameters, request);
  if (!asked) return std::unexpected(with_leader(core.leader(), std::move(asked).error()));
  return asked;
}

Version Api::asked(const Command& command) const {
  return std::visit([](const auto& request) { return request.at_least; }, command);
}

net::HttpResponse response_to(const Result& result, const Version& at_least, Epoch epoch,
                              core::NodeId leader) {
  const auto written = [](const Written& done) {
    return with_version(api::no_content(), done.version);
  };
  const auto missing = [](const Missing& none) {
    return with_version(api::not_done(404, "no_such_key", "There is no such key."), none.version);
  };
  return with_leader(
      leader, std::visit(core::Overloaded{
                             written,
                             missing,
                             [](const Found& found) { return bytes(found); },
                             [&](const Refused& no) { return refused(no.reason, at_least, epoch); },
                             [](const Unknown&) { return api::unknown(); },
                         },
                         result));
}

std::string Api::metrics(const Store& core) const {
  std::string out;
  net::append_metric(out, "lab_store_epoch", "gauge", "The current epoch.", core.epoch());
  net::append_metric(out, "lab_store_keys", "gauge", "Keys, including deleted ones.",
                     core.copies().size());
  return out;
}

std::vector<net::Limit> Api::limits(const Store& core) const {
  return {{"stored_bytes", core.stored_bytes(), core.config().max_stored_bytes},
          {"pending_requests", core.pending_requests(), core.config().max_waiting}};
}

std::string Api::state(const ToldStore& core) const {
  return net::ObjectText()
      .json("cluster", cluster_json(core))
      .number("fingerprint", core.fingerprint())
      .take();
}

}  // namespace store
