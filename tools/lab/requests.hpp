#pragma once

// What the book's pages are waiting for. The book's server (tools/book/book_server) keeps the names
// in a file, one on each line, with the most urgent first.

#include <chrono>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace lab {

// `web:PART` is a part of web/build, and `web:` alone is all of them.
constexpr std::string_view site_prefix = "web:";

class BuildRequests {
 public:
  explicit BuildRequests(const std::filesystem::path& run) : file_(run / "requested") {}

  // Reads the file again. A missing file has no requests.
  void refresh();

  // Deletes the file, so that the pages of this run do not decide the order of the next run.
  void discard() const;

  // Systems, targets of their `build_ahead`, and parts of the site.
  const std::vector<std::string>& names() const { return names_; }
  // When refresh() last found a difference.
  std::chrono::steady_clock::time_point changed() const { return changed_; }

 private:
  std::filesystem::path file_;
  std::vector<std::string> names_;
  std::chrono::steady_clock::time_point changed_;
};

}  // namespace lab
