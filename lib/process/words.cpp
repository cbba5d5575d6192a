#include "words.hpp"

namespace lab {

std::string pack(const std::vector<std::string>& texts) {
  std::string line;
  for (const std::string& text : texts) {
    if (&text != &texts.front()) line += '\t';
    for (const char c : text) {
      if (c == '\t') {
        line += "\\t";
      } else if (c == '\n') {
        line += "\\n";
      } else if (c == '\\') {
        line += "\\\\";
      } else {
        line += c;
      }
    }
  }
  return line;
}

std::vector<std::string> unpack(std::string_view line) {
  std::vector<std::string> texts(1);
  for (std::size_t at = 0; at < line.size(); ++at) {
    if (line[at] == '\t') {
      texts.emplace_back();
    } else if (line[at] == '\\' && at + 1 < line.size()) {
      ++at;
      texts.back() += line[at] == 't' ? '\t' : line[at] == 'n' ? '\n' : line[at];
    } else {
      texts.back() += line[at];
    }
  }
  return texts;
}

}  // namespace lab
