cmake_minimum_required(VERSION 3.25)
project(raft_store LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)  # for editors
find_package(Boost 1.81 REQUIRED)
find_package(Threads REQUIRED)

add_executable(node node.cpp small_host/main.cpp small_host/raft_adapter.cpp)
target_link_libraries(node PRIVATE support Boost::headers Threads::Threads)

# These files rarely change, and compile faster as one.
file(GLOB_RECURSE support_sources CONFIGURE_DEPENDS support/*.cpp)
add_library(support STATIC ${support_sources})
set_target_properties(support PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
target_include_directories(support PUBLIC support)
# Every byte is checksummed. Unoptimized, that is slow enough to make a lagging follower time out on a busy machine.
set_source_files_properties(support/wire/crc32c.cpp PROPERTIES COMPILE_OPTIONS -O2)
