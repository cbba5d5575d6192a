lab_harness(queue SOLUTION examples/01-queue/stages/4-log LINKS queue_any_sim queue_child queue_lines)
target_include_directories(harness_queue_tests BEFORE PRIVATE any)
