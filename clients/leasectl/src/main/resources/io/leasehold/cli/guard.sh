# Ends a command when its lock does, whatever becomes of leasectl: also when that stands still, or was killed. It
# follows processes.sh. The command waits at a gate, so that it never runs unguarded.
#
# $1  a directory of this run's own, which is removed
# $2  a variable that only the command's processes have; empty if the command gets a session of its own
# $3  where the system says for how long it has been up; /proc/uptime unless given
#
# Standard input has the command's process ID, and then these lines. If it ends without "done", leasectl is gone.
#
# TERM KILL [SINCE]  send TERM after so many seconds, and KILL after so many more, unless another such line comes. They
#                    count from the uptime SINCE, in hundredths of a second: the line may have waited for a scan
# signal NAME        send this signal now
# list               print the IDs of the command's processes
# done               exit
# shellcheck disable=SC2154,SC2329 # processes.sh sets child and found; traps call functions
trap '' HUP INT QUIT TERM PIPE TSTP TTIN TTOU
export LC_ALL=C
directory=$1
marker=$2
uptime=${3:-/proc/uptime}
timer=
scanner=
status=0

# A timer that has set its traps ends its own sleep, which would otherwise be an orphan.
cancel() {
  [ -n "$timer" ] || return 0
  if [ -s "$directory/armed" ]; then kill -USR2 "$timer"; else kill -KILL "$timer"; fi
  wait "$timer"
  true >"$directory/armed"
  timer=
}

# Sleeps in the background, since a trap waits for a program in the foreground.
nap() {
  sleep "$1" &
  wait "$!"
  spared=$!
}

end_timer() {
  trap - EXIT
  [ "$!" = "$spared" ] || { kill -KILL "$!"; wait "$!"; }
  exit 0
}

# Runs if a shell exits by an error, as it does when it cannot fork. The command must not go on unguarded.
fail() {
  trap '' USR2
  true >"$directory/failed"
  kill_without_fork
}

finish() {
  trap - EXIT
  cancel
  wait
  [ ! -e "$directory/failed" ] || status=1
  rm -rf "$directory"
  exit "$status"
}

# Sets now to hundredths of a second since the machine was started, in which it may have been suspended; fails where the
# system does not tell them.
look() {
  IFS=' .' read -r now part _ <"$uptime" || return 1
  case $now-$part in
    *[!0-9-]* | -* | *-) return 1 ;;
    *-??) now=$((now * 100 + 1$part - 100)) ;;
    *) return 1 ;;
  esac
}

# Adds $1 seconds, which have three decimals or none, to the uptime $until, and waits for it. A sleep stands still while
# the machine is suspended, so none is long.
pass() {
  if ! look; then
    nap "$1"
    return
  fi
  decimals=${1#*.}000
  [ "$1" != "${1#*.}" ] || decimals=000
  left=$((${1%.*} * 100 + 1${decimals%"${decimals#??}"} - 100))
  until=$((${until:-$now} + left))
  # What was slept counts in any case: in a container the file may stand still.
  while look && [ "$now" -lt "$until" ] && [ "$left" -gt 0 ]; do
    step=$((until - now < left ? until - now : left))
    [ "$step" -le 25 ] || step=25
    left=$((left - step))
    [ "$step" -ge 10 ] || step=0$step
    nap "0.$step"
  done
}

arm() {
  cancel
  (
    spared=$!
    trap end_timer USR2
    trap fail EXIT
    echo >"$directory/armed"
    until=$3
    pass "$1"
    # A second TERM could interrupt the command's clean-up.
    if [ -e "$directory/orphaned" ]; then signal=0; else signal=TERM; fi
    send "$signal" && track &
    spared=$!
    pass "$2"
    # Stops the work even if no scan has finished. The scan still needs the parents.
    [ -n "$marker" ] || kill -STOP "-$child"
    (kill_tracked)
    while send KILL; do nap 0.01; done
    trap - EXIT
  ) </dev/null >/dev/null &
  timer=$!
}

mkfifo -m 600 "$directory/gate" || exit 1
# Open in both directions, so that neither side waits for the other; closed when this process ends.
exec 3<>"$directory/gate"
echo ready
read -r child || finish
trap 'fail; finish' EXIT
adopt "$child"
while read -r word argument since; do
  case $word in
    done) finish ;;
    signal) ask "$argument" ;;
    list) any_left; echo "$found" ;;
    *)
      is_open=$timer
      arm "$word" "$argument" "$since"
      [ -n "$is_open" ] || echo go >&3
      # Remembers descendants while their parents live. In the background, so that the next deadline does not wait.
      if [ -n "$marker" ] && { [ -z "$scanner" ] || ! kill -0 "$scanner"; }; then
        scan &
        scanner=$!
      fi
      ;;
  esac
done
mkdir "$directory/orphaned"
send TERM
while any_left; do sleep 0.1; done
finish
