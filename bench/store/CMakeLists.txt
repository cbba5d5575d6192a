# What loads a cluster and judges its answers is that of the bench of the Raft cluster.
set(consensus ${PROJECT_SOURCE_DIR}/bench/consensus)
lab_program(bench_store
  SOURCES bench_store.cpp store.cpp levels.cpp new_disk.cpp
          ${consensus}/measure.cpp ${consensus}/keys.cpp ${consensus}/report.cpp
          ${consensus}/nodes.cpp ${consensus}/ours.cpp ${consensus}/etcd.cpp ${consensus}/base64.cpp
  LINKS bench_rig lab_process)
target_include_directories(bench_store PRIVATE ${consensus})
target_compile_definitions(bench_store PRIVATE NODE="$<TARGET_FILE:store_node>")
add_dependencies(bench_store store_node)

lab_try_benchmark(bench_store --clients 4 --operations 60 --rounds 1 --pairs 5 --new-disk-keys 1500
  --folder ${CMAKE_CURRENT_BINARY_DIR})
