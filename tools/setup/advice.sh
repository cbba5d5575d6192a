# When ./lab cannot install what a command needs: what is missing, and every route that works on this
# system, the shortest first.
# shellcheck shell=bash
# shellcheck disable=SC2154  # way.sh sets $unavailable

micromamba_page=https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html

readable_names() { # readable_names ROWS: "libboost-dev (1.81 or newer)", three to a line
  printf '%s\n' "$1" | awk '{
    sub(/.*\|/, "", $2); if (sub(/>=([0-9]+:)?/, " (", $2)) $2 = $2 " or newer)"
    printf "%s%s", NR == 1 ? "  " : NR % 3 == 1 ? ",\n  " : ", ", $2 } END { print "" }'
}

# Which of several alternatives exists depends on the release, and `satisfy` picks it.
apt_command() { # apt_command ROWS
  printf '%s\n' "$1" | awk '
    $2 !~ /\|/ { sub(/>=.*/, "", $2); names = names " " $2; next }
    { gsub(/>=[^|]*/, " (&)", $2); choices = choices " \047" $2 "\047" }
    END {
      printf "apt-get update"
      if (names) printf " && apt-get install --no-install-recommends%s", names
      if (choices) printf " && apt-get satisfy --no-install-recommends%s", choices
    }'
}

release_page() { # prints nothing unless book.toml names the repository
  sed -n 's|^git-repository-url *= *"\(.*[^/]\)/*".*|\1/releases|p' "$LAB_ROOT/book.toml" 2>/dev/null
}

advise_installer() { # the installer needs a Python, and is enough if conda-forge has everything else
  [ "$(grep -vc '^installer ' <<<"${unavailable%$'\n'}")" = 0 ] || return 0
  mend+=("- Install micromamba, a single file that needs no root. ./lab then gets the rest from conda-forge:"
    "    $micromamba_page")
}

advise_packages() { # advise_packages ROWS
  if ! have_apt; then
    mend+=("- Install the missing packages with this system's package manager, where their names may differ.")
  elif ! may_use_apt; then
    mend+=("- Ask an administrator to run:" "    $(apt_command "$1")")
  fi
}

advise_tarball() { # advise_tarball SET...
  local page
  page=$(release_page)
  [ -n "$page" ] || return 0
  case $(uname -m) in x86_64 | aarch64) ;; *) return 0 ;; esac
  [ "${arguments[0]:-}" != test ] || return 0 # the prebuilt course has no tests
  case " $* " in *' unit '* | *' package '* | *' nats '* | *' etcd '* | *' recipes '*) return 0 ;; esac
  mend+=("- Download the prebuilt course (needs glibc 2.34; C++ exercises only in the"
    "  browser): $page")
}

advise() { # advise SET...: fills $mend
  local rows line
  mend=()
  if [ "$(uname -s)" != Linux ]; then
    mend+=("The course is tested only on Linux. On this system, use the container:")
  else
    rows=${unavailable%$'\n'}
    mend+=("Missing or too old, by their Debian names:")
    while IFS= read -r line; do mend+=("$line"); done < <(readable_names "$rows")
    mend+=("Do one of these, then run the command again:")
    advise_installer
    advise_packages "$rows"
    advise_tarball "$@"
  fi
  mend_engine
}
