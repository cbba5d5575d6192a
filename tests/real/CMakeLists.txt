# The programs themselves: processes, sockets, disks. `ctest --preset release -L real` runs these alone; a file
# of tests is one test here.
if(NOT LAB_SIM_ONLY AND NOT LAB_PROGRAMS_ONLY)
  # examples/CMakeLists.txt collects the first three from every system. Single tests need the others.
  add_custom_target(real_programs)
  add_dependencies(real_programs cluster_programs system_simulators any_core_simulators
    queue_stdio store_stdio store_shards torture)
  if(GTest_FOUND)
    add_dependencies(real_programs exercise_consensus exercise_store)
  endif()
  # What the tests with the label `quick` start.
  add_custom_target(quick_programs DEPENDS queue_broker queue_producer queue_worker raft_node raft_sim)
endif()

# The labels of a module: `real`, and real-SYSTEM for each system that it names or whose helpers it uses. The helpers of
# all modules start the queue unless told otherwise. Those labeled real-any run for every system.
function(lab_systems_tested_by result name text)
  set(labels real)
  foreach(system IN ITEMS "store 02-store|test_store" "chat 03-chat|test_chat"
      "consensus 04-consensus|clustertest|raft")
    separate_arguments(system)
    list(POP_BACK system pattern)
    if("${name} ${text}" MATCHES "${pattern}")
      list(APPEND labels real-${system})
    endif()
  endforeach()
  if(name MATCHES "^test_(stored|record)$")
    list(APPEND labels real-any)
  elseif(NOT name MATCHES "^test_(store|chat|cluster|raft)")
    list(APPEND labels real-queue)
  endif()
  set(${result} ${labels} PARENT_SCOPE)
endfunction()

set(quick_modules test_start test_crash test_stored)
set(CMAKE_FIND_USE_SYSTEM_ENVIRONMENT_PATH ON)  # ./lab puts its Python on the PATH
find_package(Python3 COMPONENTS Interpreter)
if(NOT LAB_TEST_PARTS OR NOT Python3_FOUND)
  return()
endif()
# A new file changes its folder. CONFIGURE_DEPENDS would leave Ninja with work to do each time it is asked, and
# ./lab asks whether there is any.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR})
file(GLOB modules RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} test_*.py)
foreach(module IN LISTS modules)
  cmake_path(REMOVE_EXTENSION module OUTPUT_VARIABLE name)
  file(READ ${module} text)
  lab_systems_tested_by(labels ${name} "${text}")
  if(name IN_LIST quick_modules)
    list(APPEND labels quick)
  endif()
  add_test(NAME real.${name} COMMAND ${Python3_EXECUTABLE} -B ../run_unittest ${name}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(real.${name} PROPERTIES LABELS "${labels}" ENVIRONMENT LAB_REAL_BUILD=${CMAKE_BINARY_DIR})
endforeach()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS clusters.txt)
file(STRINGS clusters.txt cluster_tests REGEX "^[^#]")
foreach(test IN LISTS cluster_tests)
  add_test(NAME clusters.${test} COMMAND ${Python3_EXECUTABLE} -B ../run_unittest ${test}
    WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(clusters.${test} PROPERTIES LABELS clusters ENVIRONMENT LAB_REAL_BUILD=${CMAKE_BINARY_DIR})
endforeach()
