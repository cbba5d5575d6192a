# Installs the lines of conda.txt into .lab/conda, which needs no root.
# shellcheck shell=bash

# A line "name folder megabytes packages..." for each line of conda.txt. Every command looks up dozens of names.
conda_table=$(awk '/^[a-z]/ { name = $3; $3 = ""; printf "\n%s %s", name, $0 }' "$LAB_ROOT/tools/setup/conda.txt")

conda_line() { # conda_line NAMES: sets $folder, $megabytes and $packages for that line of packages.txt, if it can
  local name=${1%%[>|]*} pattern
  pattern=$'\n'"${name//+/[+]}"$' ([^ ]+) ([^ ]+) +([^\n]+)'
  [[ $conda_table =~ $pattern ]] || return 1
  folder=${BASH_REMATCH[1]} megabytes=${BASH_REMATCH[2]} packages=${BASH_REMATCH[3]}
}

is_in_toolchain() { # is_in_toolchain NAMES
  local folder megabytes packages
  conda_line "$1" && [ "$folder" = toolchain ]
}

is_installed_from_conda() { # is_installed_from_conda NAMES
  local folder megabytes packages
  conda_line "$1" && has_conda_folder "$folder" && grep -qxF -e "$packages" "$LAB_HOME/stamp/conda-$folder"
}

conda_lines() { # conda_lines ROWS: "folder megabytes packages..." for these lines of packages.txt, each once
  local names folder megabytes packages
  while read -r _ names _; do
    [ -z "$names" ] || ! conda_line "$names" || echo "$folder $megabytes $packages"
  done <<<"$1" | awk '!seen[$0]++'
}

# Prints a Python that can run the installer. The one that apt installs may be hidden by an older one on the PATH.
installer_python() {
  local python
  for python in python3 /usr/bin/python3; do
    if is_at_least "$python" 3.10; then echo "$python" && return; fi
  done
  return 1
}

has_installer_python() { installer_python >/dev/null; }

# Its own installer defines a shell function and this variable, and leaves the PATH alone.
find_micromamba() { command -v micromamba || command -v "${MAMBA_EXE:-${HOME:-}/.local/bin/micromamba}"; }

run_micromamba() ( # run_micromamba PATH PACKAGE...
  export CONDA_PKGS_DIRS=$LAB_HOME/conda/cache/micromamba
  # micromamba ignores the usual variables. This one names the certificates to verify with.
  if [ -n "${SSL_CERT_FILE:-}" ] && ! grep -qs ssl_verify "${HOME:-}"/.{conda,mamba}rc; then
    export MAMBA_SSL_VERIFY=${MAMBA_SSL_VERIFY:-$SSL_CERT_FILE}
  fi
  "$(find_micromamba)" create --yes --prefix "$1" --override-channels --channel conda-forge "${@:2}"
)

run_installer() { # run_installer PATH PACKAGE...
  "$LAB_HOME/installer/bin/python" -B "$LAB_ROOT/tools/setup/install_conda.py" "$1" "$LAB_HOME/conda/cache" "${@:2}"
}

install_conda_folder() { # install_conda_folder FOLDER LINES: adds that folder's packages among the lines of conda_lines
  local path=$LAB_HOME/conda/$1 stamp=$LAB_HOME/stamp/conda-$1 installer=run_micromamba wanted
  if has_installer_python; then installer=run_installer && ensure_environment installer "$(installer_python)"; fi
  has_conda_folder "$1" || rm -rf "$stamp" "$path"
  # The stamp may name a version that conda.txt has since replaced.
  wanted=$(while read -r _ folder megabytes packages; do
    [ "$folder" = "$1" ] || continue
    if [[ $2 == *"$folder $megabytes $packages"* ]] || grep -qsxF -e "$packages" "$stamp"; then echo "$packages"; fi
  done <<<"$conda_table" | sort -u)
  rm -f "$stamp"
  # shellcheck disable=SC2086  # a list of names
  step "Fetching $1 from conda-forge" "$installer" "$path" $wanted ||
    fail "a download from conda-forge failed." \
      "If a certificate was rejected, set SSL_CERT_FILE to a file that has your company's." \
      "If the network was down, run the command again; it continues where it stopped." \
      "If conda-forge has no build for this machine, add --container to the command."
  printf '%s\n' "$path" "$wanted" >"$stamp"
  use_conda_folders
}

install_from_conda() { # install_from_conda ROWS
  local lines folders name
  lines=$(conda_lines "$1")
  folders=$(awk '!seen[$1]++ { print $1 }' <<<"$lines")
  for name in $folders; do install_conda_folder "$name" "$lines"; done
}
