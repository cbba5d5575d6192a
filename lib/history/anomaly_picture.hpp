// An anomaly as SVG: a box for each transaction, and the arrows of its cycle if it has one.
#pragma once

#include <algorithm>
#include <utility>

#include "svg.hpp"
#include "text.hpp"
#include "transaction_file.hpp"

namespace isolation {

/// `source` names the file and the flags.
inline std::string picture_of(const check::Anomaly& anomaly, const TransactionFile& file,
                              std::string_view source) {
  using linearize::concat;
  using linearize::Svg;
  Svg svg(anomaly.name + ": " + anomaly.about, source);
  svg.paragraph(concat(
      "This violates ", check::isolation_names[static_cast<std::size_t>(anomaly.violates)],
      anomaly.violates == check::Isolation::strict_serializable ? "."
                                                                : " and every stronger level."));
  svg.y += 10;
  const auto box = [&](std::uint32_t transaction) {
    check::Anomaly alone;  // explain() lists its transaction after the heading, indented
    alone.transactions = {transaction};
    const int top = std::exchange(svg.y, svg.y + 6);
    svg.paragraph(check::explain(alone, file.transactions)[1].substr(2), "", 44);
    svg.paragraph(file.locations[transaction].text(), "quiet", 44);
    svg.y += 6;
    svg.rectangle(36, top, Svg::right + 4 - 36, svg.y - top, "box");
  };
  if (anomaly.cycle.empty()) {
    for (std::size_t at = 0; at < std::min(anomaly.transactions.size(), Svg::most_rows); ++at) {
      box(anomaly.transactions[at]);
      svg.y += 10;
    }
    svg.paragraph(anomaly.reason);
    return svg.finish();
  }
  const int first = svg.y + 15;
  const std::size_t count = std::min(anomaly.cycle.size(), Svg::most_rows);
  for (std::size_t at = 0; at < count; ++at) {
    box(anomaly.cycle[at].transaction);
    const int top = std::exchange(svg.y, svg.y + 10);
    svg.paragraph(anomaly.cycle[at].reason, "", 68);
    const bool is_last = at + 1 == count;
    if (is_last && count < anomaly.cycle.size())
      svg.paragraph(concat("Further steps left out: ", anomaly.cycle.size() - count), "quiet", 68);
    svg.y += 10;
    svg.path(concat("M54 ", top, "V", svg.y,
                    is_last ? concat("H", Svg::left, "V", first, "H36m-7 -4l7 4l-7 4")
                            : "m-4 -7l4 7l4 -7"),
             "line");
  }
  svg.y += 12;
  svg.paragraph("Each arrow means \"must come before\", so no order of these transactions fits.",
                "quiet");
  return svg.finish();
}

}  // namespace isolation
