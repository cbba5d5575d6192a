# The server for --engine nats, in .lab/nats. Debian 12's NATS cannot sync before it acknowledges, so one pinned release
# is built from its Go module. Go itself comes from the same module proxy, and is deleted afterwards.
# shellcheck shell=bash

nats_module=github.com/nats-io/nats-server/v2@v2.15.4 # Go verifies it against its checksum database
go_version=1.27.5

go_for_this_machine() { # prints Go's name for the platform, and the SHA-256 of its toolchain
  case $(uname -sm) in
    'Linux x86_64') echo linux-amd64 4759eb3a2fe575e774414e1d470f4ba6306dabcd41721064d788ef09836a1476 ;;
    'Linux aarch64') echo linux-arm64 925e6c32e83fc4081e5728484cfb43feefb530e39d38ee355a9753dba7d0993e ;;
    *) return 1 ;;
  esac
}

has_nats() { stamp_is nats "$nats_module" && [ -x "$LAB_HOME/nats/nats-server" ]; }

fetch_go() { # fetch_go FOLDER PLATFORM SHA256: unpacks it into FOLDER/go
  local proxy=${GOPROXY:-https://proxy.golang.org} version=v0.0.1-go$go_version.$2
  rm -rf "$1" && mkdir -p "$1" &&
    curl --fail --silent --show-error --location --retry 2 --output "$1/go.zip" \
      "${proxy%%[,|]*}/golang.org/toolchain/@v/$version.zip" &&
    echo "$3  -" >"$1/go.sha256" && sha256sum --check "$1/go.sha256" <"$1/go.zip" &&
    python3 -m zipfile --extract "$1/go.zip" "$1" &&
    mv "$1/golang.org/toolchain@$version" "$1/go" &&
    chmod -R +x "$1/go/bin" "$1/go/pkg/tool"
}

build_nats() ( # build_nats FOLDER: Go keeps its caches and settings there, instead of in the reader's home folder
  export GOROOT=$1/go GOPATH=$1/path GOMODCACHE=$1/modules GOCACHE=$1/cache XDG_CONFIG_HOME=$1/config
  export GOBIN=$LAB_HOME/nats GOTOOLCHAIN=local GOFLAGS=-modcacherw CGO_ENABLED=0
  "$GOROOT/bin/go" telemetry off && "$GOROOT/bin/go" install -p "$CMAKE_BUILD_PARALLEL_LEVEL" "$nats_module"
)

ensure_nats() {
  local go folder=$LAB_HOME/nats/build
  ! has_nats || return 0
  go=$(go_for_this_machine) ||
    fail "NATS can be built only on Linux, for x86-64 and 64-bit ARM." "Add --container to the command."
  use_system_certificates
  # shellcheck disable=SC2086  # two words
  { step "Fetching Go" fetch_go "$folder" $go && step "Building NATS" build_nats "$folder"; } ||
    fail "NATS could not be built." \
      "Go and NATS are downloaded from proxy.golang.org once, or from GOPROXY if that is set." \
      "Check the network, then run the command again."
  rm -rf "$folder"
  set_stamp nats "$nats_module"
}
