# Which way a command goes: on this machine, with what is missing from apt or conda-forge; in a container; or, where
# neither is possible, the book alone.
# shellcheck shell=bash
# shellcheck disable=SC2046,SC2086,SC2154  # lists of names; container.sh sets $container

may_install() { # root's rights are here, or can be asked for
  [ "$(id -u)" -eq 0 ] && return 0
  command -v sudo >/dev/null 2>&1 || return 1
  sudo -n true 2>/dev/null && return 0
  at_terminal || return 1
  case " $(id -Gn) " in *' sudo '* | *' wheel '* | *' admin '*) return 0 ;; *) return 1 ;; esac
}

may_use_apt() {
  [ -n "${has_rights:-}" ] || if have_apt && may_install; then has_rights=yes; else has_rights=no; fi
  [ "$has_rights" = yes ]
}

# Until read_package_lists has run, every package is assumed to exist, because a new installation has no lists.
apt_can_install() { # apt_can_install NAMES PROBE
  [ "$2" != version ] && may_use_apt && { [ -z "${has_lists:-}" ] || candidate_of "$1" >/dev/null; }
}

conda_can_install() { # conda_can_install NAMES
  local folder
  conda_line "$1" || return 1
  case $folder in toolchain | clang) [ "$(uname -s)" = Linux ] || return 1 ;; esac
  [ "${1%%>*}" != python3-venv ] || find_micromamba >/dev/null
}

needs_toolchain() { # needs_toolchain ROWS, which are missing
  local names probe
  while read -r _ names probe _; do
    if [ -n "$names" ] && is_in_toolchain "$names" && ! apt_can_install "$names" "$probe"; then return 0; fi
  done <<<"$1"
  return 1
}

sort_rows() { # sort_rows SET...
  local rows='' missing set names probe why
  from_apt='' from_conda='' unavailable=''
  while read -r set names probe why; do
    [ -z "$names" ] || is_installed_from_conda "$names" || rows+="$set $names $probe $why"$'\n'
  done <<<"$(rows_of "$@")"
  missing=$(missing_among "$rows")
  local uses_toolchain=''
  if has_toolchain || needs_toolchain "$missing"; then uses_toolchain=1; fi
  while read -r set names probe why; do
    local row="$set $names $probe $why"$'\n' source=unavailable
    if [ -n "$uses_toolchain" ] && is_in_toolchain "$names"; then
      ! conda_can_install "$names" || source=from_conda
    elif [ -z "$names" ] || [[ $missing != *"$set $names "* ]]; then
      continue
    elif apt_can_install "$names" "$probe"; then
      source=from_apt
    elif conda_can_install "$names"; then
      source=from_conda
    fi
    printf -v "$source" %s%s "${!source}" "$row"
  done <<<"$rows"
}

# Sorts the lines of packages.txt that are still to be installed into $from_apt, $from_conda and $unavailable.
find_missing() { # find_missing SET...
  sort_rows "$@"
  [ -z "$from_conda" ] || sort_rows installer "$@"
}

# What runs is asked of the program as it was when it was started: nothing is built for that.
looks_only() { # looks_only COMMAND
  case $1 in
    status | logs | down | kill | pause | resume | restart) return 0 ;;
    partition | isolate | delay | heal) return 0 ;;
    *) return 1 ;;
  esac
}

may_use_container() { [ "$LAB_WAY" != native ] && engine_answers; }

# The data of a folder that has only ever run in a container is in that container's volumes.
lives_in_container() {
  [ ! -x "$LAB_PROGRAM" ] && ! has_toolchain && may_use_container &&
    docker volume inspect "$container-home" >/dev/null 2>&1
}

why_not_here() {
  if [ "$(uname -s)" != Linux ]; then
    echo "this is not Linux"
  elif may_use_apt; then
    echo "this release lacks packages"
  elif have_apt; then
    echo "packages cannot be installed without root or sudo"
  else
    echo "this is not Debian or Ubuntu, and packages are missing"
  fi
}

# Sets $way to native, container or neither, and $because to the reason.
# shellcheck disable=SC2034  # lab and container.sh use them
choose_way() { # choose_way COMMAND ARGUMENTS...
  way=container from_apt=''
  if [ "$LAB_WAY" = container ]; then
    because="--container says so"
  elif [ -z "$LAB_WAY" ] && container_runs; then
    because="this folder's container is running"
  elif looks_only "$1" && [ -x "$LAB_PROGRAM" ]; then
    way=native because="this folder was set up without a container"
  elif lives_in_container; then
    because="this folder has used a container before"
  elif [ "$(uname -s)" != Linux ] && may_use_container; then
    because="this is not Linux; a Docker engine answers"
  elif find_missing $(sets_of "$@") && [ -z "$unavailable" ]; then
    way=native because="all that it needs is installed"
    [ -z "$from_apt$from_conda" ] || because="what is missing can be installed"
  elif may_use_container; then
    because="$(why_not_here); a Docker engine answers"
  else
    way=neither because=$(why_not_here)
  fi
}

# With no way there is still the book, for which the installer is enough.
only_the_book() { # only_the_book COMMAND ARGUMENTS...
  [ "$way" = neither ] && [ -z "$LAB_WAY" ] && has_installer_python || return 1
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
  find_missing book
  ask_to_install book
  install_missing installer book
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
