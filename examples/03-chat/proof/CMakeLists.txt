# What people do in the simulator, and what must hold for them, whichever core the nodes have.
lab_library(chat_proof
  SOURCES work.cpp promises.cpp rule.cpp rules.cpp rules_responses.cpp storage.cpp
  LINKS chat_core sim)
lab_library(chat_scripts
  SOURCES client_rules.cpp narrator.cpp race_scripts.cpp resource_scripts.cpp scripted_chat.cpp
    scripts.cpp
  LINKS chat_any chat_proof)

# Any core of the chat, judged by its promises alone: built once for all of them.
lab_library(chat_any_sim SOURCES simulator.cpp LINKS chat_scripts)
lab_program(chat_sim SOURCES chat_sim_main.cpp LINKS chat_any_sim sim_allocator)

if(LAB_SIM_ONLY)
  return()
endif()

lab_any_core_simulator(chat chat.hpp Chat)
lab_stage_simulators(chat chat Chat)
lab_torture(chat NODE chat_node SOURCES torture.cpp LINKS chat_proof wire_json)

lab_test(chat_messages_test CORE SOURCES messages_test.cpp sessions_test.cpp rooms_test.cpp client_test.cpp
  LINKS chat_core wire_json)
lab_test(chat_http_test SOURCES http_test.cpp LINKS chat_http)
lab_test(chat_rules_test SLOW SOURCES rules_test.cpp LINKS chat_any_sim)
if(TARGET chat_rules_test)
  target_compile_definitions(chat_rules_test PRIVATE LAB_ROOT="${PROJECT_SOURCE_DIR}")
endif()

# chat_stage(STAGE SERVERS FOUND): what the simulator finds in a stage, as stages/README.md tells it.
function(chat_stage stage servers found)
  set(test slow.chat_${stage}_on_${servers})
  add_test(NAME ${test} COMMAND chat_${stage}_sim sim --seeds 0..19 --set servers=${servers})
  set_tests_properties(${test} PROPERTIES LABELS slow PASS_REGULAR_EXPRESSION "${found}"
    FAIL_REGULAR_EXPRESSION "failed in another way")
  add_dependencies(slow_tests chat_${stage}_sim)
endfunction()
chat_stage(1-broadcast 1 "broken  heard-by-all")
chat_stage(2-rooms-and-order 1 "kept    same-for-all\nbroken  nothing-missed.*\nkept    heard-by-all")
chat_stage(3-history 1 "promises kept: 6 of 6")
chat_stage(3-history 2 "broken  same-for-all")
