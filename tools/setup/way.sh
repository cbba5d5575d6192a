# Which way a command goes: on this machine (with what is there, with packages from apt, or with the
# toolchain from conda-forge), in a container, or, where none of these is possible, the book alone.
# shellcheck shell=bash
# shellcheck disable=SC2046,SC2086,SC2154  # lists of names; container.sh sets $container, find_conda $conda

is_debian() { have_apt && [ "$(sed -n 's/^ID=//p' /etc/os-release 2>/dev/null)" = debian ]; }

may_install() { # root's rights are here, or can be asked for
  [ "$(id -u)" -eq 0 ] && return 0
  command -v sudo >/dev/null 2>&1 || return 1
  sudo -n true 2>/dev/null && return 0
  at_terminal || return 1
  case " $(id -Gn) " in *' sudo '* | *' wheel '* | *' admin '*) return 0 ;; *) return 1 ;; esac
}

may_use_apt() { have_apt && [ -z "${apt_lacks:-}${sudo_failed:-}" ] && may_install; }

# Asks the package lists as they are, so a release that is too old costs no password and no download. A package that
# they don't have proves nothing, because a new installation has no lists: apt_supplies decides after updating them.
apt_may_suffice() { # apt_may_suffice ROWS
  local names
  have_apt && [ -z "${apt_lacks:-}" ] || return 1
  load_candidates
  while read -r _ names _; do
    case $names in *'>='*) ;; *) continue ;; esac
    if ! candidate_of "$names" >/dev/null && candidate_of "${names%>=*}" >/dev/null; then
      apt_lacks="${apt_lacks:-} ${names##*|}"
    fi
  done <<<"$1"
  [ -z "${apt_lacks:-}" ]
}

# What runs is asked of the program as it was when it was started: nothing is built for that.
looks_only() { # looks_only COMMAND
  case $1 in
    status | logs | down | kill | pause | resume | restart) return 0 ;;
    partition | isolate | delay | heal) return 0 ;;
    *) return 1 ;;
  esac
}

system_sets() { # system_sets SET...: those that the system has to supply
  if has_toolchain || [ "${way:-}" = conda ]; then outside_toolchain "$@"; else echo "$@"; fi
}

may_use_conda() { # may_use_conda SET...
  [ "$(uname -s)" = Linux ] && path_suits_conda && find_conda && [ -z "$(missing_rows $(outside_toolchain "$@"))" ]
}

may_use_container() { [ "$LAB_WAY" != native ] && engine_answers; }

# The data of a folder that has only ever run in a container is in that container's volumes.
lives_in_container() {
  [ ! -x "$LAB_PROGRAM" ] && ! has_toolchain && may_use_container &&
    docker volume inspect "$container-home" >/dev/null 2>&1
}

why_not_here() {
  if [ -n "${apt_lacks:-}" ]; then
    echo "this release has no package for$apt_lacks"
  elif have_apt; then
    echo "packages cannot be installed without root or sudo"
  else
    echo "this is not Debian or Ubuntu, and packages are missing"
  fi
}

# Sets $way to native, apt, conda, container or neither, and $because to the reason.
# shellcheck disable=SC2034  # lab and container.sh use them
choose_way() { # choose_way COMMAND ARGUMENTS...
  local sets missing
  way=''
  if [ "$LAB_WAY" = container ]; then
    way=container because="--container says so"
  elif [ -z "$LAB_WAY" ] && container_runs; then
    way=container because="this folder's container is running"
  elif looks_only "$1" && [ -x "$LAB_PROGRAM" ]; then
    way=native because="this folder was set up without a container"
  fi
  [ -z "$way" ] || return 0
  sets=$(sets_of "$@")
  missing=$(missing_rows $(system_sets $sets))
  if [ -z "$missing" ] && has_toolchain; then
    way=conda because="this folder has its own toolchain from conda-forge"
  elif [ -z "$missing" ] && is_debian; then
    way=native because="all the packages are installed here"
  elif is_debian && may_use_apt; then
    way=apt because="this is Debian, and packages may be installed"
  elif lives_in_container; then
    way=container because="this folder has used a container before"
  elif [ -z "$missing" ] && { [ "$(uname -s)" = Linux ] || ! may_use_container; }; then
    way=native because="this system has all that is needed"
  elif apt_may_suffice "$missing" && may_use_apt; then
    way=apt because="this is Ubuntu or another relative of Debian, and packages may be installed"
  elif may_use_conda $sets; then
    way=conda because="$(why_not_here); ${conda##*/} installs a toolchain into this folder"
  elif may_use_container; then
    way=container because="$(why_not_here); a Docker engine answers"
  else
    way=neither because=$(why_not_here)
  fi
}

# With no way there is still the book, for which Python is enough.
only_the_book() { # only_the_book COMMAND ARGUMENTS...
  [ "$way" = neither ] && [ -z "$LAB_WAY" ] || return 1
  local python=''
  find_python
  "$python" -c '' 2>/dev/null || return 1
  case "$1 ${2:-}" in
    up*) wants_book "$@" ;;
    'book serve' | 'book build') return 0 ;;
    *) return 1 ;;
  esac
}

book_alone() { # book_alone COMMAND ARGUMENTS...
  local line mend=() book_port=''
  if [ "$1 ${2:-}" = 'book build' ]; then
    say "Only the book's text can be built here, without playgrounds and editors: $because."
  else
    say "Only the book works here: $because."
  fi
  advise $(sets_of "$@")
  for line in "${mend[@]}"; do say "  $line"; done
  case " $* " in
    *' -d '* | *' --detach '*)
      fail "the book alone cannot be left in the background." \
        "Omit -d, or end the line with &."
      ;;
  esac
  lock_setup
  ensure_python_tools
  ensure_npm readers
  unlock_setup
  trap - EXIT INT TERM HUP
  if [ "$1 ${2:-}" = 'book build' ]; then exec tools/setup/build_pages; fi
  find_book_port "$@"
  refuse_used_port book "$book_port"
  say "The book opens at http://127.0.0.1:$book_port; Ctrl-C stops it."
  note_book
  exec mdbook serve --hostname 127.0.0.1 --port "$book_port"
}
