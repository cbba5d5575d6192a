#include "page/files.hpp"

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <string>

#include "page/parts.hpp"
#include "page/ports.hpp"

namespace page {

namespace {

constexpr std::string_view policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; base-uri 'none'; "
    "font-src 'self'; form-action 'none'; frame-ancestors 'none'; connect-src 'self'";

std::string_view type_of(std::string_view name) {
  if (name.ends_with(".css")) return "text/css";
  if (name.ends_with(".js")) return "text/javascript";
  if (name.ends_with(".json")) return "application/json";
  return "text/html";
}

struct Part {
  std::string_view name;
  std::string_view (*text)();
};

constexpr Part parts[] = {
    {"bar.js", bar_js},           {"cluster.css", cluster_css},
    {"cluster.js", cluster_js},   {"dashboard.js", dashboard_js},
    {"layout.js", layout_js},     {"replicas.js", replicas_js},
    {"events.js", events_js},     {"frame.css", frame_css},
    {"links.js", links_js},       {"node.js", node_js},
    {"part.js", part_js},         {"parts.css", parts_css},
    {"picture.js", picture_js},   {"table.js", table_js},
    {"photo.js", photo_js},       {"chart.js", chart_js},
    {"frame.js", frame_js},       {"headline.js", headline_js},
    {"plot.js", plot_js},         {"timeline.js", timeline_js},
    {"inter.woff2", inter_woff2},
};

/// The servers that ./lab up is running now, or an empty list if it did not start this server.
std::string links_json() {
  const char* path = std::getenv("LAB_LINKS");
  std::string line;
  if (path != nullptr) std::getline(std::ifstream(path), line);
  return line.empty() ? "[]" : line;
}

}  // namespace

net::HttpResponse file(std::string_view name, std::string_view text) {
  net::HttpResponse response;
  response.content_type =
      name.ends_with(".woff2") ? "font/woff2" : std::string(type_of(name)) + "; charset=utf-8";
  response.body = core::Bytes(std::string(text));
  response.headers = {{"Content-Security-Policy", std::string(policy) + shared_origins()},
                      {"X-Content-Type-Options", "nosniff"},
                      {"Cache-Control", "no-cache"}};
  return response;
}

net::HttpResponse part(std::string_view name) {
  if (name == "ports.json") return file(name, ports_json());
  if (name == "links.json") return file(name, links_json());
  const auto found = std::ranges::find(parts, name, &Part::name);
  if (found == std::end(parts)) return net::problem(404, "There is no such dashboard file.");
  return file(name, found->text());
}

}  // namespace page
