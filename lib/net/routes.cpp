#include "net/routes.hpp"

#include <algorithm>
#include <optional>

#include "net/percent.hpp"

namespace net {

namespace {

bool is_place(std::string_view part) { return part.starts_with('{') && part.ends_with('}'); }

using Parts = std::vector<std::string>;

bool matches(const Parts& pattern, const Parts& path) {
  return std::ranges::equal(pattern, path, [](std::string_view wanted, std::string_view part) {
    return wanted == part || (is_place(wanted) && !part.empty());
  });
}

/// The parts of a path or a pattern between its slashes.
Parts split(std::string_view path) {
  Parts parts;
  parts.reserve(8);
  while (path.starts_with('/')) {
    path.remove_prefix(1);
    path.remove_prefix(parts.emplace_back(path.substr(0, path.find('/'))).size());
  }
  return parts;
}

}  // namespace

std::expected<std::vector<std::string>, HttpResponse> split_path(std::string_view path) {
  Parts parts = split(path);
  if (!path.contains('%')) return parts;
  for (std::string& part : parts) {
    std::optional<std::string> decoded = percent_decoded(part);
    if (!decoded) {
      return std::unexpected(problem(400, "The path contains an invalid percent-escape."));
    }
    part = std::move(*decoded);
  }
  return parts;
}

void RouteTable::add(std::string_view method, std::string_view pattern) {
  routes_.push_back({std::string(method), split(pattern)});
}

std::expected<RouteTable::Found, HttpResponse> RouteTable::find(const HttpRequest& request) const {
  auto path = split_path(request.path);
  if (!path) return std::unexpected(std::move(path).error());
  for (std::size_t i = 0; i < routes_.size(); ++i) {
    const Parts& pattern = routes_[i].parts;
    if (!matches(pattern, *path) || routes_[i].method != request.method) continue;
    request.route = i;
    Found found{i, {}};
    for (std::size_t k = 0; k < pattern.size(); ++k) {
      if (is_place(pattern[k])) found.parameters.push_back(std::move((*path)[k]));
    }
    return found;
  }
  std::string methods;
  for (const Route& route : routes_) {
    if (!matches(route.parts, *path)) continue;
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
