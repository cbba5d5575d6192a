find_package(Boost 1.81 REQUIRED)
find_package(Threads REQUIRED)
find_package(spdlog REQUIRED)

lab_library(
  net
  SOURCES address.cpp
          client_connection.cpp
          client_loop.cpp
          disk_thread.cpp
          guard.cpp
          host.cpp
          http.cpp
          http_session.cpp
          limits.cpp
          link_faults.cpp
          loop.cpp
          metrics.cpp
          open_files.cpp
          peer_disks.cpp
          peer_links.cpp
          peer_list.cpp
          program.cpp
          readiness.cpp
          recorder.cpp
          request_checks.cpp
          request_metrics.cpp
          routes.cpp
          text.cpp
          web_sockets.cpp
  USES core wire disk flags
  LINKS Boost::headers Threads::Threads spdlog::spdlog)
target_compile_definitions(net PRIVATE LAB_VERSION="${PROJECT_VERSION}")

lab_test(
  net_test
  SOURCES address_test.cpp
          backoff_test.cpp
          busy_wait_test.cpp
          client_test.cpp
          http_session_test.cpp
          lab_socket_test.cpp
          link_faults_test.cpp
          node_disk_test.cpp
          node_test.cpp
          open_files_test.cpp
          peer_faults_test.cpp
          peer_links_test.cpp
          peer_list_test.cpp
          peer_versions_test.cpp
          program_test.cpp
          recorder_test.cpp
          routes_test.cpp
          socket_writer_test.cpp
          text_test.cpp
          turn_test.cpp
          web_sockets_test.cpp
  LINKS net wire_json)
