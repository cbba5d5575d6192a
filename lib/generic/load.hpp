// An open-loop load in one line of a plan. This sends photos 1 to 300, six a second:
//
//   {"type":"thumbnail","photo":1,"repeat":{"per_second":6,"times":300,"field":"photo"}}
//
// Without "field", all the requests are equal.
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "core/prng.hpp"
#include "core/time.hpp"
#include "node/json.hpp"

namespace generic {

class Load {
 public:
  static constexpr const char* usage =
      R"(repeat needs "per_second" from 1 to 1000 and "times" from 1 to 50000, )"
      R"(and its "field", if it has one, must name a number in the request)";

  static bool is_valid(const lab::Json& request) {
    const lab::Json& repeat = request["repeat"];
    const auto is_within = [&](const char* name, std::int64_t most) {
      return repeat[name].integer() >= 1 && repeat[name].integer() <= most;
    };
    return is_within("per_second", 1'000) && is_within("times", 50'000) &&
           (repeat["field"].is_null() || request[repeat["field"].text()].is_integer());
  }

  /// `request` must be valid.
  Load(lab::Json request, core::Instant start, core::Prng prng)
      : request_(std::move(request)), start_(start), due_(start), prng_(prng) {}

  bool is_over() const { return sent_ == request_["repeat"]["times"].integer(); }
  core::Instant due() const { return due_; }

  /// The request that is due. The next one comes at a random moment of its share of a second.
  lab::Json take() {
    const lab::Json& repeat = request_["repeat"];
    lab::Json next = lab::Json::object();
    for (const std::string& key : request_.keys()) {
      const lab::Json& value = request_[key];
      if (key == "repeat") continue;
      const auto counted = static_cast<std::uint64_t>(value.integer()) + sent_;
      next.add(key, key == repeat["field"].text() ? lab::Json(counted) : value);
    }
    const std::int64_t share_us = 1'000'000 / repeat["per_second"].integer();
    ++sent_;
    due_ = start_ + core::Duration(sent_ * share_us + prng_.between(0, share_us - 1));
    return next;
  }

 private:
  lab::Json request_;
  core::Instant start_;
  core::Instant due_;
  core::Prng prng_;
  std::uint32_t sent_ = 0;
};

}  // namespace generic
