# SYSTEM_stages: one simulator with every stage of a system, built on demand. See ../README.md.

# Adds one core to the module. Every stage has a class of the same name, so each gets its own.
function(lab_module_stage module namespace stage source class)
  string(MAKE_C_IDENTIFIER ${class}_${stage} renamed)
  cmake_path(GET source PARENT_PATH folder)
  cmake_path(GET source STEM file)
  set(target ${module}_${stage})
  set(diff ${ARGN})
  if(diff)
    set(patched ${CMAKE_CURRENT_BINARY_DIR}/${target}.cpp)
    add_custom_command(OUTPUT ${patched} COMMAND patch -s -o ${patched} ${source} ${diff} DEPENDS ${source} ${diff}
      VERBATIM)
    set(source ${patched})
  endif()
  add_library(${target} OBJECT EXCLUDE_FROM_ALL ${source} stage.cpp)
  set_target_properties(${target} PROPERTIES EXPORT_COMPILE_COMMANDS OFF)  # linters see the original class
  target_include_directories(${target} BEFORE PRIVATE ${folder})
  target_compile_definitions(${target} PRIVATE ${class}=${renamed}
    LAB_SYSTEM=${namespace} LAB_STAGE="${stage}" LAB_CORE_HEADER="${file}.hpp" LAB_CORE=${renamed})
  target_link_libraries(${target} PRIVATE ${namespace}_any)
  target_link_libraries(${module} PRIVATE ${target})
endfunction()

# The stages are `full` (the class SHIPPED), CLASS in each stages/*/FILE.cpp, and each variants/SYSTEM/*.diff.
function(lab_module system namespace shipped file class)
  set(module ${system}_stages)
  lab_program(${module} SOURCES main.cpp stage.cpp LINKS ${namespace}_core ${namespace}_any_sim)
  set_target_properties(${module} PROPERTIES EXCLUDE_FROM_ALL ON)
  target_compile_definitions(${module} PRIVATE
    LAB_SYSTEM=${namespace} LAB_STAGE="full" LAB_CORE_HEADER="${namespace}.hpp" LAB_CORE=${shipped})
  file(GLOB stages ${PROJECT_SOURCE_DIR}/examples/*-${system}/stages)
  file(GLOB variants variants/${system})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${stages} variants ${variants})
  file(GLOB sources ${stages}/*/${file}.cpp)
  list(FILTER sources EXCLUDE REGEX "/stages/4-quorum/")  # the playgrounds show quorums with `full`
  foreach(source IN LISTS sources)
    cmake_path(GET source PARENT_PATH folder)
    cmake_path(GET folder FILENAME stage)
    lab_module_stage(${module} ${namespace} ${stage} ${source} ${class})
  endforeach()
  file(GLOB diffs variants/${system}/*.diff)
  foreach(diff IN LISTS diffs)
    cmake_path(GET diff STEM stage)
    file(STRINGS ${diff} header REGEX "^--- a/")
    string(REPLACE "--- a" ${PROJECT_SOURCE_DIR} source ${header})
    lab_module_stage(${module} ${namespace} ${stage} ${source} ${class} ${diff})
  endforeach()
endfunction()

file(GLOB declarations ${PROJECT_SOURCE_DIR}/examples/*/system.toml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${declarations})
foreach(declaration IN LISTS declarations)
  file(STRINGS ${declaration} name REGEX "^name = " LIMIT_COUNT 1)
  file(STRINGS ${declaration} module REGEX "^module = ")
  if("${name} ${module}" MATCHES "\"(.+)\" module = \"(.+) (.+) (.+) (.+)\"")
    lab_module(${CMAKE_MATCH_1} ${CMAKE_MATCH_2} ${CMAKE_MATCH_3} ${CMAKE_MATCH_4} ${CMAKE_MATCH_5})
  endif()
endforeach()

lab_program(register_checker SOURCES register_checker.cpp LINKS check)
lab_program(isolation_checker SOURCES isolation_checker.cpp LINKS history)
lab_program(history_checker SOURCES history_checker.cpp LINKS history)
set_target_properties(register_checker isolation_checker history_checker PROPERTIES EXCLUDE_FROM_ALL ON)
