# ./lab in an unpacked package (docs/packaging.md): nothing is installed, downloaded or compiled.
# shellcheck shell=bash

is_prebuilt() { [ -f "$LAB_BUILD/PREBUILT" ]; }

needs_checkout() { # needs_checkout WHAT
  fail "$1 needs a source checkout with a compiler; this is a prebuilt release." \
    "Clone the repository and run the same command there."
}

require_working_programs() {
  local error
  error=$("$LAB_PROGRAM" --help 2>&1) ||
    fail "the programs of this package do not run on this machine:" "${error%%$'\n'*}" \
      "They need Linux with glibc 2.34 or newer, and were built from" \
      "$(cat "$LAB_BUILD/PREBUILT")." \
      "Clone the repository instead: ./lab then builds them here, or in a container."
}

require_python() { # require_python WHAT
  is_new_enough python3 || fail "$1 needs Python $(minimum_of python3) or newer, as python3 on the PATH." \
    "Get it from https://www.python.org/downloads/ or conda-forge. The editors in the book work without it."
}

require_node() {
  is_new_enough node || fail "TypeScript needs Node $(minimum_of node) or newer, as node on the PATH." \
    "Get it from https://nodejs.org. The editors in the book work without it."
}

require_prometheus() {
  command -v prometheus >/dev/null || fail "./lab prometheus needs Prometheus, as prometheus on the PATH." \
    "On Debian: sudo apt-get install prometheus && sudo systemctl disable --now prometheus"
}

# The lab program itself rejects what it would have to compile: hunt, mutants, bench and --diff.
prepare_prebuilt() { # prepare_prebuilt COMMAND ARGUMENTS...
  local word
  [ "$LAB_WAY" != container ] || needs_checkout --container
  case "$1 ${2:-}" in
    test\ * | fmt\ * | tidy\ * | package\ * | recipe\ *) needs_checkout "./lab $1" ;;
    'book check' | 'book capture' | 'book times' | 'exercise prove') needs_checkout "./lab $1 $2" ;;
    exercise\ * | new\ * | postgres\ * | traffic\ *) require_python "./lab $1" ;;
    prometheus\ *) require_python "./lab $1" && require_prometheus ;;
    'run cmake' | 'run ctest') needs_checkout "$2" ;;
    'run python3' | run\ *.py) require_python "$2" ;;
    'maelstrom open') require_python "./lab $1 $2" ;;
  esac
  for word in "$@"; do
    case ${word%%=*} in
      --engine) needs_checkout --engine ;;
      --mine | --open) require_python "${word%%=*}" ;;
    esac
  done
  ! needs_node "$@" || require_node
  require_working_programs
  PATH=$LAB_BUILD/runtime:$PATH # for mdBook
}

report_optional() { # report_optional NAME USE CHECK...
  local state=found
  "${@:3}" >/dev/null || state=missing
  told "$state" "$1" "$2"
}

doctor_prebuilt() {
  require_working_programs
  printf 'This is a prebuilt release (%s).\n\nOptional\n' "$(cat "$LAB_BUILD/PREBUILT")"
  report_optional curl "for the requests in the book" command -v curl
  report_optional "Python $(minimum_of python3) or newer" "for ./lab exercise, --mine and --open" is_new_enough python3
  report_optional "Node $(minimum_of node) or newer" "for answers in TypeScript" is_new_enough node
  printf '\nAll that ./lab up needs is here.\n'
}
