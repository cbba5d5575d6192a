// "settings.hpp" is the reader's.
#include "answer.hpp"

#include "interface.hpp"
#include "settings.hpp"

void exercise::use_answer() {
  linked<Replay>() = [](const Replay& replay) {
    std::vector<club::Entry> entries;
    entries.reserve(replay.log.size());
    for (const Request& request : replay.log) {
      const auto wish = static_cast<club::Wish>(request.kind);
      entries.push_back(club::to_entry({wish, request.number}, request.logged_at));
    }
    club::Settings settings;
    for (std::uint32_t i = 0; i < replay.count; ++i) {
      club::apply(entries[i], replay.log[i].applied_at, settings);
    }
    return Settings{settings.photo_mb, settings.closed_until};
  };
}
