lab_library(raft_story SOURCES story.cpp LINKS raft_core page)
add_library(raft_http STATIC http.cpp http_answers.cpp http_requests.cpp http_client.cpp page.cpp
            flags.cpp alone.cpp readiness.cpp)
target_compile_options(raft_http PRIVATE ${LAB_WARNINGS})
target_link_libraries(raft_http PUBLIC raft_core raft_story api page)
lab_embed(raft_http openapi.yaml openapi.hpp raft::openapi_yaml)
lab_embed(raft_http page/page.html page_files.hpp raft::page_html)
lab_embed(raft_http page/page.css page_files.hpp raft::page_css)
lab_embed(raft_http page/page.js page_files.hpp raft::page_js)
lab_embed(raft_http page/view.js page_files.hpp raft::view_js)

# The node around any core.
lab_library(raft_any_node SOURCES any_node.cpp front_end.cpp observer.cpp LINKS raft_child raft_http)

lab_program(raft_node SOURCES node.cpp LINKS raft_http raft_any_node)
set_target_properties(raft_node PROPERTIES OUTPUT_NAME node)
