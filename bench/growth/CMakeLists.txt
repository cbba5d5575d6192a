lab_program(bench_growth SOURCES bench_growth.cpp subject.cpp systems.cpp ../chat/web_socket.cpp
  LINKS bench_rig)
target_compile_definitions(bench_growth PRIVATE BUILD="${PROJECT_BINARY_DIR}")
add_dependencies(bench_growth queue_broker store_node chat_node raft_node)

lab_try_benchmark(bench_growth --percent 0.1 --folder ${CMAKE_CURRENT_BINARY_DIR})
