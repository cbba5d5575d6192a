// Reads EDN, the notation of Clojure and of Jepsen's history.edn, into JSON trees. It knows nothing
// about what a history's operations mean.
//
//   :ok, a-symbol, \c    strings, without the colon      (1 2), [1 2]    arrays
//   {:a 1, 2 3}          objects; a key becomes text     #{2 1}          arrays, in a fixed order
//   #tag VALUE           the value alone                 nil             null
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <string_view>

#include "location.hpp"
#include "wire/json_value.hpp"

namespace linearize {

/// Whether `text` begins like a history in EDN, and unlike one in JSON.
bool is_edn(std::string_view text);

using TakeValue = std::function<std::expected<void, std::string>(wire::JsonValue, Place)>;

/// Passes each top-level value to `take`, or each element if they are wrapped in a vector or list.
/// Stops at the first error, its own or that of `take`, and puts "line N: " before it.
std::expected<void, std::string> read_edn(std::string_view text, const TakeValue& take);

}  // namespace linearize
