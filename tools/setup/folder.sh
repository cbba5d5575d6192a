# What can be wrong with the folder itself, mostly after a way through Windows. ./lab looks for
# Windows line ends before it reads this.
# shellcheck shell=bash

has_lost_marks() { # lab alone does not tell, because `chmod +x lab` is the first thing that a reader tries
  local file
  for file in "$LAB_ROOT"/{lab,tools/setup/alone,web/build}; do
    [ ! -f "$file" ] || [ -x "$file" ] || return 0
  done
  return 1
}

find_in_sources() { # find_in_sources TEST... ACTION: find, in the course's own files below the current folder
  find ./* '(' -path ./build -o -path ./book -o -path ./dist -o -path ./my -o -path ./src -o -name node_modules ')' \
    -prune -o -type f "$@" 2>/dev/null
}

# Git for Windows and some zip programs write a symbolic link as a file that contains the link's target.
flattened_links() {
  local file
  find ./examples ./exercises -type f -size -100c -exec grep -Elx '[A-Za-z0-9_.-]+/[A-Za-z0-9_./-]+' {} + 2>/dev/null |
    while IFS= read -r file; do [ ! -e "${file%/*}/$(cat "$file")" ] || echo "$file"; done
}

# CMake would run again and again, because its output stays older than such a file. The second look clears a file that
# was saved during the first.
has_future_files() {
  local file
  file=$(find_in_sources -mmin -0 -print | head -n 1)
  [ -n "$file" ] && [ -n "$(find "$file" -mmin -0 2>/dev/null)" ]
}

# WSL names the file system of a Windows disk after its letter, such as C:\.
lies_on_windows() {
  case "$(uname -r) $(df -P "$LAB_ROOT" 2>/dev/null | awk 'NR == 2 { print $1 }')" in
    *icrosoft*' '[A-Za-z]:*) return 0 ;;
    *) return 1 ;;
  esac
}

# After `sudo ./lab`, or in another user's checkout, ./lab could not even see what is running.
require_own_folder() {
  local path
  for path in "$LAB_HOME"{,/log,/stamp,/run,/run/lock,/data,/log/setup.log} "$LAB_ROOT"/{build,book} "$LAB_BUILD"; do
    [ ! -e "$path" ] || [ -w "$path" ] || fail "this folder cannot be written to: $path" \
      "Nothing was changed. If another user owns it, use a clone of your own. If you once ran sudo ./lab:" \
      "  sudo ./lab down; sudo chown -R $(id -un) '$LAB_ROOT'"
  done
}

# Much works in spite of these faults, so only a build that could never finish is rejected.
check_folder() { # check_folder COMMAND
  local faults=() is_fatal=''
  ! has_lost_marks || faults+=("- Scripts are no longer executable, and need chmod +x.")
  [ -z "$(flattened_links)" ] || faults+=("- Symbolic links have become text files, so Python and TypeScript fail.")
  if ! is_prebuilt && ! looks_only "$1" && has_future_files; then
    faults+=("- Files are dated in the future, so a build would never finish. Is this machine's clock right?")
    [ "$1" = doctor ] || is_fatal=1
  fi
  if lies_on_windows; then
    say "This folder is on a Windows disk: builds are slow here, and files stop being executable."
    say "Put the course into Linux instead, for example into ~/course."
  fi
  [ "${#faults[@]}" -gt 0 ] || return 0
  (fail "this folder needs a repair:" "${faults[@]}" "This command fixes all of that, and keeps your changes:" \
    "  bash $(printf %q "$LAB_ROOT/tools/setup/repair")") || [ -z "$is_fatal" ] || exit 1
}
