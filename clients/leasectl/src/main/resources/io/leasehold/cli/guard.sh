# Ends a command when its lock does, whatever becomes of leasectl: also when that stands still, or was killed.
#
# $1             a directory of this run's own, which is removed
# $2             where the system says for how long it has been up; /proc/uptime unless given
# standard input the command's process ID; then, for each renewal, a line "TERM KILL": TERM is sent after so many
#                seconds, and KILL after so many more; "done" once the command has ended. Its end without that: leasectl
#                is gone
#
# The command waits at a gate, so that it never runs unguarded.
trap '' HUP INT QUIT TSTP TTIN TTOU
uptime=${2:-/proc/uptime}
timer=
is_open=

cancel() {
  [ -n "$timer" ] || return 0
  kill -s TERM "$timer"
  wait "$timer"
  timer=
}

# The whole group if the command leads one.
end() { kill -s "$1" -- "-$child" || kill -s "$1" "$child"; }

nap() {
  sleep "$1" &
  nap=$!
  wait "$nap"
}

# Sets now to hundredths of a second since the machine was started, in which it may have been suspended; fails where the
# system does not tell them.
look() {
  IFS=' .' read -r now part rest <"$uptime" || return 1
  case $now-$part in
    *[!0-9-]* | -* | *-) return 1 ;;
    *-??) now=$((now * 100 + 1$part - 100)) ;;
    *) return 1 ;;
  esac
}

# Lets $1 seconds pass, which have three decimals or none. A sleep stands still while the machine is suspended, so none is
# long.
pass() {
  if ! look; then
    nap "$1"
    return
  fi
  decimals=${1#*.}000
  [ "$1" != "${1#*.}" ] || decimals=000
  left=$((${1%.*} * 100 + 1${decimals%"${decimals#??}"} - 100))
  until=$((now + left))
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
    trap 'kill "$nap"; exit' TERM
    pass "$1"
    end TERM
    pass "$2"
    end KILL
  ) </dev/null &
  timer=$!
}

mkfifo -m 600 "$1/gate" || exit 1
# Open in both directions, so that neither side waits for the other; closed when this process ends.
exec 3<>"$1/gate"
echo ready
exec >/dev/null 2>&1
if IFS= read -r child; then
  while IFS=' ' read -r first second; do
    if [ "$first" = done ]; then
      cancel
      rm -rf "$1"
      exit 0
    fi
    arm "$first" "$second"
    if [ -z "$is_open" ]; then
      echo go >&3
      is_open=yes
    fi
  done
fi
rm -rf "$1"
[ -n "$is_open" ] || exit 0
end TERM
while kill -0 "$child" || kill -0 -- "-$child"; do
  sleep 0.1
done
cancel
