lab_library(wire
  SOURCES base64.cpp crc32c.cpp file_text.cpp frame.cpp json_write.cpp reader.cpp trace.cpp utf8.cpp writer.cpp
  USES core)
target_compile_options(wire PRIVATE -fno-exceptions)

if(LAB_SIM_ONLY AND NOT LAB_WASM)
  return()
endif()

# Boost.JSON is compiled here, from its headers, into json_parse.cpp; nothing else includes it.
if(NOT LAB_WASM)
  find_package(Boost 1.81 REQUIRED)
endif()
lab_library(wire_json SOURCES json_parse.cpp json_read.cpp USES core wire LINKS Boost::headers)

if(LAB_PROGRAMS_ONLY)
  return()
endif()

lab_test(wire_test SOURCES binary_test.cpp frame_test.cpp json_test.cpp trace_test.cpp LINKS wire_json)
lab_test(wire_roundtrip_test SOURCES roundtrip_test.cpp LINKS wire_json rapidcheck rapidcheck_gtest)
lab_test(wire_bounds_test SOURCES bounds_test.cpp LINKS wire)

# Descriptions that must not compile, with the words of the refusal.
function(wire_refuses name words)
  add_test(NAME WireDescription.Refuses.${name}
    COMMAND ${CMAKE_CXX_COMPILER} -std=c++23 -fsyntax-only -I${PROJECT_SOURCE_DIR}/lib
      ${CMAKE_CURRENT_SOURCE_DIR}/refused/${name}.cpp)
  set_tests_properties(WireDescription.Refuses.${name} PROPERTIES LABELS unit
    PASS_REGULAR_EXPRESSION ${words})
endfunction()
wire_refuses(same_field_number "field numbers must ascend")
wire_refuses(same_field_name "a name or number appears twice")
wire_refuses(field_named_type "a field is named")
wire_refuses(same_enum_number "a name or number appears twice")
wire_refuses(same_type_number "two alternatives have the same type number")

if(LAB_FUZZ)
  lab_program(fuzz_wire SOURCES fuzz/fuzz_wire.cpp LINKS wire_json)
  target_link_options(fuzz_wire PRIVATE -fsanitize=fuzzer)
  lab_program(wire_corpus SOURCES fuzz/write_corpus.cpp LINKS wire)
endif()
