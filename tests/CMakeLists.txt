add_subdirectory(real)
add_subdirectory(fuzz)
