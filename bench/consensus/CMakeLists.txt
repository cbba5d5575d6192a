lab_program(bench_consensus
  SOURCES bench_consensus.cpp measure.cpp keys.cpp report.cpp nodes.cpp ours.cpp etcd.cpp base64.cpp
  LINKS bench_rig)
target_compile_definitions(bench_consensus PRIVATE NODE="$<TARGET_FILE:raft_node>")
add_dependencies(bench_consensus raft_node)

lab_test(bench_consensus_test SOURCES measure_test.cpp measure.cpp keys.cpp base64.cpp LINKS bench_rig)

lab_try_benchmark(bench_consensus --nodes 3 --clients 1,4 --operations 60 --rounds 1
  --folder ${CMAKE_CURRENT_BINARY_DIR})
