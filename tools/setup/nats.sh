# The server for --engine nats, in .lab/nats. Debian 12's NATS cannot sync before it acknowledges, so one pinned release
# is built from its Go module.
# shellcheck shell=bash

nats_module=github.com/nats-io/nats-server/v2@v2.15.4 # Go verifies it against its checksum database

has_nats() { stamp_is nats "$nats_module" && [ -x "$LAB_HOME/nats/nats-server" ]; }

build_nats() ( # build_nats FOLDER: Go keeps its caches there, instead of in the reader's home folder
  export GOPATH=$1/path GOMODCACHE=$1/modules GOCACHE=$1/cache GOBIN=$LAB_HOME/nats GOFLAGS=-modcacherw CGO_ENABLED=0
  go install -p "$CMAKE_BUILD_PARALLEL_LEVEL" "$nats_module"
)

ensure_nats() {
  local folder=$LAB_HOME/nats/build
  ! has_nats || return 0
  step "Building NATS" build_nats "$folder" ||
    fail "NATS could not be built." \
      "It is downloaded from proxy.golang.org once, or from GOPROXY if that is set." \
      "Check the network, then run the command again."
  rm -rf "$folder"
  set_stamp nats "$nats_module"
}
