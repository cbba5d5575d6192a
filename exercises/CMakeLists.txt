# The programs that check exercises, all built on demand. tools/exercise/README.md describes the layout.
if(NOT GTest_FOUND)
  return()
endif()

set(exercises ${CMAKE_CURRENT_SOURCE_DIR})
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${exercises})  # to notice a new exercise
add_custom_target(exercise_programs)  # everything that checks answers in Python and TypeScript

# lab_exercise_objects(TARGET SOURCES ... LINKS ...)
function(lab_exercise_objects target)
  cmake_parse_arguments(arg "" "" "SOURCES;LINKS" ${ARGN})
  add_library(${target} OBJECT EXCLUDE_FROM_ALL ${arg_SOURCES})
  target_compile_options(${target} PRIVATE ${LAB_WARNINGS})
  target_include_directories(${target} PUBLIC ${CMAKE_CURRENT_SOURCE_DIR} ${exercises}/harness)
  target_link_libraries(${target} PUBLIC ${arg_LINKS})
endfunction()

lab_exercise_objects(harness_main SOURCES harness/main.cpp harness/calls.cpp harness/story.cpp
  LINKS sim child GTest::gtest)
lab_exercise_objects(harness_no_answer SOURCES harness/no_answer.cpp LINKS core)
lab_exercise_objects(crash_trace SOURCES harness/crash_trace.cpp harness/sleeps.cpp harness/undefined_behavior.cpp
  LINKS ${CMAKE_DL_LIBS})

# Readers build without our warnings. This target has them, for the linters and for editors.
function(lab_reference_answer name solution)
  file(GLOB sources solution/*.cpp)
  lab_exercise_objects(reference_${name} SOURCES answer.cpp ${sources} LINKS ${ARGN})
  set_target_properties(reference_${name} PROPERTIES UNITY_BUILD OFF)
  target_include_directories(reference_${name} BEFORE PRIVATE ${PROJECT_SOURCE_DIR}/${solution})
endfunction()

# Of a template's copies, the linker keeps the first. The tests' are unoptimized, and slow a simulation down by half.
# wasm-ld takes from a library as soon as it needs to, so naming the libraries first makes their copies win.
function(lab_link_first program)
  foreach(library IN LISTS ARGN)
    if(TARGET ${library})
      get_target_property(type ${library} TYPE)
      get_target_property(uses ${library} INTERFACE_LINK_LIBRARIES)
      if(type STREQUAL STATIC_LIBRARY)
        target_link_options(${program} PRIVATE $<TARGET_FILE:${library}>)
      endif()
      lab_link_first(${program} ${uses})
    endif()
  endforeach()
endfunction()

# lab_harness(NAME SOLUTION FOLDER [SOURCES ...] [LINKS ...]): this directory's harness.cpp, the tests of its
# exercises, and the program exercise_NAME, which checks a process. FOLDER has a C++ answer that fits answer.cpp.
function(lab_harness name)
  cmake_parse_arguments(arg "" "SOLUTION" "SOURCES;LINKS" ${ARGN})
  lab_exercise_objects(harness_${name} SOURCES harness.cpp ${arg_SOURCES} LINKS ${arg_LINKS} sim child)
  lab_exercise_objects(harness_${name}_tests SOURCES ${tests_of_${name}} LINKS harness_${name} GTest::gtest)
  lab_leave_unoptimized(harness_${name}_tests)
  lab_reference_answer(${name} ${arg_SOLUTION} harness_${name})
  add_executable(exercise_${name} EXCLUDE_FROM_ALL $<TARGET_OBJECTS:harness_no_answer>)
  target_link_libraries(exercise_${name} PRIVATE harness_${name} harness_main harness_${name}_tests)
  if(LAB_WASM)
    lab_link_first(exercise_${name} harness_${name})
  endif()
  add_dependencies(exercise_programs exercise_${name})
  set_property(GLOBAL APPEND PROPERTY LAB_HARNESSES ${name})
endfunction()

include(answer.cmake)

# An exercise uses its own harness if it has one, and otherwise its system's.
file(GLOB descriptions */exercise.toml)
foreach(description IN LISTS descriptions)
  cmake_path(GET description PARENT_PATH folder)
  cmake_path(GET folder FILENAME harness)
  file(READ ${description} text)
  if(NOT EXISTS ${folder}/harness.cpp AND "\n${text}" MATCHES "\nsystem = \"([^\"]+)\"")
    set(harness ${CMAKE_MATCH_1})
  endif()
  if("\n${text}" MATCHES "\ntests = \"([^\"]+)\"")
    list(APPEND tests_of_${harness} ${folder}/${CMAKE_MATCH_1})
  endif()
endforeach()

file(GLOB lists harness/*/CMakeLists.txt */CMakeLists.txt)
foreach(list IN LISTS lists)
  cmake_path(GET list PARENT_PATH folder)
  add_subdirectory(${folder})
endforeach()

file(GLOB answers ${CMAKE_CURRENT_BINARY_DIR}/answers/*.cmake)
foreach(answer IN LISTS answers)
  include(${answer})
endforeach()
