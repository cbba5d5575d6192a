# What the systems' declarations use. Each system adds its own with lab_torture() of lib/system/system.cmake.
lab_library(torture_parts SOURCES draw.cpp history.cpp launch.cpp plan.cpp programs.cpp web_socket_loop.cpp
  USES check sim net process)
