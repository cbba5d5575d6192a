lab_program(bench_store
  SOURCES bench_store.cpp store.cpp levels.cpp new_disk.cpp
  LINKS bench_clusters process)
target_compile_definitions(bench_store PRIVATE NODE="$<TARGET_FILE:store_node>")
add_dependencies(bench_store store_node)

lab_try_benchmark(bench_store --clients 4 --operations 60 --rounds 1 --pairs 5 --new-disk-keys 1500
  --etcd /usr/bin/etcd --folder ${CMAKE_CURRENT_BINARY_DIR})
