# The set-up of one command: what it lacks is installed, fetched and built. When nothing is lacking,
# no other ./lab is waited for.
# shellcheck shell=bash
# shellcheck disable=SC2046,SC2086,SC2154  # lists of names; way.sh sets $way and $because, advise $mend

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

sets_to_install() { # sets_to_install COMMAND ARGUMENTS...
  sets_of "$@"
  if { [ "$way" = conda ] && find_conda; } || { [ "$1 $way" = 'up apt' ] && apt_has web; }; then
    optional_sets_of "$@"
  fi
}

is_set_up() { # is_set_up COMMAND ARGUMENTS...
  local sets name
  sets=$(sets_to_install "$@" | tr '\n' ' ')
  case $way in apt | neither) return 1 ;; conda) [ -z "$(outdated_environments $sets)" ] || return 1 ;; esac
  case " $sets" in *' book '*) has_python_tools && has_npm "$(npm_of "$@")" && has_mermaid || return 1 ;; esac
  for name in $(environments_of $sets); do has_environment "$name" || return 1; done
  case " $sets" in *' nats '*) has_nats || return 1 ;; esac
  if configures_only "$@"; then is_configured; return; fi
  builds_nothing "$@" || nothing_to_build $(targets_of "$@")
}

set_up() { # set_up COMMAND ARGUMENTS...
  local sets name
  sets=$(sets_to_install "$@" | tr '\n' ' ')
  if [ "$way" = neither ]; then
    advise $sets
    fail "this command cannot run here: $because." "${mend[@]}"
  fi
  lock_setup
  if [ "$way" = conda ] || has_toolchain; then ensure_toolchain $sets; fi
  if [ "$1 $way" = 'up apt' ] && wants_book "$@" && ! apt_has web; then
    say "This release has no packages for compiling to WebAssembly, so the book will lack its playgrounds and editors."
    say "With Docker, this command builds them: ./lab book build --container"
  fi
  plan_packages $(system_sets $sets)
  case " $sets" in
    *' book '*)
      install_packages $(system_sets book)
      use_system_certificates # they may have been installed just now
      ensure_python_tools
      ensure_npm "$(npm_of "$@")"
      ;;
  esac
  [ "$1" != up ] || nothing_to_build $(targets_of "$@") || serve_book_early "$@"
  if [ "$1" = up ] && wants_book "$@"; then # so that ./lab test works offline; the book does not need them
    has_npm tests || fetch_npm tests || say "./lab test will try that again."
  fi
  install_packages $(system_sets $sets)
  for name in $(environments_of $sets); do ensure_environment "$name"; done
  case " $sets" in *' nats '*) ensure_nats ;; esac
  if configures_only "$@"; then
    configure
  elif ! builds_nothing "$@"; then
    build $(targets_of "$@")
  fi
  unlock_setup
  stop_early_book
}
