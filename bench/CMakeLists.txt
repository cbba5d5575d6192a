add_custom_target(benchmarks)

# lab_try_benchmark(TARGET ARGUMENTS...): a brief run for `./lab test bench`. A missing peer fails it.
function(lab_try_benchmark target)
  add_dependencies(benchmarks ${target})
  add_test(NAME ${target} COMMAND ${target} ${ARGN})
  set_tests_properties(${target} PROPERTIES LABELS bench FAIL_REGULAR_EXPRESSION "is left out;ERROR OCCURRED")
endfunction()

add_subdirectory(wire)
add_subdirectory(disk)
add_subdirectory(net)
add_subdirectory(rig)
add_subdirectory(queue)
add_subdirectory(consensus)
add_subdirectory(store)
add_subdirectory(chat)
