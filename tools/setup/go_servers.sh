# The servers that are built from a pinned Go module, each into .lab/NAME. Debian 12's NATS cannot sync before it
# acknowledges, which --engine nats needs. Debian's and conda-forge's etcd are too old for a fair benchmark.
# shellcheck shell=bash

go_servers_of() { # go_servers_of SET...
  case " $* " in *' nats '*) echo nats ;; esac
  case " $* " in *' stores '*) echo etcd ;; esac
}

# Go verifies each module against its checksum database.
describe_go_server() { # describe_go_server NAME: sets $program and $module
  case $1 in
    nats) program=nats-server module=github.com/nats-io/nats-server/v2@v2.15.4 ;;
    etcd) program=etcd module=go.etcd.io/etcd/server/v3@v3.7.5 ;;
  esac
}

has_go_server() { # has_go_server NAME
  local program module
  describe_go_server "$1"
  stamp_is "$1" "$module" && [ -x "$LAB_HOME/$1/$program" ]
}

# `go install` refuses etcd's module, because it has replace directives. So this builds it as a dependency.
build_go_module() ( # build_go_module MODULE PROGRAM FOLDER: Go's caches go there, instead of into the home folder
  export GOPATH=$3/path GOMODCACHE=$3/modules GOCACHE=$3/cache GOFLAGS=-modcacherw CGO_ENABLED=0
  mkdir -p "$3/main" && cd "$3/main" && rm -f go.mod go.sum &&
    go mod init server && go get "$1" && go build -buildvcs=false -p "$CMAKE_BUILD_PARALLEL_LEVEL" -o "$2" "${1%@*}"
)

ensure_go_server() { # ensure_go_server NAME
  local program module folder=$LAB_HOME/$1/build
  ! has_go_server "$1" || return 0
  describe_go_server "$1"
  step "Building $program" build_go_module "$module" "$LAB_HOME/$1/$program" "$folder" ||
    fail "Go could not build $program." \
      "It is downloaded from proxy.golang.org once, or from GOPROXY if that is set." \
      "Check the network, then run the command again."
  rm -rf "$folder"
  set_stamp "$1" "$module"
}
