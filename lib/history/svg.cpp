#include "svg.hpp"

#include <span>

#include "text.hpp"

namespace linearize {

namespace {

constexpr int line_px = 18;
constexpr int most_lines = 12;

constexpr std::string_view svg_styles = R"(<style>
svg { --paper: #fff; --ink: #1b1f24; --quiet: #57606a;
  --box: #dfebfa; --edge: #0b57b0; --bad: #b3261e; --band: #fce3e1 }
@media (prefers-color-scheme: dark) { svg { --paper: #161b22; --ink: #e6e9ee; --quiet: #a3adba;
  --box: #1c3350; --edge: #79b8ff; --bad: #ff9d95; --band: #4b1e1b } }
text { font: 13px Menlo, Consolas, "DejaVu Sans Mono", monospace; fill: var(--ink, #000) }
.title { font-weight: bold } .quiet { fill: var(--quiet, #555) } .paper { fill: var(--paper, #fff) }
.box { fill: var(--box, #def) } .bad { fill: var(--bad, #b22) } .band { fill: var(--band, #fee) }
.box, .open, .line { stroke: var(--edge, #05b); stroke-width: 1.5 }
.open, .line { fill: none } .open { stroke-dasharray: 4 3 } .held { fill: var(--edge, #05b) }
</style>
)";

std::string escaped(std::span<const std::string_view> text) {
  std::string out;
  for (const std::string_view one : text) {
    const bool is_forbidden = one < " " || one == "\uFFFE" || one == "\uFFFF";  // by XML
    out += one == "<"     ? "&lt;"
           : one == ">"   ? "&gt;"
           : one == "&"   ? "&amp;"
           : is_forbidden ? "\uFFFD"
                          : one;
  }
  return out;
}

/// How many characters go on the next line: up to the last space, unless that wastes half of it.
std::size_t line_length(std::span<const std::string_view> text, int columns) {
  std::size_t after_space = 0;
  int used = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    used += text[at].size() > 2 ? 2 : 1;  // East Asian characters and emoji are wide
    if (text[at] == " " && 2 * used > columns) after_space = at + 1;
    if (used > columns) return after_space > 0 ? after_space : at;
  }
  return text.size();
}

}  // namespace

Svg::Svg(std::string_view title, std::string_view source) : title_(escaped(characters(title))) {
  paragraph(title, "title");
  paragraph(source, "quiet");
  y += 10;
}

void Svg::paragraph(std::string_view text, std::string_view style, int x) {
  const std::vector<std::string_view> all = characters(text);
  std::span rest(all);
  for (int line = 1; !rest.empty() && line <= most_lines; ++line, y += line_px) {
    const std::size_t length = line_length(rest, (right - x) / column_px);
    const bool is_cut = line == most_lines && length < rest.size();
    texts_ += concat(R"(<text x=")", x, R"(" y=")", y + 13, R"(" class=")", style, R"(">)",
                     is_cut ? "..." : escaped(rest.first(length)), "</text>\n");
    rest = rest.subspan(length);
  }
}

void Svg::rectangle(int x, int top, int width, int height, std::string_view style) {
  const std::string shape = concat(R"(<rect x=")", x, R"(" y=")", top, R"(" width=")", width,
                                   R"(" height=")", height, R"(" rx="3" class=")", style, "\"/>\n");
  shapes_.insert(style == "band" ? 0 : shapes_.size(), shape);
}

void Svg::path(std::string_view commands, std::string_view style) {
  shapes_ += concat(R"(<path d=")", commands, R"(" class=")", style, "\"/>\n");
}

std::string Svg::finish() const {
  return concat(
      R"(<svg xmlns="http://www.w3.org/2000/svg" role="img" xml:space="preserve" viewBox="0 0 )",
      left + right, " ", y + left, R"(" width=")", left + right, R"(" height=")", y + left,
      R"("><title>)", title_, "</title>\n", svg_styles,
      R"(<rect width="100%" height="100%" class="paper"/>)", "\n", shapes_, texts_, "</svg>\n");
}

}  // namespace linearize
