lab_library(history
  SOURCES edn.cpp history_file.cpp levels.cpp problem.cpp svg.cpp tell.cpp transaction_file.cpp verdict.cpp
  USES check isolation wire_json)
lab_test(linearize_test SOURCES problem_test.cpp LINKS history)
