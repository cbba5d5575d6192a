// What passes between a host and a core in another process: one line of JSON for each input, one
// line for what the core wants done. src/reference/any-language.md tells how it is used.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/contract.hpp"
#include "wire/contract.hpp"
#include "wire/type.hpp"

namespace child {

/// To the core. The line with `start` begins a new life: it alone has `config` and `seed`, and
/// whatever the core knew before is forgotten.
template <class P>
struct CoreInput {
  core::Now now;
  std::optional<typename P::Config> config;
  std::optional<std::uint64_t> seed;
  std::optional<bool> show;  // somebody looks: the answer is to have what a page shows
  core::Input<P> input;
  std::optional<bool> locate = {};  // this run is being explained: the answer may have `places`
};

/// For each item in that list of `ready`, the line that made it ("node.py:12"), or "".
struct OutputPlaces {
  std::optional<std::vector<std::string>> writes;
  std::optional<std::vector<std::string>> messages;
  std::optional<std::vector<std::string>> replies;
  std::optional<std::vector<std::string>> pushes;
};

constexpr auto describe(wire::Type<OutputPlaces>) {
  return wire::record<123>("places", wire::field<1>("writes", &OutputPlaces::writes),
                           wire::field<2>("messages", &OutputPlaces::messages),
                           wire::field<3>("replies", &OutputPlaces::replies),
                           wire::field<4>("pushes", &OutputPlaces::pushes));
}

/// From the core.
template <class P>
struct CoreAnswer {
  core::Ready<P> ready;
  std::optional<core::Instant> next_timeout;  // none: it needs no waking
  std::optional<std::uint64_t> digest;        // allowed by the protocol, and ignored
  std::optional<OutputPlaces> places = {};
};

template <class P>
constexpr auto describe(wire::Type<CoreInput<P>>) {
  using Told = CoreInput<P>;
  return wire::record<120>(
      "core_input", wire::field<1>("now", &Told::now), wire::field<2>("config", &Told::config),
      wire::field<3>("seed", &Told::seed), wire::field<4>("show", &Told::show),
      wire::field<5>("input", &Told::input), wire::field<6>("locate", &Told::locate));
}

template <class P>
constexpr auto describe(wire::Type<CoreAnswer<P>>) {
  using Answer = CoreAnswer<P>;
  return wire::record<121>("core_answer", wire::field<1>("ready", &Answer::ready),
                           wire::field<2>("next_timeout", &Answer::next_timeout),
                           wire::field<3>("digest", &Answer::digest),
                           wire::field<5>("places", &Answer::places));
}

}  // namespace child
