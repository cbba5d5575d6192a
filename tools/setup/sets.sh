# Which sets of tools/setup/packages.txt a command needs: that much is installed, and nothing more.
# shellcheck shell=bash

sets_of_tests() { # sets_of_tests ARGUMENTS... of ./lab test
  local flags=" $* " parts=' '
  echo build exercise # Python runs the parts
  case $flags in
    *' --help '* | *' -h '* | *' --names '*) return ;;
    *' --list '*) echo unit && return ;; # without these libraries, CMake does not know the tests' targets
    *' --changed'[\ =]* | *' --all '*--within[\ =]* | *' --within'[\ =]*' --all '*)
      echo unit
      [ "${way:-}" = container ] || return 0 # tools/test sets up each part when it starts; an image cannot grow
      flags=' --all ' && set --
      ;;
  esac
  while [ $# -gt 0 ]; do
    case $1 in --may-skip | --may-lack | --begin-within | --within) shift ;; -*) ;; *) parts="$parts${1%%:*} " ;; esac
    [ $# -eq 0 ] || shift
  done
  awk -v flags="$flags" -v parts="$parts" '
    $1 == "rest" { rest = 1 }
    $1 == "part" {
      if (parts != " ") chosen = index(parts, " " $2 " ")
      else chosen = flags ~ / --all / || (!rest && flags !~ / --required /)
    }
    $1 == "required" && flags ~ / --required / { chosen = 1 }
    $1 == "needs" && chosen { $1 = ""; print }' "$LAB_ROOT/tools/test/parts.txt"
}

# Whether a core in TypeScript is to run, a reader's own or one named by its file.
runs_typescript() { # runs_typescript ARGUMENTS...
  local word file
  case " $* " in *.ts[\'\"\ ]*) return 0 ;; esac
  for word in "$@"; do
    for file in "${LAB_MINE:-$LAB_ROOT/my}/${word#--mine=}"/*.ts; do
      [ ! -f "$file" ] || return 0
    done
  done
  return 1
}

names_folder_with() { # names_folder_with PATTERN ARGUMENTS...: paths are meant from where the reader stands
  local word
  for word in "${@:2}"; do
    (cd "${LAB_FROM:-.}" && cd -- "$word" && compgen -G "$1") >/dev/null 2>&1 && return 0
  done
  return 1
}

names_cpp_answer() { # names_cpp_answer ARGUMENTS...: by its exercise, its folder or one of its files
  local word
  for word in "$@"; do
    case $word in *.[ch]pp) return 0 ;; esac
    (cd "${LAB_MINE:-$LAB_ROOT/my}/$word" && compgen -G '*.[ch]pp') >/dev/null 2>&1 && return 0
  done
  names_folder_with '*.[ch]pp' "$@"
}

is_workload() { [ -f "$LAB_ROOT/workloads/$1/workload.toml" ]; }

needs_node() { # needs_node COMMAND ARGUMENTS...
  case " $* " in *' --go'[\ =]* | *' --wasm'[\ =]*) return 0 ;; esac # Node runs WebAssembly
  case " $* " in *' --stage'[\ =]*) is_workload "${2:-}" && return 0 ;; esac # its stages are TypeScript
  case "$1 ${2:-}" in
    "sim "* | "replay "* | "up "* | "torture "* | "maelstrom "*) runs_typescript "${@:2}" ;;
    "run node") return 0 ;;
    "exercise check" | "exercise debug") runs_typescript "${@:2}" || names_folder_with '*.ts' "${@:3}" ;;
    *) return 1 ;;
  esac
}

# The few keys of each system.toml that setup needs before any TOML parser is installed:
#   system|extra NAME PORT,  server|client NAME PORT_OFFSET COMMAND,  engine NAME SET...
list_systems() {
  local root=${LAB_SYSTEMS:-$LAB_ROOT} file
  for file in "$root/tools/book/system.toml" "$root"/examples/*/system*.toml; do
    [ ! -f "$file" ] || awk '
      function flush() {
        if (table == "") print (key["only_by_name"] == "true" ? "extra" : "system"), key["name"], key["port"]
        if (table ~ /^(server|client)$/) print table, key["name"], key["port_offset"] + 0, key["command"]
        if (table ~ /^engine\.[^.]*$/) print "engine", substr(table, 8), key["sets"]
        split("", key)
      }
      { opens = /^[ \t]*\[/; sub(/#.*/, ""); sub(/=/, " = "); gsub(/[]["\047,\r]/, " ") }
      opens { flush(); table = $1 }
      $2 == "=" { for (i = 3; i <= NF; i++) key[$1] = key[$1] (i > 3 ? " " : "") $i }
      END { flush() }' "$file"
  done
}

sets_of_engine() { # sets_of_engine ARGUMENTS...: what the --engine among them needs
  list_systems | WORDS=" ${*/#--engine=/--engine } " awk '
    $1 == "system" || $1 == "extra" { named = index(ENVIRON["WORDS"], " " $2 " ") }
    named && $1 == "engine" && index(ENVIRON["WORDS"], " --engine " $2 " ") { for (i = 3; i <= NF; i++) print $i }'
}

# sets_of COMMAND ARGUMENTS...
sets_of() {
  local command=$1
  shift
  case " $* " in *' --mine '* | *' --mine='*) echo exercise ;; esac
  case " $* " in *' --engine'[\ =]*) sets_of_engine "$@" ;; esac
  case "$command $* " in replay*' --open '* | maelstrom*' --open '* | 'maelstrom open '*) echo book ;; esac
  case " $* " in *' --go'[\ =]*) [ -n "${LAB_GO_MODULE:-}" ] || echo go ;; esac # see compile_go
  ! needs_node "$command" "$@" || echo book # which has Node
  case $command in
    up) if wants_book up "$@"; then echo book build exercise web; else echo build exercise; fi ;;
    exercise)
      case ${1:-} in
        check) echo build exercise ;;
        debug) if names_cpp_answer "${@:2}"; then echo build exercise gdb; else echo build exercise; fi ;;
        grade) case " $* " in *' --unconfined '*) ;; *) echo grade ;; esac && echo build exercise book ;;
        prove) echo build exercise book ;;
        *) echo exercise ;;
      esac
      ;;
    new) echo exercise ;;
    run)
      case " $* " in
        ' cmake '* | ' ctest '*) echo build unit ;;
        ' cargo '*) echo rust ;;
        *'experiment.py '*) echo exercise etcd ;; # examples/recorder
        *build/release/*) echo build ;;
        *) echo exercise ;;
      esac
      ;;
    postgres) echo build exercise postgres ;;
    prometheus) echo exercise prometheus ;;
    traffic) echo exercise proxy ;;
    recipe)
      case " $* " in
        *' cache '*) echo exercise recipes postgres redis ;;
        *' outbox '* | *' consumer '*) echo exercise recipes postgres kafka ;;
        *' move '*) echo exercise recipes postgres ;;
        *) echo exercise ;;
      esac
      ;;
    sim | replay) if is_workload "${1:-}"; then echo build exercise; else echo build; fi ;;
    package) echo book build exercise grade web package ;;
    fmt) echo build unit style ;;
    tidy) echo build unit style grade ;; # clang-tidy needs every header
    book) if [ "${1:-}" = build ]; then echo book build web; else echo book build; fi ;;
    bench)
      case ${1:-} in
        queue) echo build unit queues ;;
        store | consensus) echo build unit stores grpc ;;
        chat) echo build unit chats nats ;;
        *) echo build unit ;;
      esac
      ;;
    test) sets_of_tests "$@" | tr ' ' '\n' | grep . | sort -u ;;
    *) echo build ;;
  esac
}

# targets_of COMMAND ARGUMENTS...: what Ninja must have built before the command runs. The lab program builds the rest,
# so that `up` can start with whatever the reader is waiting for.
targets_of() {
  case "$1 ${2:-}" in
    'run '*build/release/*) echo "${2##*build/release/}" ;;
    exercise* | new* | prometheus* | recipe* | run* | traffic*) ;;
    postgres*) echo tools/lab/lab tools/isolation/isolation ;;
    *) echo tools/lab/lab ;;
  esac
}
