lab_exercise_objects(raft_support SOURCES raft_support.cpp LINKS raft_core)
target_sources(harness_consensus_tests PRIVATE limits_test.cpp pair_test.cpp homework_test.cpp)
lab_reference_answer(raft exercises/raft raft_support)
target_sources(reference_raft PRIVATE node.cpp homework/node.cpp)

# The small host is built in an exported project (project/cpp). This target is for the linters and for editors.
if(NOT LAB_WASM)
  find_package(Boost 1.81 REQUIRED)
  lab_exercise_objects(small_host SOURCES small_host/main.cpp small_host/raft_adapter.cpp
    LINKS raft_support Boost::headers)
endif()
