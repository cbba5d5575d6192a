# The book before everything else: on a machine where the systems are still to be compiled, `./lab
# up` serves the book at once and hands it over to the lab program when that is built.
# shellcheck shell=bash

# Reads the arguments of `up`: the systems that are named, a line each; nothing when all are meant.
named_systems() {
  local before='' argument
  shift
  for argument in "$@"; do
    case $before$argument in -*) ;; *) printf '%s\n' "$argument" ;; esac
    case $argument in --port | --core | --mine | --engine) before=- ;; *) before='' ;; esac
  done
}

wants_book() {
  local named
  named=$(named_systems "$@")
  case "
$named
" in
    *"
book
"* | "

") return 0 ;;
    *) return 1 ;;
  esac
}

moved_ports() { # a line "moved NAME PORT" for each --port NAME=PORT
  local before='' argument
  for argument in "$@"; do
    case $before$argument in
      --port=*=* | --port\ *=*)
        argument=${argument#--port=}
        printf 'moved %s %s\n' "${argument%%=*}" "${argument#*=}"
        ;;
    esac
    [ "$argument" = --port ] && before='--port ' || before=''
  done
}

find_book_port() {
  book_port=$({ list_systems; moved_ports "$@"; } |
    awk '$2 == "book" && ($1 == "system" || $1 == "moved") { port = $3 } END { print port }')
}

# With WSL's mirrored networking, a connection to a closed port can hang for two minutes.
answers() {
  local limit=()
  ! command -v timeout >/dev/null || limit=(timeout 1) # macOS has no such program
  ${limit[@]+"${limit[@]}"} bash -c "exec 3<>/dev/tcp/127.0.0.1/\$0" "$1" 2>/dev/null
}

warn_of_mirrored_networking() {
  [ "$(wslinfo --networking-mode 2>/dev/null)" = mirrored ] || return 0
  say "WSL uses mirrored networking, so a request to a stopped node may hang for two minutes before it fails."
  say "To avoid that, remove networkingMode=mirrored from %UserProfile%\\.wslconfig, and run: wsl.exe --shutdown"
}

refuse_used_port() { # refuse_used_port SYSTEM PORT; the system is empty for ./lab run
  answers "$2" || return 0
  local other=$(($2 % 10000 + 10000)) # no system has a port up there by default
  while answers "$other"; do other=$((other + 1000)); done
  fail "port $2 is in use by another program." "Nothing was started. Stop that program if it is yours." \
    "Or add this to the end of your command: --port ${1:+$1=}$other"
}

something_runs() {
  [ -x "$LAB_PROGRAM" ] && "$LAB_PROGRAM" status --json 2>/dev/null | grep -q '"up":true'
}

# Until the lab program is built, this note is all that `status` and `down` can know of the book.
note_book() { ln -sfn "$$" "$LAB_HOME/book.pid"; }

book_server() { # prints the process that serves the book, if there is one
  local pid
  pid=$(readlink "$LAB_HOME/book.pid") || return 1
  case $(readlink "/proc/$pid/cwd") in "$LAB_ROOT" | "$LAB_BUILD") echo "$pid" ;; *) return 1 ;; esac
}

serve_book_early() {
  wants_book "$@" && ! something_runs || return 0
  find_book_port "$@"
  refuse_used_port book "$book_port"
  local guard=() log=$LAB_HOME/log/book.log tries=0
  # On Linux the book ends with this script even when the script is killed.
  command -v setpriv >/dev/null 2>&1 && guard=(setpriv --pdeathsig TERM)
  ${guard[@]+"${guard[@]}"} tools/book/serve "$book_port" >"$log" 2>&1 </dev/null &
  early_book=$!
  note_book
  until answers "$book_port" && grep -q '^Serving the book' "$log"; do # mdBook has finished copying src/web
    tries=$((tries + 1))
    if ! kill -0 "$early_book" 2>/dev/null || [ "$tries" -gt 300 ]; then
      say "The book could not be served; the end of its log:"
      tail -n 8 "$log" | sed 's/^/    | /' >&2
      fail "the book is not served at port $book_port." "Full log: $log"
    fi
    sleep 0.2
  done
  say "The book is open at http://127.0.0.1:$book_port while the rest is being built."
  # These scripts play the front page's recorded run. They need a large download, so the text does not wait for them.
  [ -f src/web/playground.js ] || step "Bundling the book's scripts" web/build bundles || true
}

stop_early_book() {
  [ -n "${early_book:-}" ] || return 0
  kill "$early_book" 2>/dev/null
  wait "$early_book" 2>/dev/null
  early_book=
}
