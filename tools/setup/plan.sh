# Before packages are installed: what is missing, why and how much, and one question.
# shellcheck shell=bash
# shellcheck disable=SC2154  # way.sh sets the lists of what is missing

downloads='Then, into this folder only: Mermaid and editing tools (50 MB) from npm.'
downloads_of_editors='Then, into this folder only: the compilers of the editors in the book (40 MB) from npm.'
downloads_of_tests='Then, into this folder only: schemathesis, mypy and ruff (45 MB) from PyPI.'
downloads_of_engines='Then, into this folder only: nats-py, aiohttp and msgspec from PyPI,
and the source of NATS from proxy.golang.org.'
downloads_of_etcd='Then, into this folder only: the source of etcd from proxy.golang.org.'
downloads_of_recipes='Then, into this folder only: psycopg, redis-py and confluent-kafka from PyPI.'
downloads_of_kafka='Then, into this folder only: Kafka (45 MB) from Maven Central.'

# The packages whose service Debian starts on installation. Each service is named after its package, except etcd's.
servers='beanstalkd redis-server rabbitmq-server etcd-server nginx postgresql'

# Sets $as_root to what goes before a command that needs root.
# shellcheck disable=SC2034  # packages.sh uses it
find_root() {
  as_root=()
  [ "$(id -u)" -eq 0 ] && return 0
  as_root=(sudo)
  # `sudo -v` comes second, because it asks for a password unless all of the user's rules say NOPASSWD.
  sudo -n true 2>/dev/null || { at_terminal && sudo -v; } || return 1
  [ -n "${http_proxy:-}${https_proxy:-}" ] || return 0
  # By name, because a proxy's address can contain a password, and other users can read a command line.
  local keep_proxy=--preserve-env=http_proxy,https_proxy,no_proxy
  if sudo -n "$keep_proxy" true 2>/dev/null; then
    as_root+=("$keep_proxy")
  else
    say "sudo does not pass on http_proxy and https_proxy here, so apt uses only its own proxy settings."
  fi
}

show_plan() { # show_plan ROWS PACKAGES: what, how large, and why
  local names why size
  # shellcheck disable=SC2086  # a list of names
  size=$(LC_ALL=C apt-get install --assume-no -o Debug::NoLocking=1 --no-install-recommends $2 2>/dev/null |
    sed -n -e 's/^Need to get \(.*\) of archives.*/\1 to download/p' \
      -e 's/^After this operation, \(.*\) of additional.*/\1 on disk/p' |
    tr '\n' ',' | sed 's/,$//; s/,/, /')
  say "Debian packages to install (${size:-size unknown}):"
  printf '%s\n' "$1" | while read -r _ names _ why; do
    say "$(printf '  %-26s %s' "$(candidate_of "$names" || printf '%s' "$names")" "$why")"
  done
}

show_conda_plan() {
  local names probe why yours megabytes packages
  megabytes=$(conda_lines "$from_conda" | awk '{ sum += $2 } END { print sum }')
  say "From conda-forge, into this folder only (about $megabytes MB to download, five times that on disk):"
  printf %s "$from_conda" | while read -r _ names probe why; do
    conda_line "$names"
    yours=''
    [ "$probe" != version ] || is_new_enough "${names%>=*}" || yours=$(version_of "$(program_for "${names%>=*}")")
    say "$(printf '  %-26s %s' "${packages%% *}" "$why${yours:+; yours is $yours}")"
  done
  has_environment installer || say "Its installer, py-rattler (19 MB), comes from PyPI."
}

# Afterward, apt_can_install knows what this release has, or that sudo has failed.
# shellcheck disable=SC2034  # way.sh uses them
read_package_lists() {
  local names is_current=1 unknown=''
  find_root || { has_rights=no && return; }
  step "Reading Debian's package lists" apt_update ||
    { is_current='' && say "  Continuing with the lists from before."; }
  load_candidates
  has_lists=1
  while read -r _ names _; do
    [ -z "$names" ] || candidate_of "$names" >/dev/null || unknown="$unknown ${names##*|}"
  done <<<"$from_apt"
  [ -n "$is_current" ] || [ -z "$unknown" ] || fail "apt knows no package for:$unknown" \
    "The package lists could not be fetched (see the lines above). Check the network, then run the command again."
}

say_downloads() { # say_downloads SET...
  case " $* " in *" book "*) say "$downloads" ;; esac
  case " $* " in *" web "*) say "$downloads_of_editors" ;; esac
  case " $* " in *" api "*) say "$downloads_of_tests" ;; esac
  case " $* " in *" nats "*) say "$downloads_of_engines" ;; esac
  case " $* " in *" stores "*) say "$downloads_of_etcd" ;; esac
  case " $* " in *" recipes "*) say "$downloads_of_recipes" ;; esac
  case " $* " in *" kafka "*) say "$downloads_of_kafka" ;; esac
}

say_services() { # say_services PACKAGE...
  local name services=''
  for name in $servers; do
    case " $* " in *" $name "*) services="$services ${name/etcd-server/etcd}" ;; esac
  done
  [ -n "$services" ] || return 0
  say "Debian starts a network service for each of these once it is installed:$services."
  say "The course does not use those services. To stop them: sudo systemctl disable --now$services"
}

ask_to_install() { # ask_to_install SET..., after find_missing: shows what is missing, and asks once
  local packages='' names
  [ -n "$from_apt$from_conda" ] || return 0
  while read -r _ names _; do
    [ -z "$names" ] || packages="$packages $(candidate_of "$names")"
  done <<<"$from_apt"
  [ -z "$from_apt" ] || show_plan "${from_apt%$'\n'}" "$packages"
  [ -z "$from_conda" ] || show_conda_plan
  say_downloads "$@"
  # shellcheck disable=SC2086  # a list of names
  say_services $packages
  ask "Install them?" || fail "nothing was installed." "Run the command again when you are ready."
}

# Installs what find_missing has found of these sets, so that the book need not wait for the compiler.
install_missing() { # install_missing SET...
  local pattern
  pattern="^($(IFS='|' && echo "$*")) "
  install_packages "$(grep -E "$pattern" <<<"$from_apt")"
  use_system_certificates # they may have been installed just now
  install_from_conda "$(grep -E "$pattern" <<<"$from_conda")"
  from_apt=$(grep -Ev "$pattern" <<<"$from_apt") from_conda=$(grep -Ev "$pattern" <<<"$from_conda")
}
