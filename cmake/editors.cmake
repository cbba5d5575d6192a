# clangd reads the commands of the debug build. By itself it would take the headers of the GCC in /usr, which may be
# older, so these commands name the compiler's own. The compiler searches the same folders without being told.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_BUILD_TYPE STREQUAL Debug)
  set(CMAKE_CXX_STANDARD_INCLUDE_DIRECTORIES ${CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES})
  list(FILTER CMAKE_CXX_STANDARD_INCLUDE_DIRECTORIES INCLUDE REGEX "/c\\+\\+(/|$)|/conda/toolchain/")
endif()
