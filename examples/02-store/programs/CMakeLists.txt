add_library(store_http STATIC http.cpp http_client.cpp members.cpp readiness.cpp story.cpp)
target_compile_options(store_http PRIVATE ${LAB_WARNINGS})
target_link_libraries(store_http PUBLIC store_core api page)
lab_embed(store_http openapi.yaml openapi.hpp store::openapi_yaml)
lab_embed(store_http page/page.html page_files.hpp store::page_html)
lab_embed(store_http page/page.css page_files.hpp store::page_css)
lab_embed(store_http page/page.js page_files.hpp store::page_js)
lab_embed(store_http page/view.js page_files.hpp store::view_js)

# The node around any core.
add_library(store_any_node STATIC any_node.cpp observed_store.cpp)
target_compile_options(store_any_node PRIVATE ${LAB_WARNINGS})
target_link_libraries(store_any_node PUBLIC store_any store_http)

lab_program(store_node SOURCES node.cpp LINKS store_http store_any_node store_child)
set_target_properties(store_node PROPERTIES OUTPUT_NAME node)

lab_program(store_partition SOURCES partition.cpp LINKS store_client)
set_target_properties(store_partition PROPERTIES OUTPUT_NAME partition)
add_dependencies(store_node store_partition)  # session 3 runs it a minute after `./lab up store`

lab_program(store_shards SOURCES shards.cpp LINKS store_http)
set_target_properties(store_shards PROPERTIES OUTPUT_NAME shards)
