lab_exercise_objects(raft_support SOURCES raft_support.cpp LINKS raft_core)
lab_reference_answer(raft exercises/raft raft_support)
target_sources(reference_raft PRIVATE node.cpp)
