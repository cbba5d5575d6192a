# What the benches share that start servers of several systems and load one after the other.
find_package(CLI11 REQUIRED)
find_package(fmt REQUIRED)
find_package(Threads REQUIRED)
add_library(bench_rig STATIC
  server.cpp place.cpp stream.cpp http.cpp poller.cpp times.cpp systems.cpp report.cpp rounds.cpp program.cpp)
target_include_directories(bench_rig PUBLIC ${PROJECT_SOURCE_DIR}/bench)
target_compile_options(bench_rig PRIVATE ${LAB_WARNINGS})
target_link_libraries(bench_rig PUBLIC CLI11::CLI11 fmt::fmt Threads::Threads PRIVATE process)

lab_test(bench_rig_test SOURCES http_test.cpp LINKS bench_rig)
