# The install rules behind `./lab package` (docs/packaging.md). Programs keep their paths below build/release, because
# ./lab, the exercises and the book refer to them there.

set(packaged_build build/release)
add_custom_target(package_programs)

function(lab_install_program target)
  get_target_property(folder ${target} RUNTIME_OUTPUT_DIRECTORY)
  if(NOT folder)
    get_target_property(folder ${target} BINARY_DIR)
  endif()
  file(RELATIVE_PATH place ${PROJECT_BINARY_DIR} ${folder})
  file(RELATIVE_PATH libraries ${folder} ${PROJECT_BINARY_DIR}/runtime)
  set_target_properties(${target} PROPERTIES
    INSTALL_RPATH $ORIGIN/${libraries} INSTALL_RPATH_USE_LINK_PATH ON BUILD_WITH_INSTALL_RPATH ON)
  # Unlike RUNPATH, RPATH also applies when one bundled library loads another, as spdlog loads fmt.
  target_link_options(${target} PRIVATE LINKER:--disable-new-dtags)
  install(TARGETS ${target} RUNTIME_DEPENDENCY_SET libraries DESTINATION ${packaged_build}/${place})
  add_dependencies(package_programs ${target})
endfunction()

# Installs the programs in and below `directory` whose targets match `pattern`.
function(lab_install_programs directory pattern)
  get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS targets)
    get_target_property(type ${target} TYPE)
    if(type STREQUAL EXECUTABLE AND target MATCHES ${pattern} AND NOT target MATCHES "_test$")
      lab_install_program(${target})
    endif()
  endforeach()
  get_directory_property(children DIRECTORY ${directory} SUBDIRECTORIES)
  foreach(child IN LISTS children)
    lab_install_programs(${child} ${pattern})
  endforeach()
endfunction()

lab_install_programs(tools .)
lab_install_programs(examples "^[^-]+$")  # not the simulator of each stage: web/modules has them all in one
lab_install_programs(web/modules .)
lab_install_programs(exercises "^exercise_")

# Only the C library comes from the reader's system. Its libstdc++ may be older than the package's compiler.
install(RUNTIME_DEPENDENCY_SET libraries DESTINATION ${packaged_build}/runtime
  PRE_EXCLUDE_REGEXES "^ld-linux" "^lib(c|m|dl|rt|pthread)\\.so")

# ./lab up serves the book with mdBook, which renders it again from src/. tools/package/package adds mdBook itself.
install(DIRECTORY src/web DESTINATION src)
