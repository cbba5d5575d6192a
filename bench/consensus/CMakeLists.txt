# Shared with bench/store.
add_library(bench_clusters STATIC measure.cpp keys.cpp report.cpp nodes.cpp ours.cpp etcd.cpp)
target_include_directories(bench_clusters PUBLIC .)
target_compile_options(bench_clusters PRIVATE ${LAB_WARNINGS})
target_link_libraries(bench_clusters PUBLIC bench_rig PRIVATE wire)
target_compile_definitions(bench_clusters PUBLIC CURRENT_ETCD="${CURRENT_ETCD}")

# ./lab bench installs both libraries.
find_library(NGHTTP2 nghttp2)
find_path(PROTOZERO_HEADERS protozero/pbf_reader.hpp)
if(NGHTTP2 AND PROTOZERO_HEADERS)
  lab_use_system_headers(bench_clusters)
  target_sources(bench_clusters PRIVATE grpc.cpp etcd_grpc.cpp)
  target_link_libraries(bench_clusters PRIVATE ${NGHTTP2})
  target_compile_definitions(bench_clusters PRIVATE WITH_GRPC)
endif()

lab_program(bench_consensus SOURCES bench_consensus.cpp LINKS bench_clusters)
target_compile_definitions(bench_consensus PRIVATE NODE="$<TARGET_FILE:raft_node>")
add_dependencies(bench_consensus raft_node)

lab_test(bench_consensus_test SOURCES measure_test.cpp measure.cpp keys.cpp LINKS bench_rig)

lab_try_benchmark(bench_consensus --nodes 3 --clients 1,4 --operations 60 --rounds 1
  --etcd /usr/bin/etcd --folder ${CMAKE_CURRENT_BINARY_DIR})
