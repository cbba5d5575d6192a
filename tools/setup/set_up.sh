# The set-up of one command: what it lacks is installed, fetched and built. When nothing is lacking,
# no other ./lab is waited for.
# shellcheck shell=bash
# shellcheck disable=SC2046,SC2086,SC2154  # lists of names; way.sh sets $way and what is missing, advise $mend

npm_of() { # npm_of COMMAND ARGUMENTS...: what it needs from npm
  case "$1 ${2:-}" in test* | 'book check') echo tests ;; *) echo readers ;; esac
}

configures_only() { # what is built depends on the exercise
  case "$1 ${2:-}" in
    'exercise check' | 'exercise debug' | 'exercise grade' | 'exercise prove') return 0 ;;
    *) return 1 ;;
  esac
}

builds_nothing() { [ -z "$(targets_of "$@")" ]; }

# The tools of release 0.11.0. The builds remember them, and its compilers too.
earlier_tools() {
  local path
  for path in "$LAB_HOME"/{python,node,toolchain,rattler,page-python} "$LAB_ROOT"/{src,book}/web/clang/sysroot.gzip; do
    [ ! -e "$path" ] || echo "$path"
  done
}

remove_earlier_tools() {
  local path
  [ -n "$(earlier_tools)" ] || return 0
  forget_configurations
  earlier_tools | while IFS= read -r path; do rm -rf "$path"; done
}

is_set_up() { # is_set_up COMMAND ARGUMENTS...
  local sets name
  sets=$(sets_of "$@" | tr '\n' ' ')
  [ "$way" = native ] && [ -z "$from_apt$from_conda$(earlier_tools)" ] || return 1
  case " $sets" in *' book '*) has_npm "$(npm_of "$@")" && has_mermaid || return 1 ;; esac
  case " $sets" in *' web '*) has_googletest_sources || return 1 ;; esac
  for name in $(environments_of $sets); do has_environment "$name" || return 1; done
  for name in $(go_servers_of $sets); do has_go_server "$name" || return 1; done
  if configures_only "$@"; then is_configured; return; fi
  builds_nothing "$@" || nothing_to_build $(targets_of "$@")
}

set_up() { # set_up COMMAND ARGUMENTS...
  local sets name
  sets=$(sets_of "$@" | tr '\n' ' ')
  if [ "$way" = neither ]; then
    advise $sets
    fail "this command cannot run here: $because." "${mend[@]}"
  fi
  lock_setup
  use_conda_folders # another ./lab may have installed something while this one waited
  find_missing $sets
  ask_to_install $sets
  remove_earlier_tools
  has_toolchain || [[ $from_conda != *" g++>="* ]] || forget_configurations
  case " $sets" in *' book '*) install_missing installer book; ensure_npm "$(npm_of "$@")" ;; esac
  [ "$1" != up ] || nothing_to_build $(targets_of "$@") || serve_book_early "$@"
  if [ "$1" = up ] && wants_book "$@"; then # so that ./lab test works offline; the book does not need them
    has_npm tests || fetch_npm tests || say "./lab test will try that again."
  fi
  install_missing installer $sets
  case " $sets" in *' web '*) ensure_googletest_sources ;; esac
  for name in $(environments_of $sets); do ensure_environment "$name"; done
  for name in $(go_servers_of $sets); do ensure_go_server "$name"; done
  if configures_only "$@"; then
    configure
  elif ! builds_nothing "$@"; then
    build $(targets_of "$@")
  fi
  unlock_setup
  stop_early_book
}
