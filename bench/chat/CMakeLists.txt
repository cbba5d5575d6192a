lab_program(bench_chat SOURCES bench_chat.cpp web_socket.cpp ours.cpp ws.cpp nats.cpp LINKS bench_rig)
target_compile_definitions(bench_chat PRIVATE
  CHAT="$<TARGET_FILE:chat_node>" WS_SERVER="${CMAKE_CURRENT_SOURCE_DIR}/ws_server.cjs"
  NATS_SERVER="${CURRENT_NATS}")
add_dependencies(bench_chat chat_node)

lab_try_benchmark(bench_chat --people 20 --messages 50 --rounds 1 --folder ${CMAKE_CURRENT_BINARY_DIR})
