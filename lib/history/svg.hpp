// A picture that grows downward, narrow enough for a phone, in the viewer's light or dark colors.
#pragma once

#include <string>
#include <string_view>

namespace linearize {

class Svg {
 public:
  static constexpr int left = 12;
  static constexpr int right = 388;
  static constexpr int column_px = 8;  // of a monospace font of 13 px, rounded up
  static constexpr std::size_t most_rows = 20;

  /// `title` is the first paragraph, and the picture's accessible name. `source` follows it.
  Svg(std::string_view title, std::string_view source);

  /// Wraps `text` between x and the right edge, and moves y below it. Any bytes stay text, and
  /// those beyond twelve lines are left out. `style` is "", "quiet" or "title".
  void paragraph(std::string_view text, std::string_view style = "", int x = left);

  /// Shapes are drawn behind the text. `style` is "box", "bad", "open", "held", "band" or "line".
  void rectangle(int x, int top, int width, int height, std::string_view style);
  void path(std::string_view commands, std::string_view style);

  std::string finish() const;

  int y = left;  // the top of the free space

 private:
  std::string title_;
  std::string shapes_;
  std::string texts_;
};

}  // namespace linearize
