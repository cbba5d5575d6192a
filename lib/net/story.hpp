// What a core does, told to people line by line. A line waits until what it says is durable: a log
// never says what a crash could undo.
//
//   class ToldStore : public Store, net::Story {
//    public:
//     using net::Story::tell;
//     void step(const core::Now& now, const Input& input, Ready& ready) noexcept {
//       see(input);
//       const std::size_t first = ready.writes.size();
//       Store::step(now, input, ready);
//       for (std::size_t i = first; i < ready.writes.size(); ++i) see(ready.writes[i]);
//       if (leads()) add("leads the store");
//       turn_pages();
//     }
//   };
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <string>
#include <utility>
#include <variant>

#include "core/contract.hpp"

namespace net {

class Story {
 public:
  /// Takes one line.
  using Teller = std::function<void(const std::string&)>;

  /// Who is told from now on, in this process.
  static void tell(Teller teller) { teller_ = std::move(teller); }

  /// What the core is told of its disk. Call it before the core's step.
  template <class P>
  void see(const core::Input<P>& input) {
    if (const auto* start = std::get_if<core::Start<P>>(&input)) {
      log_.written = log_.persisted = start->recovered.last_control;
      snapshots_.written = snapshots_.persisted = start->recovered.last_bulk;
    }
    if (const auto* persisted = std::get_if<core::Persisted>(&input)) {
      core::WriteSeq& last = of(persisted->lane).persisted;
      last = std::max(last, persisted->seq);
    }
    // Lines that still wait at a retry describe a snapshot that was abandoned.
    if (const auto* room = std::get_if<core::Room>(&input); room != nullptr && room->retry) {
      std::erase_if(snapshots_.pages,
                    [&](const Page& page) { return page.after <= room->retry->last_write; });
    }
  }

  /// Lines that are added from now on wait for this write.
  template <class P>
  void see(const core::Write<P>& write) {
    of(write.lane).written = write.seq;
  }

  void add(std::string line, core::Lane lane = core::Lane::control) {
    of(lane).pages.push_back({of(lane).written, std::move(line)});
  }

  /// Tells what need not wait any longer. Call it at the end of a step.
  void turn_pages() {
    for (Book* book : {&log_, &snapshots_}) {
      while (!book->pages.empty() && book->pages.front().after <= book->persisted) {
        if (teller_) teller_(book->pages.front().line);
        book->pages.pop_front();
      }
    }
  }

 private:
  struct Page {
    core::WriteSeq after;
    std::string line;
  };

  /// A lane of the disk, and the lines that wait for it.
  struct Book {
    core::WriteSeq written;
    core::WriteSeq persisted;
    std::deque<Page> pages;
  };

  Book& of(core::Lane lane) { return lane == core::Lane::control ? log_ : snapshots_; }

  static inline Teller teller_;

  Book log_;
  Book snapshots_;
};

}  // namespace net
