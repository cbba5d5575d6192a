# The files that a command names, as the container sees them. These functions use the variables of visit.
# shellcheck shell=bash
# shellcheck disable=SC2154

copies='' # the folder in the container that has this command's copies, if any
project='' # the folder on this machine that receives an exported project, if any

where_it_lies() { # where_it_lies PATH, which need not be there: its whole name, without links
  local folder
  (cd "$LAB_FROM" && cd -- "$1" 2>/dev/null && pwd -P) && return
  folder=$(cd "$LAB_FROM" && cd "$(dirname -- "$1")" 2>/dev/null && pwd -P) || return 1
  printf '%s/%s\n' "${folder%/}" "${1##*/}"
}

is_path() { # is_path PREVIOUS_WORD WORD: a bare word may be a system's name, even if a folder has that name too
  case $2 in
    / | /dev/* | -*) return 1 ;; # the first stands between the groups of a partition
    /* | . | .. | ./* | ../*) return 0 ;;
    */*) [ ! -e "$LAB_FROM/$2" ] || return 0 ;;
  esac
  case $1 in --svg | --out | grade) return 0 ;; *) [ -f "$LAB_FROM/$2" ] ;; esac
}

copy_in() { # copy_in FILE: sets $seen to the name of a copy, which lasts for this command
  copies=/tmp/lab-$$.files
  seen=$copies/${1##*/}
  docker exec -i --user "$owner" "$container" bash -c 'mkdir -p "${0%/*}" && cat >"$0" && chmod +x "$0"' \
    "$seen" <"$1" || fail "$1 could not be copied into the container." "Nothing was run."
}

# The image has no Go, so this machine's compiles the package, wherever it is.
compile_go() { # compile_go PACKAGE
  local seen module=$LAB_HOME/wasm/host-$$.wasm
  (cd "$LAB_FROM" && "$LAB_ROOT/tools/maelstrom/wasm/build" "$1" "$module") || exit
  copy_in "$module"
  rm "$module"
  flags+=(--env "LAB_GO_MODULE=$seen")
}

# A project belongs outside this folder, so the container writes a copy, which collect_files brings out.
redirect_project() { # redirect_project FOLDER: sets $seen
  case $1 in /*) project=$1 ;; *) project=$LAB_FROM/$1 ;; esac
  if [ -e "$project" ]; then
    case $(ls -A "$project") in
      '' | .git) ;;
      *) fail "$1 already exists and is not an empty folder." "Nothing was written; name a new folder." ;;
    esac
  fi
  copies=/tmp/lab-$$.files
  seen=$copies
  flags+=(--env "LAB_HOST_PROJECT=$1")
}

copy_project_out() {
  mkdir -p "$project" && docker cp "$container:$copies/." "$project" >/dev/null 2>&1 && return
  say "lab: the project could not be copied to $project. Name a folder that you can write to."
  status=1
}

see_from_inside() { # see_from_inside COMMAND PREVIOUS_WORD WORD: sets $seen
  local path
  seen=$3
  case "$1 $2" in
    'sim --go' | 'replay --go') compile_go "$3"; return ;;
    'sim --arg' | 'replay --arg') return ;; # a simulated program sees no real files
  esac
  case "${#arguments[@]} $1 ${arguments[1]:-} $3" in '3 exercise project '[!-]*) redirect_project "$3"; return ;; esac
  is_path "$2" "$3" && path=$(where_it_lies "$3") || return 0
  [ "$path" != "$LAB_ROOT${place#"$seen_at"}/$3" ] || return 0 # the same inside, so messages show it as it was typed
  case $path/ in "$LAB_ROOT"/*) seen=$seen_at${path#"$LAB_ROOT"} && return ;; esac
  case $1 in linearize | isolation) [ "$2" != --svg ] && [ -f "$path" ] && copy_in "$path" && return ;; esac
  # A compiled program is complete by itself, but a script may need the files beside it.
  case $2 in --bin | --wasm) [ -f "$path" ] && ! head -c 2 "$path" | grep -q '#!' && copy_in "$path" && return ;; esac
  fail "the container cannot see $3, which is outside this folder." \
    "Nothing was run. Use a path in $LAB_ROOT/my, which Git ignores."
}

require_visible_folder() { # a program that ./lab run starts may read and write its working folder
  case $(where_it_lies .)/ in
    "$LAB_ROOT"/build/* | "$LAB_ROOT"/.lab/* | "$LAB_ROOT"/node_modules/*) ;; # the container has its own
    "$LAB_ROOT"/*) return 0 ;;
  esac
  fail "the container cannot see the folder that you are in, $LAB_FROM." \
    "Nothing was run. Work in $LAB_ROOT, or move your project into its folder my/."
}

translate_paths() { # translate_paths COMMAND ARGUMENTS...: sets $place and $arguments
  local word flag previous='' seen
  place=$(cd "$LAB_FROM" && pwd -P)
  case $place in "$LAB_ROOT"/*) place=$seen_at${place#"$LAB_ROOT"} ;; *) place=$seen_at ;; esac
  arguments=("$1")
  for word in "${@:2}"; do
    flag=''
    case $word in --*=*) previous=${word%%=*} flag=${word%%=*}= word=${word#*=} ;; esac
    see_from_inside "$1" "$previous" "$word"
    arguments+=("$flag$seen")
    previous=$word
  done
}

collect_files() { # collect_files COMMAND ARGUMENTS...: after the command
  if [ -n "$project" ] && [ "$status" = 0 ]; then copy_project_out; fi
  [ -z "$copies" ] || docker exec --user "$owner" "$container" rm -rf "$copies"
  case " $* " in # the page of web/open is for this machine's browser
    *' --open '* | ' maelstrom open '*) docker cp "$container:$seen_at/.lab/replay.html" "$LAB_HOME/" >/dev/null 2>&1 ;;
  esac
}
