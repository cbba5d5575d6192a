# Building: the lab program itself and what the asked command runs. CMake and Ninja do the work;
# here is only when to call them and what to say when they fail.
# shellcheck shell=bash

# Editors look for it there. Whoever has put one there keeps it.
link_for_editors() {
  local link=$LAB_ROOT/compile_commands.json
  [ -e "$link" ] || [ -L "$link" ] || ln -s build/release/compile_commands.json "$link"
}

configure() {
  link_for_editors
  [ -f "$LAB_BUILD/build.ninja" ] && return 0
  step "Configuring the build" cmake --preset release -S "$LAB_ROOT" ||
    fail "CMake could not set up the build." \
      "Its error is above. ./lab doctor checks the packages." \
      "To start over: rm -rf build/release"
}

nothing_to_build() { # nothing_to_build TARGET...
  [ -f "$LAB_BUILD/build.ninja" ] &&
    ninja -C "$LAB_BUILD" -n "$@" 2>/dev/null | grep -q 'no work to do'
}

# Says first how many steps there are: Ninja itself speaks only when one is done. It runs in the
# folder of the build, or else it would tell that first.
run_ninja() { # run_ninja TARGET...
  local guard=() status=0
  # On Linux it ends with this script even when the script is killed.
  ! command -v setpriv >/dev/null 2>&1 || guard=(setpriv --pdeathsig KILL)
  ninja -C "$LAB_BUILD" -n "$@" 2>/dev/null | sed -n '$s/^\[[0-9]*\/\([0-9]*\)\].*/[0\/\1]/p'
  cd "$LAB_BUILD" || return
  ${guard[@]+"${guard[@]}"} ninja "$@" || status=$?
  cd "$LAB_ROOT" || return
  return "$status"
}

build() { # build TARGET...
  configure
  nothing_to_build "$@" && return 0
  step "Building ${*##*/}" run_ninja "$@" ||
    fail "the build failed." "The compiler's errors are above. Full log: .lab/log/setup.log"
}
