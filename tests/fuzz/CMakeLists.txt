# lab_fuzzer(fuzz_NAME.cpp LIBRARIES...): a libFuzzer program, which tools/lab/fuzz runs on corpus/NAME.
# Other builds only declare the target, so that editors and clang-tidy know how to compile it.
function(lab_fuzzer source)
  cmake_path(GET source STEM name)
  lab_program(${name} SOURCES ${source} LINKS ${ARGN})
  set_target_properties(${name} PROPERTIES EXCLUDE_FROM_ALL ON)
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR}/examples)
  target_link_options(${name} PRIVATE -fsanitize=fuzzer)
endfunction()

lab_fuzzer(fuzz_plan.cpp sim)
lab_fuzzer(fuzz_chat_frame.cpp wire_json)
lab_fuzzer(fuzz_core_line.cpp queue_any wire_json)
lab_fuzzer(fuzz_json_slices.cpp queue_json)
lab_fuzzer(fuzz_history.cpp history)
lab_fuzzer(fuzz_transactions.cpp history)
lab_fuzzer(fuzz_http_session.cpp net wire_json $<TARGET_NAME_IF_EXISTS:GTest::gtest>)
