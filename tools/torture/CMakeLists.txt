target_compile_definitions(torture_parts PRIVATE
  TORTURE_LINEARIZE="$<TARGET_FILE:linearize>" TORTURE_DIRECTORY="${CMAKE_CURRENT_BINARY_DIR}")

get_property(systems GLOBAL PROPERTY LAB_TORTURE_SYSTEMS)
foreach(system IN LISTS systems)
  string(APPEND prototypes "namespace ${system} { torture::System torture_system(const torture::Variant&); }\n")
  string(APPEND functions "${system}::torture_system, ")
endforeach()
file(CONFIGURE OUTPUT declarations.cpp @ONLY CONTENT [[
#include "torture/system.hpp"

@prototypes@
std::vector<torture::Declaration> torture::declarations() { return {@functions@}; }
]])
lab_library(torture_declarations SOURCES ${CMAKE_CURRENT_BINARY_DIR}/declarations.cpp)
set_target_properties(torture_declarations PROPERTIES EXPORT_COMPILE_COMMANDS OFF)  # generated, so not linted
list(TRANSFORM systems APPEND _torture)
target_link_libraries(torture_declarations PUBLIC ${systems})

lab_program(torture
  SOURCES main.cpp agreement.cpp nemesis.cpp nodes.cpp round.cpp signals.cpp
  LINKS torture_declarations child CLI11::CLI11 Threads::Threads)
add_dependencies(torture linearize)
lab_leave_unoptimized(torture torture_parts torture_declarations)
