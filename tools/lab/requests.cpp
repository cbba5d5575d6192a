#include "requests.hpp"

#include <fstream>
#include <utility>

namespace lab {

void BuildRequests::refresh() {
  std::ifstream in(file_);
  std::vector<std::string> names;
  for (std::string name; in >> name;) names.push_back(name);
  if (names == names_) return;
  names_ = std::move(names);
  changed_ = std::chrono::steady_clock::now();
}

void BuildRequests::discard() const {
  std::error_code error;
  std::filesystem::remove(file_, error);
}

}  // namespace lab
