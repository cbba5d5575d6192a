lab_library(page SOURCES files.cpp ports.cpp recent_events.cpp USES core net)
lab_embed(page cluster.css parts.hpp page::cluster_css)
lab_embed(page frame.css parts.hpp page::frame_css)
lab_embed(page parts.css parts.hpp page::parts_css)
foreach(part IN ITEMS bar chart cluster dashboard events frame headline layout links node part photo picture plot
                      replicas table timeline)
  lab_embed(page ${part}.js parts.hpp page::${part}_js)
endforeach()

# lab_embed takes only text.
file(READ inter.woff2 font HEX)
string(REGEX REPLACE "(..)" "\\\\x\\1" font "${font}")
file(SIZE ${CMAKE_CURRENT_SOURCE_DIR}/inter.woff2 font_bytes)
file(CONFIGURE OUTPUT inter.cpp @ONLY CONTENT [[
#include "parts.hpp"

std::string_view page::inter_woff2() { return {"@font@", @font_bytes@}; }
]])
target_sources(page PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/inter.cpp)

lab_test(page_test SOURCES files_test.cpp LINKS page)
