// A part of a checker that judges by laws of its own: it keeps the first one that was broken, for
// what comes after that may only follow from it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "sim/system.hpp"

namespace sim {

class Judge {
 public:
  const std::optional<Finding>& found() const { return found_; }

 protected:
  /// `what` is one sentence for a person; `about` as in Finding.
  void broken(std::string law, std::string what, std::optional<std::uint64_t> about = {}) {
    broken({std::move(law), std::move(what), about});
  }
  void broken(Finding finding) {
    if (!found_) found_ = std::move(finding);
  }

  /// What another part has found.
  void take(const Judge& part) {
    if (!found_) found_ = part.found_;
  }

 private:
  std::optional<Finding> found_;
};

}  // namespace sim
