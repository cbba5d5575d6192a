lab_exercise_objects(raft_support SOURCES raft_support.cpp LINKS raft_core)
target_sources(harness_consensus_tests PRIVATE limits_test.cpp)
lab_reference_answer(raft exercises/raft raft_support)
target_sources(reference_raft PRIVATE node.cpp)
