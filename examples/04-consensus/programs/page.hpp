// The node's live page: its files, and what it shows beside GET /cluster.
#pragma once

#include <string>
#include <string_view>

#include "net/http.hpp"
#include "story.hpp"

namespace raft {

/// "/page.css" and so on; any other path gives the page itself.
net::HttpResponse page_file(std::string_view path);

/// The end of this node's log, what it knows of the others, and what it has told last.
std::string log_json(const ToldRaft& core);

/// The description of a log entry.
std::string words_of(const Payload& payload);

}  // namespace raft
