# The workload and the judgement are those of the simulator; only the machines are real.
lab_program(torture
  SOURCES main.cpp agreement.cpp draw.cpp nemesis.cpp nodes.cpp plan.cpp round.cpp signals.cpp
  LINKS torture_consensus torture_store child CLI11::CLI11 Threads::Threads)
target_include_directories(torture PRIVATE ${PROJECT_SOURCE_DIR}/tools)
add_dependencies(torture linearize)

add_library(torture_history STATIC history.cpp programs.cpp)
target_compile_options(torture_history PRIVATE ${LAB_WARNINGS})
target_compile_definitions(torture_history PRIVATE
  TORTURE_LINEARIZE="$<TARGET_FILE:linearize>" TORTURE_DIRECTORY="${CMAKE_CURRENT_BINARY_DIR}")
target_link_libraries(torture_history PUBLIC lab_process sim check net fmt::fmt)

# torture_system(NAME NODE SOURCES LINKS): what one system says of itself. Each is a library, because each has a
# client.hpp of its own.
function(torture_system name node)
  cmake_parse_arguments(arg "" "" "SOURCES;LINKS" ${ARGN})
  add_library(torture_${name} STATIC ${name}.cpp ${arg_SOURCES})
  target_compile_options(torture_${name} PRIVATE ${LAB_WARNINGS})
  string(TOUPPER ${node} definition)
  target_compile_definitions(torture_${name} PRIVATE TORTURE_${definition}="$<TARGET_FILE:${node}>")
  target_link_libraries(torture_${name} PUBLIC torture_history PRIVATE ${arg_LINKS})
  add_dependencies(torture_${name} ${node})
endfunction()
set(proof ${PROJECT_SOURCE_DIR}/examples/04-consensus/proof)
torture_system(consensus raft_node SOURCES ${proof}/raft_sim.cpp ${proof}/kv_history.cpp LINKS raft_http raft_core)
target_include_directories(torture_consensus PRIVATE ${proof})
torture_system(store store_node LINKS store_http store_proof)
