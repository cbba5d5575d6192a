#include "net/routes.hpp"

#include <algorithm>
#include <optional>

#include "net/percent.hpp"

namespace net {

namespace {

bool is_place(std::string_view part) { return part.starts_with('{') && part.ends_with('}'); }

/// What stands in the places, or nothing if the path is another.
std::optional<PathParameters> match(const std::vector<std::string>& pattern,
                                    const std::vector<std::string>& path) {
  if (pattern.size() != path.size()) return std::nullopt;
  PathParameters parameters;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    if (is_place(pattern[i]) && !path[i].empty()) {
      parameters.push_back(path[i]);
    } else if (pattern[i] != path[i]) {
      return std::nullopt;
    }
  }
  return parameters;
}

}  // namespace

std::expected<std::vector<std::string>, HttpResponse> split_path(std::string_view path) {
  std::vector<std::string> parts;
  parts.reserve(static_cast<std::size_t>(std::ranges::count(path, '/')));
  while (path.starts_with('/')) {
    path.remove_prefix(1);
    const std::size_t end = std::min(path.find('/'), path.size());
    std::optional<std::string> part = percent_decoded(path.substr(0, end));
    if (!part) return std::unexpected(problem(400, "The path contains an invalid percent-escape."));
    parts.push_back(std::move(*part));
    path.remove_prefix(end);
  }
  return parts;
}

void RouteTable::add(std::string_view method, std::string_view pattern) {
  Route& route = routes_.emplace_back(Route{std::string(method), {}});
  while (pattern.starts_with('/')) {
    pattern.remove_prefix(1);
    const std::size_t end = std::min(pattern.find('/'), pattern.size());
    route.parts.emplace_back(pattern.substr(0, end));
    pattern.remove_prefix(end);
  }
}

std::expected<RouteTable::Found, HttpResponse> RouteTable::find(const HttpRequest& request) const {
  auto path = split_path(request.path);
  if (!path) return std::unexpected(std::move(path).error());
  for (std::size_t i = 0; i < routes_.size(); ++i) {
    if (routes_[i].method != request.method) continue;
    auto parameters = match(routes_[i].parts, *path);
    if (!parameters) continue;
    request.route = i;
    return Found{i, std::move(*parameters)};
  }
  std::string methods;
  for (const Route& route : routes_) {
    if (!match(route.parts, *path)) continue;
    methods += (methods.empty() ? "" : ", ") + route.method;
    if (route.method == "GET") methods += ", HEAD";
  }
  if (methods.empty()) return std::unexpected(problem(404, "There is nothing at this path."));
  HttpResponse refused = problem(405, "This path supports only " + methods + ".");
  refused.headers.push_back({"Allow", methods});
  return std::unexpected(std::move(refused));
}

std::vector<std::string> RouteTable::names() const {
  std::vector<std::string> names;
  for (const Route& route : routes_) {
    std::string& name = names.emplace_back(route.method + " ");
    for (const std::string& part : route.parts) name += "/" + part;
  }
  return names;
}

}  // namespace net
