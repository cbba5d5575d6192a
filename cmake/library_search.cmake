# CMake would search beside every bin/ on the PATH before it searches /usr. With conda active, it would then combine
# conda's fmt with the system's spdlog, which does not compile. CMAKE_PREFIX_PATH and -Dfmt_DIR=... still apply.
set(CMAKE_FIND_USE_SYSTEM_ENVIRONMENT_PATH OFF)

# The cache may hold such a library already, so repeat CMake's own searches. Results in the course's toolchain stay,
# because an editor that runs CMake without ./lab would not find them again.
get_cmake_property(cached_names CACHE_VARIABLES)
foreach(name IN LISTS cached_names)
  get_property(help CACHE ${name} PROPERTY HELPSTRING)
  if(help MATCHES "^The directory containing a CMake configuration file"
      AND NOT "$CACHE{${name}}" MATCHES "/\\.lab/conda/toolchain/")
    unset(${name} CACHE)
  endif()
endforeach()
