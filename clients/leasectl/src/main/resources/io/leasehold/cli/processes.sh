# Finds and signals the processes of a command, for guard.sh. They are its first process and its session. If it shares
# the session with its caller, they are its descendants in that session: an orphan is known by the variable $marker, or
# because it was seen before. From the first signal on, they include the sessions that su and its like have opened.
# shellcheck disable=SC2154 # guard.sh sets directory and marker

# Sets the parent, group, sid (session) and start (time) of the process $1. Fails if it is gone, or without /proc.
inspect() {
  IFS= read -r stat <"/proc/$1/stat" || return 1
  # shellcheck disable=SC2086 # fields
  set -- ${stat##*) }
  parent=$2
  group=$3
  sid=$4
  start=${20}
}

# Takes the first process, which still waits at the gate.
adopt() {
  child=$1
  session=$1
  start=
  if inspect "$1" && [ -n "$marker" ]; then session=$sid; fi
  [ -r /proc/self/stat ] || start=$(listed | while read -r pid _ _ _ time; do [ "$pid" != "$1" ] || echo "$time"; done)
  echo "${child}_$start" >"$directory/seen"
}

# Prints a line for each process whose stat file matches $1: its ID, parent and group, the group in the foreground of
# its terminal, its start time, which tells it from a later process with the same ID, and its session.
stats() {
  grep -HsE "$1" /proc/[0-9]*/stat |
    sed -nE 's|^/proc/([0-9]+)/.*\) . ([0-9]+ [0-9]+) ([0-9]+) [^ ]+ ([^ ]+)( [^ ]+){13} ([0-9]+) .*|\1 \2 \4 \6 \3|p'
}

# Prints such a line, without the session, for each process. For systems without /proc.
listed() {
  rows=$(TZ=UTC ps -A -o pid= -o ppid= -o pgid= -o tpgid= -o lstart=) || return
  while IFS=' :' read -r pid parent group foreground _ month day hour minute second year; do
    echo "$pid $parent $group $foreground $year$month$day$hour$minute$second"
  done <<ROWS
$rows
ROWS
}

# Prints such a line for each living process that may belong to the command.
candidates() {
  [ -r /proc/self/stat ] || { listed; return; }
  stats "^$child .*\) [^ZX] [^)]*$|\) [^ZX] [0-9]+ [0-9]+ ($session$opened) [^)]*$"
}

# Sets of numbers are variables, since searching a list for each process would delay KILL.
add() { eval "$1=1"; }
has() { eval "[ -n \"\${$1:-}\" ]"; }

is_opened() { case "$opened|" in *"|${1:-none}|"*) ;; *) return 1 ;; esac; }
is_in_session() { [ "$sid" = "$session" ] || is_opened "$sid"; }

belongs() {
  ! has "_seen_${pid}_$start" || return 0
  [ -n "$marker" ] || { [ -n "$sid" ] || [ "$group" = "$child" ]; return; }
  is_opened "$sid" || has "_found_$parent" || grep -qs "$marker=" "/proc/$pid/environ" || return 1
  echo "${pid}_$start" >>"$directory/seen" || :
}

# A group also covers a process that is being started. Only the caller's own group is off limits.
add_target() {
  if [ -n "$marker" ] || { [ "$pid" = "$child" ] && [ "$group" != "$child" ]; }; then
    targets="$targets $pid"
  elif ! has "_group_$group"; then
    add "_group_$group"
    targets="$targets -$group"
  fi
}

# Prints the three results of scan, with colons between them. Needs a subshell, for its sets.
choose() {
  table=$(candidates) || exit
  while read -r process; do add "_seen_$process"; done <"$directory/seen"
  found='' identities='' targets='' before=none
  # A child may be listed before its parent.
  while [ "$found" != "$before" ]; do
    before=$found
    while read -r pid parent group foreground start sid; do
      if [ -z "$pid" ] || has "_found_$pid" || ! belongs; then continue; fi
      add "_found_$pid"
      found="$found $pid"
      identities="$identities ${pid}_$start"
      # The terminal has sent INT to its foreground.
      [ "$1 $group" = "INT $foreground" ] || add_target
    done <<TABLE
$table
TABLE
    [ -n "$marker" ] || break
  done
  echo "$found:$identities:$targets"
}

# Sets found to the command's processes, identities to the same with their start times, and targets to what gets the
# signal $1. Fails if there are none, and exits if it cannot find out.
scan() {
  opened=
  read -r opened <"$directory/opened"
  results=$(choose "${1:-}") || exit
  IFS=: read -r found identities targets <<RESULTS
$results
RESULTS
  [ -n "$found" ]
}

# Succeeds if the process $1 may run its own command in a new session: that is no daemon.
opens_sessions() {
  read -r name <"/proc/$1/comm" && case $name in su | runuser | sudo) ;; *) return 1 ;; esac
}

# Notes the sessions that su, runuser and sudo have opened. Fails if none is new.
note_opened_sessions() {
  parents=
  for pid in $found; do
    if opens_sessions "$pid"; then parents="$parents$pid|"; fi
  done
  [ -n "$parents" ] || return 1
  new=$(stats "\) [^ZX] (${parents%|}) [^)]*$" | while read -r pid _ _ _ _ leader; do
    [ "$pid" != "$leader" ] || is_opened "$pid" || printf '|%s' "$pid"
  done)
  [ -n "$new" ] && printf %s "$new" >>"$directory/opened"
}

# One scan can miss a process that starts another and exits.
any_left() { scan "${1:-}" || scan "${1:-}"; }

signal_targets() {
  for target in $targets; do kill "-$1" "$target" || :; done
}

# Sends the signal $1 to all processes of the command; 0 only finds them. Fails if there are none.
send() {
  any_left "$1" || return 1
  while note_opened_sessions && scan "$1"; do :; done
  signal_targets "$1"
}

# Sends the signal $1, and continues the processes that are stopped, so that they act on it.
ask() {
  send "$1" || return
  signal_targets CONT
}

# Keeps the result of the latest scan in a file, until the command has ended.
track() {
  mkdir "$directory/scans" || return
  while echo "$identities" >"$directory/scans/next" && mv "$directory/scans/next" "$directory/scans/latest"; do
    sleep 0.1
    send 0 || break
  done
  rm -rf "$directory/scans"
}

# Kills the descendants that the stopped process $1 has got since the latest scan. Spares daemons.
kill_new_children() {
  for file in "/proc/$1/task/"*/children; do
    children=
    read -r children <"$file"
    for pid in $children; do
      if has "_found_$pid" || ! inspect "$pid"; then continue; fi
      if [ "$pid" = "$sid" ] && opens_sessions "$1"; then
        opened="$opened|$sid"
        printf '|%s' "$sid" >>"$directory/opened"
      fi
      if is_in_session; then kill_tree "$pid"; fi
    done
  done
}

kill_tree() {
  kill -STOP "$1"
  kill_new_children "$1"
  kill -KILL "$1"
}

# Fails if the process $pid no longer has the identity $1, or has become a daemon.
is_unchanged() {
  inspect "$pid" && [ "$1" = "${pid}_$start" ] && { [ "$pid" = "$child" ] || is_in_session; }
}

# Kills what the latest scan has found, with built-ins alone: on a busy machine, the lock could end during another scan.
# Run it in a subshell, since it fills sets.
kill_tracked() {
  [ -r /proc/self/stat ] || return
  read -r identities <"$directory/scans/latest" || return
  # The work stops first: checking hundreds of processes takes longer than the lock has left.
  for identity in $identities; do kill -STOP "${identity%_*}"; done
  found='' targets='' opened=''
  read -r opened <"$directory/opened"
  for identity in $identities; do
    pid=${identity%_*}
    if is_unchanged "$identity"; then
      add "_found_$pid"
      found="$found $pid"
      add_target
    else
      kill -CONT "$pid"
    fi
  done
  signal_targets STOP
  # Where the kernel lists no children, the parents stay stopped: the next scan needs them to find the children.
  [ -e "/proc/$$/task/$$/children" ] || return
  for pid in $found; do kill_new_children "$pid"; done
  signal_targets KILL
}

# As grep would tell. The shell drops the zero bytes between the variables.
has_marker() {
  while IFS= read -r line || [ -n "$line" ]; do
    case $line in *"$marker="*) return 0 ;; esac
  done <"/proc/$pid/environ"
  return 1
}

# As belongs, for the process $pid that was just inspected.
belongs_without_fork() {
  if [ "$pid" = "$sid" ] && has "_found_$parent" && opens_sessions "$parent"; then opened="$opened|$sid"; fi
  if [ "$pid" = "$child" ]; then
    has "_seen_${pid}_$start"
  elif [ "$sid" = "$session" ]; then
    [ -z "$marker" ] || has "_seen_${pid}_$start" || has "_found_$parent" || has_marker
  else
    is_opened "$sid"
  fi
}

# Finds and kills the command's processes with built-ins alone. It fills sets, so the shell must exit afterwards.
kill_without_fork() {
  [ -r /proc/self/stat ] || { kill -KILL "-$child" || kill -KILL "$child"; return; }
  while read -r process; do add "_seen_$process"; done <"$directory/seen"
  targets='' opened='' before=none
  read -r opened <"$directory/opened"
  while [ "$targets" != "$before" ]; do
    before=$targets
    for entry in /proc/[0-9]*; do
      pid=${entry#/proc/}
      if has "_found_$pid" || ! inspect "$pid" || ! belongs_without_fork; then continue; fi
      kill -STOP "$pid"
      add "_found_$pid"
      targets="$targets $pid"
    done
  done
  signal_targets KILL
}
