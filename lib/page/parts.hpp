// The parts of live pages as texts in the program.
#pragma once

#include <string_view>

namespace page {

std::string_view bar_js();
std::string_view cluster_css();
std::string_view cluster_js();
std::string_view dashboard_js();
std::string_view events_js();
std::string_view layout_js();
std::string_view links_js();
std::string_view node_js();
std::string_view part_js();
std::string_view frame_css();
std::string_view parts_css();
std::string_view photo_js();
std::string_view picture_js();
std::string_view replicas_js();
std::string_view table_js();
std::string_view chart_js();
std::string_view frame_js();
std::string_view headline_js();
std::string_view plot_js();
std::string_view timeline_js();
std::string_view inter_woff2();

}  // namespace page
