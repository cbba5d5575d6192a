find_package(Boost 1.81 REQUIRED)
# What the real and the simulated runs share.
add_library(maelstrom_common STATIC figures.cpp message.cpp network.cpp options.cpp report.cpp rules.cpp services.cpp)
target_include_directories(maelstrom_common PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_compile_options(maelstrom_common PRIVATE ${LAB_WARNINGS})
target_link_libraries(maelstrom_common PUBLIC workload flags process Boost::headers)

lab_program(maelstrom SOURCES main.cpp adapter.cpp clients.cpp cluster.cpp processes.cpp records.cpp
  LINKS maelstrom_common)
lab_program(maelstrom_simulator SOURCES sim/main.cpp sim/nodes.cpp sim/plans.cpp sim/wasm_host.cpp
  LINKS maelstrom_common generic sim_allocator)
set_target_properties(maelstrom_simulator PROPERTIES EXCLUDE_FROM_ALL ON)
lab_test(maelstrom_test SOURCES maelstrom_test.cpp LINKS maelstrom_common)
