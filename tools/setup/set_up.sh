# The set-up of one command: what it lacks is installed, fetched and built. When nothing is lacking,
# no other ./lab is waited for.
# shellcheck shell=bash
# shellcheck disable=SC2046,SC2086  # lists of names

npm_of() { # npm_of COMMAND ARGUMENTS...: what it needs from npm
  case "$1 ${2:-}" in test* | 'book check') echo tests ;; *) echo readers ;; esac
}

configures_only() { # what is built depends on the exercise
  case "$1 ${2:-}" in 'exercise check' | 'exercise prove') return 0 ;; *) return 1 ;; esac
}

is_set_up() { # is_set_up COMMAND ARGUMENTS...
  local sets name
  sets=$(sets_of "$@" | tr '\n' ' ')
  [ -z "$(missing_rows $sets)" ] || return 1
  case " $sets" in *' book '*) has_python_tools && has_npm "$(npm_of "$@")" || return 1 ;; esac
  for name in $(environments_of $sets); do has_environment "$name" || return 1; done
  if configures_only "$@"; then [ -f "$LAB_BUILD/build.ninja" ]; return; fi
  [ "$1" = exercise ] || nothing_to_build $(targets_of "$@")
}

set_up() { # set_up COMMAND ARGUMENTS...
  local sets name
  sets=$(sets_of "$@" | tr '\n' ' ')
  lock_setup
  plan_packages $sets
  case " $sets" in
    *' book '*)
      install_packages book
      use_system_certificates
      ensure_python_tools
      ensure_npm "$(npm_of "$@")"
      ;;
  esac
  [ "$1" != up ] || nothing_to_build $(targets_of "$@") || serve_book_early "$@"
  install_packages $sets
  for name in $(environments_of $sets); do ensure_environment "$name"; done
  if configures_only "$@"; then
    configure
  elif [ "$1" != exercise ]; then
    build $(targets_of "$@")
  fi
  unlock_setup
  stop_early_book
}
