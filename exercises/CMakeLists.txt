# What a reader wrote: my/NAME/ with queue.hpp and queue.cpp, a core, or with thumbnail.hpp and thumbnail.cpp, a
# payload's codec, and so on: see the end. Beside it are its unit tests, such as queue_test. All come from
# `./lab exercise start NAME`, and are built on demand, each in some seconds: what surrounds them is built once. Stages
# and answers are unpacked beside them to be proven (tools/exercise).

# The tools of the queue's tests, queue_test.hpp, include "queue.hpp": what comes first in the list of folders.
set(tools ${PROJECT_SOURCE_DIR}/examples/01-queue/proof)

# What judges a codec: built once for all of them. The shipped one passes the exercise's tests.
add_library(payload_judge STATIC EXCLUDE_FROM_ALL payload/judge.cpp)
target_compile_options(payload_judge PRIVATE ${LAB_WARNINGS})
target_link_libraries(payload_judge PUBLIC queue_core queue_work_sim)
lab_test(payload_thumbnail_test SOURCES payload/thumbnail/thumbnail_test.cpp LINKS queue_thumbnail)
if(TARGET payload_thumbnail_test)
  target_include_directories(payload_thumbnail_test PRIVATE payload)
endif()

# What judges a store: built once for all of them.
add_library(store_judge STATIC EXCLUDE_FROM_ALL store/judge.cpp)
target_compile_options(store_judge PRIVATE ${LAB_WARNINGS})
target_link_libraries(store_judge PUBLIC store_proof)

# The store's core without copies.cpp, which is the reader's.
get_target_property(sources store_core SOURCES)
list(REMOVE_ITEM sources copies.cpp)
list(TRANSFORM sources PREPEND ${PROJECT_SOURCE_DIR}/examples/02-store/core/)
add_library(store_without_copies OBJECT EXCLUDE_FROM_ALL ${sources})
target_link_libraries(store_without_copies PUBLIC store_client)

# What judges the levels that a reader has chosen: built once for all of them.
add_library(store_levels STATIC EXCLUDE_FROM_ALL store-levels/club.cpp store-levels/nodes.cpp)
target_compile_options(store_levels PRIVATE ${LAB_WARNINGS})
target_include_directories(store_levels PUBLIC ${CMAKE_CURRENT_SOURCE_DIR} store-levels)
target_link_libraries(store_levels PUBLIC store_core sim)

# With line tables (-g1, below), this lets a check name the line at which a reader's code crashed.
add_library(crash_trace OBJECT EXCLUDE_FROM_ALL crash_trace.cpp)
target_compile_options(crash_trace PRIVATE ${LAB_WARNINGS})
target_link_libraries(crash_trace PUBLIC ${CMAKE_DL_LIBS})

# lab_mine(NAME FOLDER WHAT SYSTEM SURROUNDED_BY JUDGE): FOLDER/WHAT.cpp and its tests, and SYSTEM/mine_sim.cpp.
function(lab_mine name folder what system surrounded_by judge)
  file(GLOB sources ${folder}/${what}.cpp ${folder}/${what}.hpp)  # or a header alone
  add_library(mine_${name} STATIC EXCLUDE_FROM_ALL ${sources})
  set_target_properties(mine_${name} PROPERTIES LINKER_LANGUAGE CXX)
  # What is half done has warnings, and is to be tried all the same. Editors look for its own files.
  set_target_properties(mine_${name} PROPERTIES COMPILE_WARNING_AS_ERROR OFF UNITY_BUILD OFF)
  target_include_directories(mine_${name} BEFORE PUBLIC ${folder} $<$<STREQUAL:${system},queue>:${tools}>)
  target_include_directories(mine_${name} PUBLIC ${CMAKE_CURRENT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${system})
  target_link_libraries(mine_${name} PUBLIC ${surrounded_by})
  target_compile_options(mine_${name} PUBLIC -g1)
  # An index past the end of a Raft log stops the run there, instead of reading garbage.
  target_compile_definitions(mine_${name} PRIVATE $<$<STREQUAL:${what},node>:_GLIBCXX_ASSERTIONS>)

  add_executable(mine_${name}_sim EXCLUDE_FROM_ALL ${system}/mine_sim.cpp)
  target_compile_definitions(mine_${name}_sim PRIVATE MINE="${name}")
  target_link_libraries(mine_${name}_sim PRIVATE mine_${name} ${judge} crash_trace)

  if(GTest_FOUND AND EXISTS ${folder}/${what}_test.cpp)
    add_executable(mine_${name}_test EXCLUDE_FROM_ALL ${folder}/${what}_test.cpp)
    target_compile_options(mine_${name}_test PRIVATE -O0)
    target_link_libraries(mine_${name}_test PRIVATE mine_${name} crash_trace GTest::gtest_main)
  endif()
endfunction()

function(lab_mine_broker name)
  add_executable(mine_${name}_broker EXCLUDE_FROM_ALL queue/mine_broker.cpp)
  target_compile_definitions(mine_${name}_broker PRIVATE MINE="${name}")
  target_link_libraries(mine_${name}_broker PRIVATE mine_${name} queue_any_broker)
endfunction()

# What `./lab up SYSTEM --mine NAME` runs for each node: the shipped `node`, with the reader's core as a process.
function(lab_mine_node name system node lines)
  add_executable(mine_${name}_broker EXCLUDE_FROM_ALL ${system}/mine_node.cpp)
  target_compile_definitions(mine_${name}_broker PRIVATE NODE="$<TARGET_FILE:${node}>")
  target_link_libraries(mine_${name}_broker PRIVATE mine_${name} ${lines})
  add_dependencies(mine_${name}_broker ${node})
endfunction()

# The exercise `raft`. Its scripted tests are compiled once, then linked with a node or given a process.
add_library(raft_support STATIC EXCLUDE_FROM_ALL raft/raft_support.cpp)
target_compile_options(raft_support PRIVATE ${LAB_WARNINGS})
target_link_libraries(raft_support PUBLIC raft_core)
if(GTest_FOUND)
  add_library(raft_step_tests OBJECT EXCLUDE_FROM_ALL raft/raft/node_test.cpp)
  add_library(raft_compiled_main OBJECT EXCLUDE_FROM_ALL raft/compiled_main.cpp)
  add_executable(process_raft_test EXCLUDE_FROM_ALL raft/process_main.cpp)
  target_link_libraries(process_raft_test PRIVATE raft_step_tests raft_child)
  foreach(target IN ITEMS raft_step_tests raft_compiled_main process_raft_test)
    target_compile_options(${target} PRIVATE ${LAB_WARNINGS} -O0 -g0)
    target_include_directories(${target} PRIVATE raft)
    target_link_libraries(${target} PUBLIC raft_core GTest::gtest)
  endforeach()
endif()

# Readers build these sources without our warnings. This target has them, for the linters and for editors.
add_library(raft_exercise_sources OBJECT EXCLUDE_FROM_ALL
  raft/node.cpp raft/mine_sim.cpp raft/mine_node.cpp consensus/mine_node.cpp)
set_target_properties(raft_exercise_sources PROPERTIES UNITY_BUILD OFF)
target_compile_options(raft_exercise_sources PRIVATE ${LAB_WARNINGS})
target_compile_definitions(raft_exercise_sources PRIVATE MINE="raft" NODE="node")
target_include_directories(raft_exercise_sources PRIVATE . ${PROJECT_SOURCE_DIR}/examples/04-consensus/stages/3-disk)
target_link_libraries(raft_exercise_sources PRIVATE raft_any_sim raft_child)

function(lab_mine_raft name folder)
  lab_mine(${name} ${folder} node raft raft_support raft_any_sim)
  lab_mine_node(${name} raft raft_node raft_lines)
  if(GTest_FOUND AND NOT TARGET mine_${name}_test)
    add_executable(mine_${name}_test EXCLUDE_FROM_ALL $<TARGET_OBJECTS:raft_compiled_main>)
    target_link_libraries(mine_${name}_test PRIVATE mine_${name} raft_step_tests crash_trace)
  endif()
endfunction()

# An exercise's tests for a core in another language, which is a process: built once for all of them.
function(lab_process_test name)
  if(GTest_FOUND)
    add_executable(process_${name}_test EXCLUDE_FROM_ALL queue/process/test_main.cpp queue/${name}/queue_test.cpp)
    target_compile_options(process_${name}_test PRIVATE ${LAB_WARNINGS} -O0 -g0)
    target_include_directories(process_${name}_test BEFORE PRIVATE queue/process ${tools})
    target_link_libraries(process_${name}_test PRIVATE queue_child GTest::gtest)
  endif()
endfunction()

lab_process_test(hand-out)
lab_process_test(worker-dies)
lab_process_test(late-worker)
lab_process_test(retry)

set(LAB_MINE ${PROJECT_SOURCE_DIR}/my CACHE PATH "where a reader's exercises are")
file(GLOB folders LIST_DIRECTORIES true ${LAB_MINE}/* ${PROJECT_SOURCE_DIR}/.lab/exercise/*)
foreach(folder IN LISTS folders)
  get_filename_component(name ${folder} NAME)
  if(NOT name MATCHES "^[a-z0-9][a-z0-9._-]*$")
    continue()
  endif()
  if(EXISTS ${folder}/queue.cpp)
    lab_mine(${name} ${folder} queue queue queue_client queue_any_sim)
    lab_mine_broker(${name})
  elseif(EXISTS ${folder}/node.cpp AND EXISTS ${folder}/node.hpp)
    lab_mine(${name} ${folder} node consensus raft_core raft_any_sim)
    lab_mine_node(${name} consensus raft_node raft_lines)
  elseif(EXISTS ${folder}/node.cpp)
    lab_mine_raft(${name} ${folder})
  elseif(EXISTS ${folder}/ballots.cpp)
    lab_mine(${name} ${folder} ballots ballots core sim)
  elseif(EXISTS ${folder}/settings.cpp)
    lab_mine(${name} ${folder} settings settings core sim)
  elseif(EXISTS ${folder}/chat.cpp)
    lab_mine(${name} ${folder} chat chat chat_core chat_any_sim)
  elseif(EXISTS ${folder}/room.cpp)
    lab_mine(${name} ${folder} room room core sim)
  elseif(EXISTS ${folder}/thumbnail.cpp)
    lab_mine(${name} ${folder} thumbnail payload queue_json payload_judge)
  elseif(EXISTS ${folder}/store.cpp)
    lab_mine(${name} ${folder} store store store_client store_judge)
    lab_mine_node(${name} store store_node child)
  elseif(EXISTS ${folder}/partition.hpp)
    lab_mine(${name} ${folder} partition partition core sim)
  elseif(EXISTS ${folder}/levels.hpp)
    lab_mine(${name} ${folder} levels store-levels store_levels store_levels)
  elseif(EXISTS ${folder}/copies.cpp)
    lab_mine(${name} ${folder} copies store store_without_copies store_judge)
    lab_mine_node(${name} store store_node child)
  endif()
endforeach()
