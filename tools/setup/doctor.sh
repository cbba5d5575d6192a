# ./lab doctor: what was found, what is missing, and the mend, set by set.
# shellcheck shell=bash

told() { printf '  %-8s %-34s %s\n' "$1" "$2" "$3"; }

doctor_system() {
  local name cores
  name=$(sed -n 's/^PRETTY_NAME="\(.*\)"/\1/p' /etc/os-release 2>/dev/null)
  printf 'System\n'
  cores=$(getconf _NPROCESSORS_ONLN 2>/dev/null || echo '?')
  told found "${name:-$(uname -sr)}" "$(uname -m), $cores cores"
  told found "build jobs" "$CMAKE_BUILD_PARALLEL_LEVEL: one per core and gigabyte, or CMAKE_BUILD_PARALLEL_LEVEL"
}

# The version that ./lab uses and where it is. For a copy from conda-forge, also what the reader's own shell has.
# shellcheck disable=SC2154  # lab sets $own_path
doctor_versions() {
  local name path own
  printf '\nCompilers and interpreters\n'
  for name in g++ cmake python3 node mdbook clang-22; do
    path=$(command -v "$(program_for "$name")")
    own=$(PATH=$own_path version_of "$(CXX=$own_compiler program_for "$name")")
    if [ -z "$path" ] || ! is_new_enough "$name"; then
      told missing "$name $(minimum_of "$name")" "${own:+your PATH has $own, at $path}"
    elif [[ $path == "$LAB_HOME"/conda/* ]]; then
      told found "$name $(version_of "$path")" "from conda-forge, at ${path#"$LAB_ROOT"/}; your PATH has ${own:-none}"
    else
      told found "$name $(version_of "$path")" "from your PATH, at $path"
    fi
  done
}

# shellcheck disable=SC2154  # way.sh sets the lists
doctor_set() { # doctor_set SET USED_BY COMMAND
  local names state why
  printf '\n%s: for %s\n' "$1" "$2"
  sort_rows "$1"
  rows_of "$1" | while read -r _ names _ why; do
    case $from_apt$from_conda$unavailable in *"$1 $names "*) state=missing ;; *) state=found ;; esac
    ! is_installed_from_conda "$names" || why="$why (conda-forge)"
    told "$state" "$names" "$why"
  done
  [ -n "$from_apt$from_conda$unavailable" ] || return 0
  [ -n "$unavailable" ] || printf '  to fix that: %s\n' "$3"
  case $1 in book | build | web) trouble=1 ;; esac
}

doctor_tools() {
  printf '\nIn this folder\n'
  local file
  for file in node_modules/.package-lock.json build/release/tools/lab/lab; do
    if [ -e "$LAB_ROOT/$file" ]; then
      told found "$file" ""
    else
      told "not yet" "$file" "made by the first ./lab up"
    fi
  done
}

# shellcheck disable=SC2154  # what container.sh and way.sh set
doctor_container() {
  local name
  printf '\nThrough a container\n'
  if engine_answers; then
    told found "Docker engine" "$engine_words"
  elif [ -n "$engine_words" ]; then
    told missing "Docker engine" "$(printf '%s\n' "$engine_words" | tail -n 1)"
  else
    told missing "Docker engine" "there is no docker on the PATH"
  fi
  [ -n "$engine_words" ] || return 0
  if read_image; then
    told found "image $image" "with the packages for: book build exercise grade $image_sets"
  else
    told "not yet" "image $image" "made by the first command that goes this way"
  fi
  for name in home build npm; do
    if docker volume inspect "$container-$name" >/dev/null 2>&1; then
      told found "volume $container-$name" "what ./lab made in the container"
    fi
  done
}

doctor_packages() {
  doctor_versions
  doctor_set book "./lab up, ./lab book" "./lab up installs it"
  doctor_set build "./lab up, sim, replay, hunt and everything else" "./lab up installs it"
  doctor_set exercise "./lab exercise" "./lab exercise list installs it"
  doctor_set grade "./lab exercise grade" "./lab exercise grade installs it"
  doctor_set unit "./lab test unit, real; ./lab bench" "./lab test unit installs it"
  doctor_set queues "./lab bench queue" "./lab bench queue installs it"
  doctor_set etcd "./lab torture --engine etcd" "./lab torture consensus --engine etcd installs it"
  doctor_set stores "./lab bench store, consensus" "./lab bench consensus installs it"
  doctor_set grpc "etcd's gRPC interface in ./lab bench" "./lab bench consensus installs it"
  doctor_set nats "./lab up --engine nats" "./lab up queue --engine nats installs it"
  doctor_set prometheus "./lab prometheus" "./lab prometheus installs it"
  doctor_set kubernetes "./lab test kubernetes" "./lab test kubernetes installs it"
  doctor_set chats "./lab bench chat" "./lab bench chat installs it"
  doctor_set api "./lab test real" "./lab test real installs it"
  doctor_set proxy "the proxy test of ./lab test real" "./lab test real installs it"
  doctor_set disks "the full disks of ./lab test real" "./lab test real installs it"
  doctor_set firewall "the silent partition of ./lab test real" "./lab test real installs it"
  doctor_set clang "./lab test unit, threads, fuzz" "./lab test unit installs it"
  doctor_set style "./lab fmt, tidy" "./lab tidy installs it"
  doctor_set web "the playgrounds and editors" "./lab up installs it"
  doctor_set package "./lab package" "./lab package installs it"
  doctor_set browser "./lab test browser" "./lab test browser installs it"
  doctor_tools
}

# shellcheck disable=SC2154
doctor() {
  trouble=
  doctor_system
  choose_way up
  printf '\nWhere ./lab up runs\n'
  case $way in
    native) told found "on this machine" "$because" ;;
    container) told found "through a container" "$because" ;;
    *) told missing "neither here nor in a container" "$because" ;;
  esac
  [ "$way" = container ] || doctor_packages
  doctor_container
  if [ "$way" = container ]; then
    printf '\nAll that ./lab up needs is in the container, or will be.\n'
  elif [ "$way" = neither ]; then
    # shellcheck disable=SC2046  # a list of names
    find_missing $(sets_of up) && advise $(sets_of up)
    printf '%s\n' '' './lab up cannot install what it needs here.' "${mend[@]}"
    return 1
  elif [ -n "$trouble" ]; then
    printf '\nSomething that ./lab up needs is missing; ./lab up installs it.\n'
    return 1
  else
    printf '\nAll that ./lab up needs is here.\n'
  fi
}
