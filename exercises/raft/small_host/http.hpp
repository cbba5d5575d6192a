// HTTP requests and responses as plain values, so that the routes compile without Boost.
#pragma once

#include <map>
#include <string>

#include "wire/to_json.hpp"

namespace small_host {

using Headers = std::map<std::string, std::string>;

struct Request {
  std::string method;
  std::string path;   // still percent-encoded
  std::string query;  // what follows the "?"
  Headers headers;    // with names in lower case
  std::string body;
};

struct Response {
  unsigned status = 200;
  std::string body = {};
  Headers headers = {};
};

/// An error, with a `reason` for programs and a `detail` for people. Every status but 504 promises
/// that nothing was changed.
inline Response problem(unsigned status, const std::string& reason, const std::string& detail) {
  std::string json = "{\"status\":" + std::to_string(status);
  json += ",\"detail\":" + wire::json_quoted(detail);
  json += ",\"reason\":" + wire::json_quoted(reason);
  json += ",\"outcome\":" + wire::json_quoted(status == 504 ? "unknown" : "not_done");
  return {status, json + "}\n", {{"Content-Type", "application/problem+json"}}};
}

inline Response bad_request(const std::string& detail, unsigned status = 400) {
  return problem(status, status == 413 ? "too_large" : "bad_request",
                 detail + " Nothing was changed.");
}

}  // namespace small_host
