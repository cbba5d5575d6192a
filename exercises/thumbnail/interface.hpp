// How the tests and the checker call an answer, in any language.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "calls.hpp"

namespace exercise {

/// What a producer requests.
struct Job {
  std::string photo;
  std::uint32_t width = 0;
  std::optional<std::uint32_t> height;

  friend bool operator==(const Job&, const Job&) = default;
};

struct Decoded {
  std::optional<Job> job;  // none: the payload was rejected
};

struct Encode {
  static constexpr std::string_view name = "encode";
  using Result = core::Bytes;

  Job job;
};

struct Decode {
  static constexpr std::string_view name = "decode";
  using Result = Decoded;

  core::Bytes payload;
};

constexpr auto describe(wire::Type<Job>) {
  return wire::record<1>("job", wire::field<1>("photo", &Job::photo),
                         wire::field<2>("width", &Job::width),
                         wire::field<3>("height", &Job::height));
}

constexpr auto describe(wire::Type<Decoded>) {
  return wire::record<1>("decoded", wire::field<1>("job", &Decoded::job));
}

constexpr auto describe(wire::Type<Encode>) {
  return wire::record<1>("encode", wire::field<1>("job", &Encode::job));
}

constexpr auto describe(wire::Type<Decode>) {
  return wire::record<1>("decode", wire::field<1>("payload", &Decode::payload));
}

}  // namespace exercise
