# The system's packages: what is missing of tools/setup/packages.txt, and how to get it. A change
# here has the image of container.sh built anew; what a reader is told of it stands in plan.sh.
# shellcheck shell=bash

as_root=() # goes before a command that needs root; find_root sets it

have_apt() { command -v apt-get >/dev/null 2>&1 && command -v dpkg-query >/dev/null 2>&1; }

# Prints the lines of packages.txt that belong to the given sets, each package once.
rows_of() {
  local set names rest wanted=" $* " seen=" "
  while read -r set names rest; do
    case $set in '' | '#'*) continue ;; esac
    case $wanted in *" $set "*) ;; *) continue ;; esac
    case $seen in *" $names "*) continue ;; esac
    seen="$seen$names "
    printf '%s %s %s\n' "$set" "$names" "$rest"
  done <"$LAB_ROOT/tools/setup/packages.txt"
}

names_in() { awk '/^[a-z]/ { print $2 }' | tr '|' '\n' | sed 's/>=.*//'; } # of the rows on standard input

# load_installed ROWS: fills $installed with a line "name version" for each package that is there.
load_installed() {
  # shellcheck disable=SC2046  # a list of names
  installed=$(printf '\n'
    dpkg-query -W -f='${db:Status-Abbrev}|${Package}|${Version}\n' $(printf '%s\n' "$1" | names_in) 2>/dev/null |
      sed -n 's/^ii *|\([^|]*\)|/\1 /p')
}

# Fills $candidates in the same form, for each package of packages.txt that apt can install. It asks for all of them at
# once, because each call takes over a second where apt keeps no cache, as in a container.
load_candidates() {
  # shellcheck disable=SC2046  # a list of names
  candidates=$(printf '\n'
    LC_ALL=C apt-cache policy $(names_in <"$LAB_ROOT/tools/setup/packages.txt") 2>/dev/null |
      awk '/^[^ ]/ { name = $1; sub(/:$/, "", name) } $1 == "Candidate:" && $2 != "(none)" { print name, $2 }')
}

fits() { # fits VERSION NAME[>=MINIMUM]
  case $2 in
    *'>='*) dpkg --compare-versions "$1" ge "${2#*>=}" ;;
    *) true ;;
  esac
}

first_fitting() { # first_fitting 'A|B>=1' VERSIONS: prints the first package that has a fitting version in that list
  local name version rest="$1|"
  while [ -n "$rest" ]; do
    name=${rest%%|*} rest=${rest#*|}
    case $2 in *"
${name%%>=*} "*) ;; *) continue ;; esac
    version=${2#*"
${name%%>=*} "}
    version=${version%%"
"*}
    if fits "$version" "$name"; then printf '%s\n' "${name%%>=*}"; return 0; fi
  done
  return 1
}

candidate_of() { first_fitting "$1" "${candidates:-}"; } # after load_candidates

has_postgres() { command -v initdb >/dev/null || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null; }

# found_headers ROWS: those of their headers that the compiler finds.
found_headers() {
  printf '%s\n' "$1" | awk '$3 ~ /^</ { print "#if __has_include(" $3 ")\n\"" $3 "\"\n#endif" }' |
    "$(program_for g++)" -E -P -x c++ - 2>/dev/null
}

passes() { # passes PROBE HEADERS
  case $1 in
    -) ! have_apt ;;
    \<*) case $2 in *"$1"*) return 0 ;; *) return 1 ;; esac ;;
    *'()') "${1%'()'}" ;;
    *) command -v "$1" >/dev/null 2>&1 ;;
  esac
}

# missing_among ROWS: those that dpkg does not list and whose probe fails.
missing_among() {
  local set names probe why headers='' installed=''
  [ -n "$1" ] || return 0
  have_apt && load_installed "$1"
  printf '%s\n' "$1" | while read -r set names probe why; do
    if [ "$probe" = version ]; then
      is_new_enough "${names%>=*}" && continue
    else
      [ -z "$names" ] || first_fitting "$names" "$installed" >/dev/null && continue
      case $headers$probe in \<*) headers=" $(found_headers "$1")" ;; esac
      passes "$probe" "$headers" && continue
    fi
    printf '%s %s %s %s\n' "$set" "$names" "$probe" "$why"
  done
}

apt_install() {
  ${as_root[@]+"${as_root[@]}"} env DEBIAN_FRONTEND=noninteractive LC_ALL=C apt-get install -y -q \
    --no-install-recommends -o DPkg::Lock::Timeout=300 -o Acquire::Retries=2 "$@"
}

apt_update() {
  ${as_root[@]+"${as_root[@]}"} env LC_ALL=C apt-get update -q -o APT::Update::Error-Mode=any \
    -o DPkg::Lock::Timeout=300 -o Acquire::Retries=2
}

# Debian starts Prometheus as a service on every network interface, at the port that ./lab prometheus needs.
disable_prometheus() {
  ${as_root[@]+"${as_root[@]}"} env PATH="$PATH:/usr/sbin:/sbin" \
    bash -c 'update-rc.d prometheus disable && invoke-rc.d prometheus stop'
}

# install_packages ROWS: these lines of packages.txt, with $as_root.
install_packages() {
  local rows=$1 packages='' count=0 set names rest
  [ -n "$rows" ] || return 0
  while read -r set names rest; do
    packages="$packages $(candidate_of "$names")"
    count=$((count + 1))
  done <<ROWS
$rows
ROWS
  # shellcheck disable=SC2086  # a list of names
  step "Installing $count packages with apt" apt_install $packages ||
    fail "the packages could not be installed." \
      "If the network was down, run the command again; it continues where it stopped." \
      "Full log: $LAB_HOME/log/setup.log"
  case "$packages " in *' prometheus '*) ;; *) return 0 ;; esac
  step "Disabling Debian's Prometheus service" disable_prometheus ||
    say "The service may still run. To stop it: sudo systemctl disable --now prometheus"
}
