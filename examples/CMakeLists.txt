# lab_system(FOLDER): its rooms. core/ uses nothing of the others, programs/ use core/, and proof/ uses both, for it
# tries both. What a library of a room declares, its users find by the file's name; tools/tidy knows the rule, too.
function(lab_system folder)
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/${folder})
  set(CMAKE_INCLUDE_CURRENT_DIR_IN_INTERFACE ON)
  add_subdirectory(${folder}/core)
  if(NOT LAB_SIM_ONLY AND EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/programs)
    add_subdirectory(${folder}/programs)
  endif()
  add_subdirectory(${folder}/proof)
endfunction()

# Every folder with a system.toml is a system. Adding one changes this directory's time, so CMake runs again.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR})
file(GLOB declarations RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */system.toml)
foreach(declaration IN LISTS declarations)
  cmake_path(GET declaration PARENT_PATH folder)
  lab_system(${folder})
endforeach()
add_subdirectory(cpp)
