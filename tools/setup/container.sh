# The way through a container: an image with the course's packages (the stage `lab` of the
# Dockerfile), one container for this folder, and commands that go into it. The container is there
# while a command of ours is in it, or what `./lab up -d` has left running.
# shellcheck shell=bash

image=lab-tools
container=lab-$(printf '%s' "$LAB_ROOT" | cksum | cut -d ' ' -f 1)
seen_at=/course              # where the container sees this folder
visitors=$LAB_HOME/container # a file for each ./lab that is in it, named after its process
because=''                   # why a command goes this way; choose_way says it
# Read before limit_build_jobs sets it: this machine's cores and memory may not be the engine's.
requested_jobs=${CMAKE_BUILD_PARALLEL_LEVEL:-}
export DOCKER_CLI_HINTS=false # Docker Desktop's advertisement would read as the course's next step

# ---- The engine ---------------------------------------------------------------------------------

# Fills $engine_words with the engine's version, or with why there is none.
engine_answers() {
  engine_words=
  command -v docker >/dev/null 2>&1 || return 1
  engine_words=$(docker version --format '{{.Server.Version}}' 2>&1)
}

# Adds to $mend what would bring an engine.
mend_engine() {
  if engine_answers; then
    mend+=("- Use a container: replace --native with --container.")
  elif [ -z "$engine_words" ]; then
    mend+=("- Install Docker, and ./lab works in a container: https://docs.docker.com/get-started/get-docker/")
  else
    case $engine_words in
      *'permission denied'*)
        mend+=("- Get access to the local Docker engine: have this run, then log out and in again:"
          "    sudo usermod -aG docker $(id -un)")
        ;;
      *)
        mend+=("- Start the Docker engine. docker reported:"
          "    $(printf '%s\n' "$engine_words" | tail -n 1)")
        ;;
    esac
  fi
}

# Whether the engine's network is this machine's own, and its user ids too. It is neither in the
# virtual machine of Docker Desktop or Colima, nor when Docker runs without root.
engine_is_here() {
  if [ -z "${engine_place:-}" ]; then
    engine_place=elsewhere
    case $(docker info --format '{{.Name}} {{.SecurityOptions}}' 2>/dev/null) in
      *rootless* | *userns*) ;;
      "$(uname -n) "*) engine_place=here ;;
    esac
  fi
  [ "$engine_place" = here ]
}

# ---- The image ----------------------------------------------------------------------------------

read_image() { # fills $image_made_of and $image_sets from its labels; false when there is none
  local labels
  image_made_of='' image_sets=''
  labels=$(docker image inspect \
    --format '{{index .Config.Labels "lab.made-of"}} {{index .Config.Labels "lab.sets"}}' \
    "$image" 2>/dev/null) || return 1
  image_made_of=${labels%% *} image_sets=${labels#* }
}

build_image() { # build_image SET...
  local more=() variable
  [ $# -eq 0 ] || more=(--build-arg "MORE=$*")
  case " $* " in *' web '*) more+=(--build-arg WEB=web) ;; esac
  for variable in http_proxy https_proxy no_proxy; do
    [ -z "${!variable:-}" ] || more+=(--build-arg "$variable")
  done
  # The network of this machine, where the engine is here, is the one that is known to work.
  ! engine_is_here || more+=(--network host)
  docker build --target lab --label "lab.made-of=$made_of" --label "lab.sets=$*" \
    ${more[@]+"${more[@]}"} --tag "$image" "$LAB_ROOT"
}

# Builds the image when there is none, when what it is made of has changed, or when it lacks a set.
ensure_image() { # ensure_image SET...
  local made_of set lacks=
  made_of=$(cd "$LAB_ROOT/tools/setup" &&
    checksum ../../Dockerfile {image,say,path,packages,conda}.sh {packages,conda}.txt)
  read_image
  for set in "$@"; do
    case " book build exercise grade $image_sets $lacks " in *" $set "*) ;; *) lacks="$lacks $set" ;; esac
  done
  [ "$image_made_of" = "$made_of" ] && [ -z "$lacks" ] && return 0
  say "Debian's packages go into a Docker image, $image: 1 GB on disk with the book's playgrounds."
  say "The compiler, Python and Node then go from conda-forge into a volume: 360 MB to download, 2 GB on disk."
  say "  ($because)"
  [ -z "$(release_page)" ] ||
    say "A release's image needs no compiling, but checks C++ answers only in the book's pages: $(release_page)"
  ask "Build it?" || fail "nothing was installed." "Run the command again when you are ready."
  LAB_YES=1 # the question has covered what ./lab installs in the container
  # shellcheck disable=SC2086  # lists of names
  step "Building the image $image" build_image $image_sets $lacks ||
    fail "the image could not be built." \
      "If the network was down, run the command again." \
      "Full log: $LAB_HOME/log/setup.log"
}

# ---- The container ------------------------------------------------------------------------------

container_runs() { # asks the engine only when this folder has used it
  [ -d "$visitors" ] &&
    [ "$(docker container inspect --format '{{.State.Running}}' "$container" 2>/dev/null)" = true ]
}

# Whether another ./lab is in the container, or it goes on after one that has left.
container_is_used() {
  local file
  for file in "$visitors"/*; do
    case ${file##*/} in "$$" | '*') continue ;; esac
    kill -0 "${file##*/}" 2>/dev/null && return 0
    rm -f "$file"
  done
  # A process may end before its file is read, which cat survives and awk does not.
  docker exec "$container" bash -c "cat /proc/[0-9]*/status | awk '
    /^Name:/ { name = \$2 }
    /^State:/ && \$2 != \"Z\" && name !~ /^(bash|sleep|socat|cat|m?awk)\$/ { used = 1 }
    END { exit !used }'" 2>/dev/null
}

start_container() {
  local words places=() bundle=$LAB_HOME/certificates.pem
  ! engine_is_here || places=(--network host)
  # A company's own certificates, for what is fetched inside.
  [ ! -r "$bundle" ] ||
    places+=(--mount "type=bind,source=$bundle,target=/etc/ssl/certs/ca-certificates.crt,readonly")
  mkdir -p "$visitors" "$LAB_ROOT/build" "$LAB_ROOT/node_modules" # or Docker makes them, as root
  remove_container
  words=$(docker run --detach --name "$container" --label "lab.checkout=$LAB_ROOT" \
    --shm-size 1g --security-opt label=disable \
    --mount "type=bind,source=$LAB_ROOT,target=$seen_at" \
    --mount "type=volume,source=$container-home,target=$seen_at/.lab" \
    --mount "type=volume,source=$container-build,target=$seen_at/build" \
    --mount "type=volume,source=$container-npm,target=$seen_at/node_modules" \
    ${places[@]+"${places[@]}"} "$image" bash -c 'sleep infinity & wait' 2>&1) ||
    fail "the container could not be started: $words" \
      "If this folder could not be mounted, move it into your home directory: by default, Colima shares no other."
  # Whoever held this lock, or was next, is gone with the container before.
  docker exec "$container" rm -f "$seen_at/.lab/setup.lock" "$seen_at/.lab/setup.next"
  choose_owner || fail "the container could not be started: its volumes cannot be written to." \
    "Nothing was run. Docker's disk may be full: docker system df shows what uses it."
}

# Chooses the user of all commands in this container, and gives that user whatever another user left in the volumes.
# Docker Desktop reports root as the folder's owner at random, so root never replaces an earlier choice.
choose_owner() {
  local owner
  owner=$(folder_owner)
  [ "$owner" != 0:0 ] || owner=$(owner_inside)
  # PostgreSQL does not run under a user id that has no name.
  docker exec --user root "$container" bash -c 'id "$0" || useradd --no-log-init --uid "$0" reader' \
    "${owner%:*}" >/dev/null 2>&1
  docker exec --user root "$container" bash -c 'ln -sfn "$0" .lab/owner &&
    find .lab build node_modules ! -uid "${0%:*}" -exec chown --no-dereference "$0" {} +' "$owner"
}

remove_container() {
  close_ports
  docker rm -f "$container" >/dev/null 2>&1
}

# A container that is in use cannot change to a new image, so it gets the packages itself, until it ends.
add_packages() { # add_packages SET...
  local missing
  missing=$(docker exec --user root "$container" bash "$seen_at/tools/setup/image.sh" --list "$@" |
    awk '{ printf " %s", $2 }')
  [ -n "$missing" ] || return 0
  say "Debian packages to install in the running container:$missing"
  ask "Install them?" || fail "nothing was installed." "Run the command again when you are ready."
  step "Installing them" docker exec --user root --env http_proxy --env https_proxy --env no_proxy \
    "$container" bash "$seen_at/tools/setup/image.sh" "$@" ||
    fail "the packages could not be installed." \
      "If the network was down, run the command again. Full log: $LAB_HOME/log/setup.log"
}

ensure_container() { # ensure_container SET...
  if container_runs && container_is_used; then
    add_packages "$@"
  else
    ensure_image "$@"
    start_container
  fi
}

# ---- Going in -----------------------------------------------------------------------------------

# Who owns the files of this folder, seen from inside. Where ids are the same inside and outside it
# is the reader; elsewhere the engine has its own mapping, which shows at the folder.
folder_owner() {
  if engine_is_here; then
    printf '%s:%s\n' "$(id -u)" "$(id -g)"
  else
    docker exec "$container" stat -c %u:%g "$seen_at"
  fi
}

owner_inside() { # the user that choose_owner has stored
  if engine_is_here || ! docker exec "$container" readlink .lab/owner; then folder_owner; fi
}

pass_on() { # pass_on SIGNAL: Docker does not, when there is no terminal
  interrupted=1
  docker exec --user "$owner" "$container" \
    bash -c "kill -$1 -- -\$(cat /tmp/lab-$$)" >/dev/null 2>&1
}

visit() { # visit COMMAND ARGUMENTS...: runs it in the container, returns its status
  local owner place flags=(-i) variable arguments=() status interrupted=
  if [ -t 0 ] && [ -t 1 ] && [ -t 2 ]; then flags=(-i -t); fi
  for variable in TERM NO_COLOR LAB_ALLOW_HOSTS LAB_RESULTS http_proxy https_proxy no_proxy; do
    [ -z "${!variable:-}" ] || flags+=(--env "$variable")
  done
  flags+=(--env "LAB_HOST_ROOT=$LAB_ROOT" --env "CMAKE_BUILD_PARALLEL_LEVEL=$requested_jobs")
  owner=$(owner_inside)
  translate_paths "$@"
  trap 'pass_on INT' INT
  trap 'pass_on TERM' TERM
  trap 'pass_on HUP' HUP
  exec 3<&0 # in the background standard input would be lost
  docker exec "${flags[@]}" --user "$owner" --workdir "$place" "$container" \
    bash -c 'echo $$ >"/tmp/lab-$0" && exec bash '"$seen_at/lab --native ${LAB_YES:+--yes}"' "$@"' \
    "$$" "${arguments[@]}" <&3 &
  wait $!
  status=$?
  while [ -n "$interrupted" ]; do # what ended the waiting was a signal
    interrupted=
    wait $!
    status=$?
  done
  collect_files "$@"
  return "$status"
}

nothing_runs() { # nothing_runs COMMAND ARGUMENTS...: before the first ./lab up
  local pid state="Nothing is running. ./lab up starts the course."
  if pid=$(book_server); then state="Only the book is running (pid $pid). Ctrl-C in its terminal stops it."; fi
  case "$* " in
    'status --json '*) printf '{"up":false,"processes":[],"systems":[],"builds_ahead":"","failed_builds":[]}\n' ;;
    *) say "$state" ;;
  esac
  [ "$1" = status ] || [ "$1$pid" = down ] || exit 1
  exit 0
}

go_into_container() { # go_into_container COMMAND ARGUMENTS...
  [ "$1" != run ] || require_visible_folder
  if ! engine_answers; then
    mend=()
    mend_engine
    fail "no Docker engine answers." "${mend[@]}"
  fi
  lock_setup
  if looks_only "$1"; then
    read_image || nothing_runs "$@"
    container_runs || start_container
  else
    # shellcheck disable=SC2046  # a list of names
    ensure_container $(sets_of "$@")
  fi
  visiting=$1
  : >"$visitors/$$"
  engine_is_here || open_ports "$@"
  unlock_setup
  visit "$@" || return
  [ "$1" != down ] || close_ports_of_systems "${@:2}"
}

# The last one turns off the light.
leave_container() {
  local tries=0
  [ -n "${visiting:-}" ] || return 0
  lock_checkout
  rm -f "$visitors/$$"
  looks_only "$visiting" || close_ports "$$"
  while container_is_used; do
    # What was told to end may take a moment.
    tries=$((tries + 1))
    if [ "$visiting" != down ] || [ "$tries" -gt 10 ]; then return; fi
    sleep 0.2
  done
  remove_container
  rm -rf "$visitors"
}
