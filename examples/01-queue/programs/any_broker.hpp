// The broker when its core may be any: AnyQueue::use() has said which.
#pragma once

#include <cstdint>

#include "flags/flags.hpp"
#include "messages.hpp"
#include "net/options.hpp"

namespace queue {

/// A waiting worker may keep a second connection for its acks. The third is left for producers.
inline constexpr std::uint32_t connections_per_long_poll = 3;

/// The flags of a broker, whichever its core is. What `config` holds is the default.
void add_broker_flags(flags::Flags& flags, net::NodeOptions& options, Config& config);

/// Serves until it is stopped. Gives the program's exit code.
int run_any_broker(const Config& config, const net::NodeOptions& options);

}  // namespace queue
