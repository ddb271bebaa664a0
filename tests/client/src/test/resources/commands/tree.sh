#!/bin/sh
# Starts programs that are slow to stop, in each way that a script can. Each appends its process ID to the file pids.
# $1 is for how many seconds they work on after a signal.
if [ $# -eq 2 ]; then
  trap 'trap "" INT TERM; sleep "$1"; echo "$2" >>stopped; exit' INT TERM
  echo $$ >>pids
  while :; do sleep 0.2; done
fi
echo $PPID >leasectl
setsid sleep 60 &
echo $! >daemon
(sh "$0" "$1" orphan &)
/usr/bin/timeout 60 sh "$0" "$1" timeout &
# Only root needs no password. su opens a session for any user but root, so setsid does that here.
if [ "$(id -u)" -eq 0 ]; then su -s /bin/sh -c "exec setsid sh -c 'sh $0 $1 su; :'"; else sh "$0" "$1" su; fi &
env -i /bin/sh "$0" "$1" foreground
echo "not stopped"
