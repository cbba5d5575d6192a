# The compiler and libraries from conda-forge, in .lab/toolchain. They need no root, and replace the
# system's packages for the sets that the files environment*.yml cover.
# shellcheck shell=bash

# The usual installers define a shell function and one of these variables, and leave the PATH alone.
find_conda() { # sets $conda
  for conda in micromamba mamba conda "${MAMBA_EXE:-}" "${CONDA_EXE:-}" "${HOME:-}/.local/bin/micromamba"; do
    command -v "$conda" >/dev/null 2>&1 && return 0
  done
  return 1
}

# The compiler has its own path in its linker flags, unquoted.
path_suits_conda() { case $LAB_ROOT in *[[:space:]]*) return 1 ;; esac; }

environment_of() { # environment_of SET: prints nothing if only the system can supply the set
  case $1 in
    book | build | exercise | grade | api | nats | recipes) echo environment ;;
    unit | clang | style) echo environment-tests ;;
    web) echo environment-web ;;
    gdb | postgres | prometheus | redis | kafka) echo "environment-$1" ;;
  esac
}

outside_toolchain() { # outside_toolchain SET...
  local set
  for set in "$@"; do [ -n "$(environment_of "$set")" ] || echo "$set"; done
}

# A conda environment contains its own path, so it does not survive a move of this folder.
key_of_environment() { echo "$(checksum "$LAB_ROOT/tools/setup/$1.yml") $LAB_ROOT"; }

environments_for() { # environments_for SET...: environment comes first
  local set
  for set in build "$@"; do environment_of "$set"; done | LC_ALL=C sort -u
}

outdated_environments() { # outdated_environments SET...
  local name
  for name in $(environments_for "$@"); do
    if ! has_toolchain || ! stamp_is "$name" "$(key_of_environment "$name")"; then echo "$name"; fi
  done
}

conda_packages() { # conda_packages ENVIRONMENT...
  local name
  for name in "$@"; do sed -n '/^dependencies:/,$s/^  - //p' "$LAB_ROOT/tools/setup/$name.yml"; done
}

# The packages go on the command line, because the three programs read environment files in different ways.
run_conda() ( # run_conda create|install ENVIRONMENT...
  export CONDA_PKGS_DIRS=$LAB_HOME/conda-downloads
  # micromamba ignores the usual variables. This one names the certificates to verify with.
  if [ -n "${SSL_CERT_FILE:-}" ] && ! grep -qs ssl_verify "${HOME:-}"/.{conda,mamba}rc; then
    export MAMBA_SSL_VERIFY=${MAMBA_SSL_VERIFY:-$SSL_CERT_FILE}
  fi
  # shellcheck disable=SC2046  # a list of names
  "$conda" "$1" --yes --prefix "$LAB_HOME/toolchain" --override-channels --channel conda-forge \
    $(conda_packages "${@:2}")
)

# The presets and tools call clang by Debian's names, whichever version the toolchain has.
link_versioned_names() {
  local name bin=$LAB_HOME/toolchain/bin
  for name in clang++-19 clang-tidy-22; do
    [ ! -e "$bin/${name%-*}" ] || [ -e "$bin/$name" ] || ln -s "${name%-*}" "$bin/$name"
  done
}

ensure_toolchain() { # ensure_toolchain SET...
  local outdated name conda action=install
  outdated=$(outdated_environments "$@")
  [ -n "$outdated" ] || return 0
  find_conda || fail "the toolchain in .lab/toolchain needs more packages, and micromamba, mamba and conda are gone." \
    "Put one of them on the PATH and run the command again."
  path_suits_conda || fail "the toolchain in .lab/toolchain does not work in a path with spaces." \
    "Move this folder to a path without spaces, then run the command again."
  # The other environments go with the old toolchain, so all that these sets need is installed again.
  if [ "${outdated%%$'\n'*}" = environment ]; then
    action=create outdated=$(environments_for "$@")
  fi
  say "Packages to install from conda-forge with ${conda##*/}, into .lab/toolchain only (1.5 to 3 GB on disk):"
  # shellcheck disable=SC2086  # a list of names
  say "$(conda_packages $outdated | awk '{ printf "%s%s", NR % 7 == 1 ? (NR > 1 ? "\n  " : "  ") : " ", $0 }')"
  say_downloads "$@"
  ask "Install them?" || fail "nothing was installed." "Run the command again when you are ready."
  [ "$action" = install ] || rm -rf "$LAB_HOME/toolchain" "$LAB_HOME"/stamp/environment*
  # shellcheck disable=SC2046,SC2086  # a list of names
  step "Installing the toolchain" run_conda "$action" $(printf '%s\n' environment $outdated | sort -u) ||
    fail "the toolchain could not be installed from conda-forge." \
      "If it found no CA certificates, set SSL_CERT_FILE to a file that has them." \
      "If the network was down, run the command again. Full log: $LAB_HOME/log/setup.log"
  rm -rf "$LAB_HOME/conda-downloads"
  link_versioned_names
  forget_configurations
  for name in $outdated; do set_stamp "$name" "$(key_of_environment "$name")"; done
  use_toolchain
  say "To use its curl, python3 or cmake in your own shell:  export PATH=\"$LAB_HOME/toolchain/bin:\$PATH\""
}
