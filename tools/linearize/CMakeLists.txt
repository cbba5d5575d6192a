lab_program(linearize SOURCES main.cpp LINKS history flags)
