lab_program(isolation_tool SOURCES main.cpp LINKS history flags)
set_target_properties(isolation_tool PROPERTIES OUTPUT_NAME isolation)
