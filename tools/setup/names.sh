# The book calls the fourth system Raft, and its name in commands is consensus. ./lab translates the name before
# anything else reads the command line.
# shellcheck shell=bash
# shellcheck disable=SC2034  # ./lab reads $translated

# with_system_name COMMAND PREVIOUS WORD: sets $translated to WORD, with consensus for raft where that names a system.
# An exercise is called raft too, so `exercise`, `mutants` and --mine keep the word. So do the flags that take a path.
with_system_name() {
  translated=$3
  case $1 in
    up | down | logs | kill | pause | resume | restart | partition | isolate | delay) ;;
    sim | replay | torture | hunt | bench | test) ;;
    *) return ;;
  esac
  case $2 in
    --mine | --core | --diff | --plan | --trace | --folder | --write | --node | --go | --wasm | --arg) return ;;
  esac
  case "$1 $3" in
    "$1 raft" | "$1 raft-leader" | 'up raft='* | 'up --port=raft='*) ;;
    'hunt raft/'* | 'hunt --system=raft' | 'test '*:raft) ;;
    *) return ;;
  esac
  translated=${3/raft/consensus}
}
