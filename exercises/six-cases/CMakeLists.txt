lab_harness(six-cases SOLUTION exercises/six-cases/solution SOURCES club.cpp nodes.cpp LINKS store_core)
