// What an Api answers, where it is the same in every system. A problem tells programs its `reason`
// in one word, and in its `outcome` whether anything was done.
#pragma once

#include <string_view>

#include "net/http.hpp"

namespace api {

/// The reasons that every system has.
namespace reason {
inline constexpr std::string_view bad_request = "bad_request";
inline constexpr std::string_view unknown = "unknown";
}  // namespace reason

/// Nothing was done, nor will be. When the same request may pass a little later (429 and 503), the
/// answer says when to come again. A limit (413 and 429) is also logged.
net::HttpResponse not_done(unsigned status, std::string_view reason, std::string_view detail);

/// The change may have been made, may still be made, or not.
net::HttpResponse unknown();

/// It is done, and there is nothing to say about it.
net::HttpResponse no_content();

/// The description of the system's HTTP.
net::HttpResponse openapi(std::string_view yaml);

}  // namespace api
