# Building: the lab program itself and what the asked command runs. CMake and Ninja do the work;
# here is only when to call them and what to say when they fail.
# shellcheck shell=bash

# Editors look for it there. Whoever has put one there keeps it.
link_for_editors() {
  local link=$LAB_ROOT/compile_commands.json
  [ -e "$link" ] || [ -L "$link" ] || ln -s build/release/compile_commands.json "$link"
}

# In kB: what the system has available, or the limit of this process's cgroup or of one above it if that is less.
available_memory() {
  local group
  group=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup 2>/dev/null)
  {
    sed -n 's/^MemAvailable: *\([0-9]*\).*/\1 kB/p' /proc/meminfo
    cat /sys/fs/cgroup/memory/memory.limit_in_bytes
    while [ "$group" != /sys/fs ]; do cat "$group/memory.max"; group=${group%/*}; done
  } 2>/dev/null | awk '/^[0-9]/ { kb = $2 ? $1 : $1 / 1024; if (!seen++ || kb < least) least = kb }
    END { if (seen) printf "%.0f\n", least }'
}

# One compiler for each core, but at most one for each gigabyte. Every `cmake --build` that we start obeys it.
limit_build_jobs() {
  [ -z "${CMAKE_BUILD_PARALLEL_LEVEL:-}" ] || return 0
  local jobs memory
  jobs=$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)
  memory=$(available_memory)
  [ -z "$memory" ] || [ $((memory / 1000000)) -ge "$jobs" ] || jobs=$((memory / 1000000))
  export CMAKE_BUILD_PARALLEL_LEVEL=$((jobs > 0 ? jobs : 1))
}

# CMake remembers the compiler and the libraries that it found first. Object files stay, and Ninja decides about them.
forget_configurations() {
  find "$LAB_ROOT/build" "$LAB_HOME/hunt" -maxdepth 2 '(' -name CMakeCache.txt -o -name build.ninja ')' \
    -delete 2>/dev/null
}

cached() { sed -n "s/^$1:[A-Z]*=//p" "$LAB_BUILD/CMakeCache.txt" 2>/dev/null; } # cached VARIABLE

is_configured() { # for this folder, and with a compiler and a CMake that still exist and are new enough
  [ -f "$LAB_BUILD/build.ninja" ] || return 1
  local folder
  folder=$(cached CMAKE_HOME_DIRECTORY)
  [ -z "$folder" ] || {
    [ "$folder" -ef "$LAB_ROOT" ] && is_new_enough g++ "$(cached CMAKE_CXX_COMPILER)" &&
      is_new_enough cmake "$(cached CMAKE_COMMAND)"
  }
}

configure() {
  link_for_editors
  local for_clangd='' status=0
  is_configured || [ ! -f "$LAB_BUILD/build.ninja" ] || forget_configurations
  # .clangd reads the commands of the debug build. CMake uses one processor, so both builds are configured at once.
  if [ ! -f "$LAB_ROOT/build/debug/build.ninja" ]; then
    cmake --preset debug -S "$LAB_ROOT" >"$LAB_HOME/log/configure-debug.log" 2>&1 &
    for_clangd=$!
  fi
  is_configured || step "Configuring the build" cmake --preset release -S "$LAB_ROOT" || status=$?
  [ -z "$for_clangd" ] || wait "$for_clangd"
  [ "$status" = 0 ] ||
    fail "CMake could not set up the build." \
      "Its error is above. ./lab doctor checks the packages." \
      "To start over: rm -rf build/release"
}

nothing_to_build() { # nothing_to_build TARGET...
  is_configured &&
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
  ${guard[@]+"${guard[@]}"} ninja -j "$CMAKE_BUILD_PARALLEL_LEVEL" "$@" || status=$?
  cd "$LAB_ROOT" || return
  return "$status"
}

build() { # build TARGET...
  configure
  nothing_to_build "$@" && return 0
  step "Building ${*##*/}" run_ninja "$@" ||
    fail "the build failed." "The compiler's errors are above. Full log: .lab/log/setup.log"
}
