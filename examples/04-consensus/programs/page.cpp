#include "page.hpp"

#include <algorithm>
#include <variant>
#include <vector>

#include "core/overloaded.hpp"
#include "net/json_object.hpp"
#include "page/files.hpp"
#include "page_files.hpp"
#include "wire/utf8.hpp"

namespace raft {

namespace {

/// A value is bytes. A short text is shown, of anything else its size.
std::string words_of(const core::Bytes& value) {
  constexpr std::size_t most = 60;
  const std::string_view text = value.view();
  if (text.size() <= most && wire::is_utf8(text)) return std::string(text);
  return "<" + std::to_string(text.size()) + " B>";
}

std::string words_of(const Operation& operation) {
  return std::visit(
      core::Overloaded{
          [](const kv::Put& put) { return put.key + " = " + words_of(put.value); },
          [](const kv::Delete& gone) { return gone.key + " is deleted"; },
          [](const kv::Append& more) { return more.key + " gets " + words_of(more.value); },
      },
      operation);
}

std::string entries_json(const Log& log) {
  constexpr Index most = 8;
  const Index shown = std::min(most, log.last_index() - log.base_index());
  std::vector<std::string> entries;
  for (Index index = log.last_index() - shown + 1; index <= log.last_index(); ++index) {
    const Entry& entry = log.at(index);
    entries.push_back(net::ObjectText()
                          .number("index", index)
                          .number("term", entry.term.value)
                          .text("change", words_of(entry.payload))
                          .take());
  }
  return net::array_text(entries, [](const std::string& one) { return one; });
}

std::string nodes_json(const ToldRaft& core) {
  std::vector<std::string> nodes;
  for (const auto* peers : {&core.members().voters, &core.members().learners}) {
    for (const core::Peer& peer : *peers) {
      if (peer.id == core.self()) continue;
      net::ObjectText node;
      node.number("id", peer.id.value).json("heard", core.hears(peer.id) ? "true" : "false");
      if (core.role() == Role::leader) node.number("match_index", core.match_index(peer.id));
      nodes.push_back(node.take());
    }
  }
  return net::array_text(nodes, [](const std::string& one) { return one; });
}

}  // namespace

std::string words_of(const Payload& payload) {
  return std::visit(core::Overloaded{
                        [](const Nothing&) { return std::string("no-op"); },
                        [](const Change& change) { return words_of(change.operation); },
                        [](const OpenSession&) { return std::string("new session"); },
                        [](const Members&) { return std::string("membership"); },
                    },
                    payload);
}

net::HttpResponse page_file(std::string_view path) {
  if (path == "/page.css") return page::file(path, page_css());
  if (path == "/page.js") return page::file(path, page_js());
  if (path == "/view.js") return page::file(path, view_js());
  return page::file("page.html", page_html());
}

std::string log_json(const ToldRaft& core) {
  return net::ObjectText()
      .json("entries", entries_json(core.log()))
      .json("nodes", nodes_json(core))
      .json("told", core.events().json())
      .take();
}

}  // namespace raft
