# Only ./lab exercise grade runs this program, and it says so if the library is missing.
find_library(SECCOMP_LIBRARY seccomp)
find_path(SECCOMP_HEADERS seccomp.h)
if(SECCOMP_LIBRARY AND SECCOMP_HEADERS)
  lab_program(confine SOURCES main.cpp LINKS ${SECCOMP_LIBRARY})
  target_include_directories(confine SYSTEM PRIVATE ${SECCOMP_HEADERS})
endif()
