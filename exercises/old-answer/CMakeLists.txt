# The store's core without copies.cpp, which is the reader's.
get_target_property(sources store_core SOURCES)
list(REMOVE_ITEM sources copies.cpp)
list(TRANSFORM sources PREPEND ${PROJECT_SOURCE_DIR}/examples/02-store/core/)
lab_exercise_objects(store_without_copies SOURCES ${sources} LINKS store_client)
