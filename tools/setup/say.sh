# How ./lab speaks: lines, one question, steps with their time, one clear error.
# shellcheck shell=bash

at_terminal() { [ -t 0 ] && [ -t 2 ]; }

say() { printf '%s\n' "$*" >&2; }

# fail WHAT MEND...: the one error, and below it what to do about it.
fail() {
  say "lab: $1"
  shift
  while [ $# -gt 0 ]; do say "     $1"; shift; done
  exit 1
}

ask() { # ask QUESTION: yes unless the answer begins with n; no terminal means yes
  at_terminal && [ -z "$LAB_YES" ] || return 0
  printf '%s [Y/n] ' "$1" >&2
  read -r answer || answer=n
  case $answer in [nN]*) return 1 ;; *) return 0 ;; esac
}

# A tool that cannot reach a proxy may print its address, as in http://user:password@proxy.
hide_passwords() { LC_ALL=C sed 's|\(://[^/:@ ]*\):[^ ]*@|\1:***@|g'; }

# The beginning of a log's last line with text, without colors or a character that is cut in two.
# Of Ninja's lines, which name what is done, only how far it is.
last_words() { # last_words LOG
  tail -n 5 "$1" 2>/dev/null | LC_ALL=C sed $'s/\033\\[[0-9;?]*[A-Za-z]//g' | LC_ALL=C tr -d '\r\033' |
    LC_ALL=C grep -a '[^ ]' | tail -n 1 | hide_passwords |
    LC_ALL=C sed 's/^\[\([0-9]*\)\/\([0-9]*\)\].*/\1 of \2/' | cut -b 1-60 |
    LC_ALL=C sed $'s/[\xc0-\xff][\x80-\xbf]*$//'
}

# What a running step shows: the seconds and the last line of its log, each second in the same line
# at a terminal, now and then in a line of its own elsewhere.
ticker() { # ticker TEXT LOG
  local start=$SECONDS every=1 before='\r\033[K' after=''
  [ -t 2 ] || every=10 before='' after='\n'
  while sleep "$every" >/dev/null 2>&1; do # or who reads our output waits for this sleep, too
    printf "$before  %s ... %s s  %s$after" "$1" $((SECONDS - start)) "$(last_words "$2")" >&2
  done
}

stop_ticker() {
  [ -n "${ticker_pid:-}" ] || return 0
  kill "$ticker_pid" 2>/dev/null
  wait "$ticker_pid" 2>/dev/null
  ticker_pid=
  [ ! -t 2 ] || printf '\r\033[K' >&2
}

# step TEXT COMMAND...: runs it with its output in .lab/log/setup.log; says how long it took. When
# it fails, shows the end of its output and returns its exit status.
step() {
  local text=$1 start=$SECONDS log=$LAB_HOME/log/setup-step.log status=0 output
  shift
  : >"$log"
  ticker "$text" "$log" &
  ticker_pid=$!
  "$@" >"$log" 2>&1 </dev/null || status=$?
  stop_ticker
  output=$(tr -d '\0' <"$log" | hide_passwords)
  printf '%s\n' "$output" >"$log"
  { printf '== %s: %s\n' "$text" "$*"; cat "$log"; } >>"$LAB_HOME/log/setup.log"
  if [ "$status" -ne 0 ]; then
    say "  $text: failed after $((SECONDS - start)) s. Its last output:"
    tail -n 15 "$log" | sed 's/^/    | /' >&2
  else
    say "  $text: $((SECONDS - start)) s"
  fi
  return "$status"
}

# One set-up or build at a time in this checkout. The lock names its holder's pid, which tells a lock
# that a killed run left behind. "gives-way" and targets follow it when the holder builds them for
# `./lab up`: a command that needs something else ends that build, and it begins again afterwards. A
# second link names who is next, so that no build that gives way is quicker than who waits.
lock_checkout() { # lock_checkout TARGET...: what is to be built
  local lock=$LAB_HOME/setup.lock next=$LAB_HOME/setup.next holder failures=0 told=
  while [ -n "${LAB_GIVES_WAY:-}" ] && holder=$(readlink "$next" 2>/dev/null) &&
    kill -0 "$holder" 2>/dev/null; do
    sleep 0.3
  done
  while ! ln -s "$$${LAB_GIVES_WAY:+ gives-way $*}" "$lock" 2>/dev/null; do
    [ -n "${LAB_GIVES_WAY:-}" ] || ln -sfn "$$" "$next" 2>/dev/null
    if ! holder=$(readlink "$lock" 2>/dev/null); then # just released, or it cannot be created
      failures=$((failures + 1))
      [ "$failures" -lt 100 ] || fail "this folder cannot be written to: $LAB_HOME" "Is the disk full?"
      continue
    fi
    if ! kill -0 "${holder%% *}" 2>/dev/null && [ ! -d "/proc/${holder%% *}" ]; then # another user's is there
      rm -f "$lock"
      continue
    fi
    case "${LAB_GIVES_WAY:+we wait}$holder" in
      [0-9]*" gives-way $*")
        [ -n "$told" ] || say "This is being built in the background already. Waiting for it."
        ;;
      [0-9]*' gives-way '*)
        [ -n "$told" ] || say "Taking over from the build in the background, which resumes afterwards."
        kill -TERM -- "-${holder%% *}" 2>/dev/null
        ;;
      *)
        [ -n "$told" ] ||
          say "Waiting for another ./lab (pid ${holder%% *}) to finish what it sets up or builds."
        ;;
    esac
    told=1
    sleep 0.3
  done
  setup_locked=1
}

lock_setup() {
  lock_checkout ""
  : >"$LAB_HOME/log/setup.log"
}

unlock_setup() {
  [ "$(readlink "$LAB_HOME/setup.next" 2>/dev/null)" != "$$" ] || rm -f "$LAB_HOME/setup.next"
  [ -n "${setup_locked:-}" ] || return 0
  rm -f "$LAB_HOME/setup.lock"
  setup_locked=
}
