# The targets that every system has. NAME is the system's C++ namespace. See README.md.

# lab_definition(NAME LIBRARY), in core/: NAME_any provides ../system.hpp, on top of the LIBRARY that has the messages.
# NAME_child and NAME_lines are the two ends of the line protocol.
function(lab_definition name library)
  cmake_path(GET CMAKE_CURRENT_SOURCE_DIR PARENT_PATH folder)
  add_library(${name}_any INTERFACE)
  # lib comes first, so that "core/client.hpp" means lib/core and not the system's core/.
  target_include_directories(${name}_any INTERFACE ${PROJECT_SOURCE_DIR}/lib ${folder})
  target_link_libraries(${name}_any INTERFACE ${library})
  if(NOT TARGET child)
    return()
  endif()
  lab_library(${name}_child SOURCES ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/use_process.cpp LINKS ${name}_any child)
  lab_library(${name}_lines SOURCES ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/answer_lines.cpp LINKS ${name}_any child)
  set_target_properties(${name}_lines PROPERTIES EXCLUDE_FROM_ALL ON)
  set_property(TARGET ${name}_child ${name}_lines APPEND PROPERTY COMPILE_DEFINITIONS LAB_SYSTEM=${name})
endfunction()

# lab_any_core_simulator(NAME [HEADER CLASS]), in proof/: NAME_promises, which checks the core given with --core.
# Without that flag it checks CLASS of NAME_core.
function(lab_any_core_simulator name)
  lab_program(${name}_promises SOURCES ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/sim_main.cpp
    LINKS ${name}_core ${name}_any_sim ${name}_child)
  target_compile_definitions(${name}_promises PRIVATE LAB_SYSTEM=${name})
  if(ARGC EQUAL 3)
    target_compile_definitions(${name}_promises PRIVATE LAB_CORE_HEADER="${ARGV1}" LAB_CORE=${ARGV2})
  endif()
endfunction()

# lab_stage_simulators(NAME FILE CLASS), in proof/: NAME_STAGE_sim for each ../stages/STAGE/FILE.cpp, built on demand.
function(lab_stage_simulators name file class)
  file(GLOB sources ../stages/*/${file}.cpp)
  foreach(source IN LISTS sources)
    cmake_path(GET source PARENT_PATH folder)
    cmake_path(GET folder FILENAME stage)
    set(target ${name}_${stage}_sim)
    lab_program(${target} SOURCES ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/stage_main.cpp ${source}
      LINKS ${name}_any_sim child)
    set_target_properties(${target} PROPERTIES EXCLUDE_FROM_ALL ON)
    target_include_directories(${target} BEFORE PRIVATE ${folder})
    target_compile_definitions(${target} PRIVATE LAB_SYSTEM=${name} LAB_CORE_HEADER="${file}.hpp" LAB_CORE=${class})
  endforeach()
endfunction()

# lab_torture(NAME NODE target SOURCES ... LINKS ...), in proof/: adds the system to ./lab torture. The sources define
# NAME::torture_system(), and TORTURE_NODE is the path of the node's program. See tools/torture/README.md.
function(lab_torture name)
  if(LAB_PROGRAMS_ONLY)
    return()
  endif()
  cmake_parse_arguments(arg "" NODE "SOURCES;LINKS" ${ARGN})
  lab_library(${name}_torture SOURCES ${arg_SOURCES} LINKS torture_parts)
  # Private, because every system has headers of the same names.
  target_link_libraries(${name}_torture PRIVATE ${arg_LINKS})
  target_compile_definitions(${name}_torture PRIVATE TORTURE_NODE="$<TARGET_FILE:${arg_NODE}>")
  add_dependencies(${name}_torture ${arg_NODE})
  lab_leave_unoptimized(${name}_torture)
  set_property(GLOBAL APPEND PROPERTY LAB_TORTURE_SYSTEMS ${name})
endfunction()
