# The libraries from outside Debian and conda-forge, under .lab/ and node_modules/: Python's from hash-locked lists,
# npm's from package-lock.json, and GoogleTest's sources.
# shellcheck shell=bash

checksum() { cat "$@" | cksum | tr -d ' '; }

stamp_is() { # stamp_is NAME VALUE
  [ "$(cat "$LAB_HOME/stamp/$1" 2>/dev/null)" = "$2" ]
}

set_stamp() { printf '%s\n' "$2" >"$LAB_HOME/stamp/$1"; }

# What this system trusts. Certificates that were added to Debian's directory after its bundle was written, or before
# there was one, are not in the bundle yet.
system_certificates() {
  local bundle='' file
  for file in "$LAB_HOME/conda/certificates/ssl/cacert.pem" /etc/ssl/ca-bundle.pem /etc/pki/tls/certs/ca-bundle.crt \
    /etc/ssl/certs/ca-certificates.crt "${SSL_CERT_FILE:-}"; do
    [ ! -s "$file" ] || [ "$file" = "$LAB_HOME/certificates.pem" ] || bundle=$file
  done
  [ -z "$bundle" ] || cat "$bundle"
  find /usr/local/share/ca-certificates -name '*.crt' ${bundle:+-newer "$bundle"} -exec awk 1 {} + 2>/dev/null || true
}

# The downloads trust what the system trusts, a company's own certificates too. The Dockerfile uses the same file.
use_system_certificates() {
  local bundle=$LAB_HOME/certificates.pem certificates
  certificates=$(system_certificates)
  [ -n "$certificates" ] || return 0
  [ "$(cat "$bundle" 2>/dev/null)" = "$certificates" ] || printf '%s\n' "$certificates" >"$bundle"
  export SSL_CERT_FILE=${SSL_CERT_FILE:-$bundle} PIP_CERT=${PIP_CERT:-$bundle}
  export NODE_EXTRA_CA_CERTS=${NODE_EXTRA_CA_CERTS:-$bundle} REQUESTS_CA_BUNDLE=${REQUESTS_CA_BUNDLE:-$bundle}
}

# Where the package python3-venv is missing, Debian's Python makes environments without pip. The
# wheel of pip is a package as well, and to download and unpack one takes no rights.
unpack_pip() { # unpack_pip FOLDER
  mkdir -p "$1/lists/partial" "$1/archives/partial"
  local apt=(apt-get -q -o "Dir::State::lists=$1/lists" -o "Dir::Cache=$1")
  (cd "$1" && "${apt[@]}" -o Debug::NoLocking=1 update && "${apt[@]}" download python3-pip-whl &&
    dpkg-deb -x python3-pip-whl_*.deb .)
}

make_environment() { # make_environment FOLDER PYTHON
  local python=$2
  rm -rf "$1"
  "$python" -c 'import ensurepip' 2>/dev/null && { "$python" -m venv "$1"; return; }
  "$python" -m venv --without-pip "$1" && unpack_pip "$1/pip" || return 1
  set -- "$1" "$1"/pip/usr/share/python-wheels/pip-*.whl
  "$1/bin/python" "$2/pip" install --no-index --no-deps "$2" && rm -r "$1/pip"
}

fetch_wheels() { # fetch_wheels ENVIRONMENT LIST
  "$LAB_HOME/$1/bin/python" -m pip install --no-input --disable-pip-version-check --no-compile \
    --require-hashes --only-binary :all: --no-deps -r "$LAB_ROOT/tools/setup/$2"
}

key_of_wheels() { # key_of_wheels NAME: changes with the list, and with Python unless one wheel fits all its versions
  checksum "$LAB_ROOT/tools/setup/requirements-$1.txt" | tr -d '\n'
  [ "$1" = installer ] || version_of python3
}

# The tests and the engines each have their own environment, so a reader of the book never waits for them.
environments_of() { # environments_of SET...
  case " $* " in *' api '*) echo tests ;; esac
  case " $* " in *' style '*) echo installer ;; esac # for mypy
  case " $* " in *' nats '*) echo engines ;; esac
  case " $* " in *' recipes '*) echo recipes ;; esac
}

has_environment() { stamp_is "$1" "$(key_of_wheels "$1")" && [ -x "$LAB_HOME/$1/bin/python" ]; } # has_environment NAME

ensure_environment() { # ensure_environment NAME [PYTHON]
  ! has_environment "$1" || return 0
  rm -f "$LAB_HOME/stamp/$1"
  use_system_certificates
  step "Making .lab/$1" make_environment "$LAB_HOME/$1" "${2:-python3}" ||
    fail "the Python environment of the $1 could not be made." \
      "If Python's module venv or ensurepip is missing, install it, and run the command again."
  step "Fetching the Python packages of the $1" fetch_wheels "$1" "requirements-$1.txt" ||
    fail "the Python packages of the $1 could not be fetched." \
      "They are downloaded from PyPI once. Check the network, then run the command again."
  set_stamp "$1" "$(key_of_wheels "$1")"
}

# The book's editors need GoogleTest compiled for WebAssembly. Debian's library comes with its sources, but
# conda-forge's and those of other distributions do not. cmake/wasm_libraries.cmake looks in the same two places.
googletest_sources=http://deb.debian.org/debian/pool/main/g/googletest/googletest_1.16.0.orig.tar.gz
googletest_sha256=2f54382b5d13d6cd0be2afc524f1e510d37f8ba78c2d439c5bea64ef37e30d01

has_googletest_sources() { [ -d /usr/src/googletest ] || [ -d "$LAB_HOME/googletest" ]; }

fetch_googletest_sources() {
  local draft=$LAB_HOME/googletest.part
  rm -rf "$draft" && mkdir "$draft" &&
    curl --fail --silent --show-error --location --retry 2 --output "$draft/archive" "$googletest_sources" &&
    (cd "$draft" && sha256sum --check <<<"$googletest_sha256  archive" && tar -xzf archive --strip-components=1) &&
    mv "$draft" "$LAB_HOME/googletest"
}

ensure_googletest_sources() {
  has_googletest_sources || step "Fetching GoogleTest's sources" fetch_googletest_sources ||
    fail "GoogleTest's sources could not be fetched." \
      "They are downloaded from deb.debian.org once. Check the network, then run the command again."
}

# Unlike `npm ci`, this keeps what is installed if a download fails. It also follows package-lock.json.
npm_install() { (cd "$LAB_ROOT" && npm install --no-save --ignore-scripts --no-audit --no-fund --loglevel=error "$@"); }

key_of_npm() { checksum "$LAB_ROOT/package.json" "$LAB_ROOT/package-lock.json"; }

has_npm() { # has_npm readers|tests: what the book shows, or what its tests need as well
  local key
  key=$(key_of_npm)
  [ -f "$LAB_ROOT/node_modules/.package-lock.json" ] || return 1
  stamp_is npm "$key tests" || { [ "$1" = readers ] && stamp_is npm "$key readers"; }
}

# mdBook copies src/web into the book. Without this file, theme/diagrams.js loads Mermaid from another host.
has_mermaid() { stamp_is mermaid "$(key_of_npm)" && [ -f "$LAB_ROOT/src/web/mermaid.tiny.js" ]; }

ensure_npm() { # ensure_npm readers|tests
  has_npm "$1" || fetch_npm "$1" ||
    fail "the npm packages could not be fetched. What was installed is unchanged." \
      "They come from npm once; the network is needed for it." \
      "Check the network, then run the command again."
  ! has_mermaid || return 0
  { mkdir -p "$LAB_ROOT/src/web" &&
    cp "$LAB_ROOT/node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js" "$LAB_ROOT/src/web/"; } ||
    fail "Mermaid could not be copied into src/web." "Delete node_modules, then run the command again."
  set_stamp mermaid "$(key_of_npm)"
}

fetch_npm() { # fetch_npm readers|tests
  local what="the tests' packages" omit=()
  [ "$1" = tests ] || what="Mermaid and TypeScript" omit=(--omit=dev)
  step "Fetching $what from npm" npm_install ${omit[@]+"${omit[@]}"} && set_stamp npm "$(key_of_npm) $1"
}
