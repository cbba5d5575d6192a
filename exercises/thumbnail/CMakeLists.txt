lab_harness(thumbnail SOLUTION examples/01-queue/programs LINKS queue_core queue_work_sim)

# The shipped codec passes the exercise's tests.
lab_test(payload_thumbnail_test SOURCES thumbnail_test.cpp answer.cpp shipped_codec.cpp ../harness/calls.cpp
  LINKS queue_thumbnail child)
if(TARGET payload_thumbnail_test)
  target_include_directories(payload_thumbnail_test PRIVATE ../harness)
endif()
