#!/usr/bin/env bash
# In an image or its container:
#   image.sh SET...                 installs with apt what these sets of packages.txt take from Debian
#   image.sh --list SET...          prints those lines instead
#   image.sh --conda FOLDER SET...  installs the rest from conda-forge, as ./lab would with FOLDER as its .lab
set -uo pipefail
LAB_ROOT=$(cd "$(dirname "$0")/../.." && pwd -P)
# shellcheck source=tools/setup/say.sh
. "$LAB_ROOT/tools/setup/say.sh"
# shellcheck source=tools/setup/path.sh
. "$LAB_ROOT/tools/setup/path.sh"
# shellcheck source=tools/setup/packages.sh
. "$LAB_ROOT/tools/setup/packages.sh"
# shellcheck source=tools/setup/conda.sh
. "$LAB_ROOT/tools/setup/conda.sh"

# Debian's compiler is too old, so an image never uses Debian's libraries either.
is_from_conda() { [ "$2" = version ] || is_in_toolchain "$1"; } # is_from_conda NAMES PROBE

missing_from_debian() { # missing_from_debian SET...
  missing_among "$(rows_of "$@" | while read -r set names probe why; do
    is_from_conda "$names" "$probe" || echo "$set $names $probe $why"
  done)"
}

# Debian 12 has clang 22 only among its security updates. Where apt lacks it, ./lab later takes it from conda-forge.
not_left_to_conda() { # not_left_to_conda ROWS, after load_candidates
  local set names rest
  while read -r set names rest; do
    if candidate_of "$names" >/dev/null || ! conda_line "$names"; then echo "$set $names $rest"; fi
  done <<<"$1"
}

if [ "${1:-}" = --conda ]; then
  # shellcheck source=tools/setup/tools.sh
  . "$LAB_ROOT/tools/setup/tools.sh"
  LAB_HOME=$2
  mkdir -p "$LAB_HOME/log" "$LAB_HOME/stamp"
  use_system_certificates
  install_from_conda "$(rows_of "${@:3}" | while read -r set names probe _; do
    if is_from_conda "$names" "$probe"; then echo "$set $names"; fi
  done)"
  rm -rf "$LAB_HOME"/{installer,conda/cache}
  exit
fi

LAB_HOME=$(mktemp -d)
mkdir "$LAB_HOME/log"
[ "${1:-}" != --list ] || { missing_from_debian "${@:2}"; exit; }
rows=$(missing_from_debian "$@")
if [ -n "$rows" ]; then
  step "Reading Debian's package lists" apt_update || exit
  load_candidates
  rows=$(not_left_to_conda "$rows")
  install_packages "$rows"
  rows=$(missing_among "$rows")
  [ -z "$rows" ] || fail "apt knows no package for: $rows"
fi
rm -rf "$LAB_HOME" /var/lib/apt/lists/*
