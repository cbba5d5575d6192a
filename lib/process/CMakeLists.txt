find_package(fmt REQUIRED)
lab_library(process SOURCES control.cpp log_file.cpp ports.cpp process.cpp words.cpp LINKS fmt::fmt)
lab_leave_unoptimized(process)
