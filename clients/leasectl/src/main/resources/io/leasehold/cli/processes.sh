# Finds and signals the processes of a command, for guard.sh. They are its first process and its session. If it shares
# the session with its caller, they are its descendants in that session: an orphan is known by the variable $marker, or
# because it was seen before.
# shellcheck disable=SC2154 # guard.sh sets directory and marker

# Takes the first process, which still waits at the gate.
adopt() {
  child=$1
  session=$1
  first=$1:
  IFS= read -r stat <"/proc/$1/stat" || return 0
  # shellcheck disable=SC2086 # fields
  set -- ${stat##*) }
  [ -z "$marker" ] || session=$4
  first=$child:${20}
}

# Prints a line for each living process that may belong to the command: its ID, parent and group, the group in the
# foreground of its terminal, and its start time, which tells it from a later process with the same ID.
candidates() {
  [ -r /proc/self/stat ] || { ps -A -o pid= -o ppid= -o pgid= -o tpgid=; return; }
  grep -HsE "^$child .*\) [^ZX] [^)]*$|\) [^ZX] [0-9]+ [0-9]+ $session [^)]*$" /proc/[0-9]*/stat |
    while IFS=/ read -r _ _ pid stat; do
      # shellcheck disable=SC2086 # fields
      set -- ${stat##*) }
      echo "$pid $2 $3 $6 ${20}"
    done
}

has() { case " $1 " in *" $2 "*) ;; *) return 1 ;; esac; }

belongs() {
  [ -n "$marker" ] || { [ "$first" != "$child:" ] || [ "$group" = "$child" ]; return; }
  ! has "$first $seen" "$pid:$start" || return 0
  has "$found" "$parent" || grep -qs "$marker=" "/proc/$pid/environ" || return 1
  printf '%s ' "$pid:$start" >>"$directory/seen" || :
}

# Sets found to the command's processes, and targets to what gets the signal $1. Fails if there are none.
scan() {
  table=$(candidates)
  read -r seen <"$directory/seen"
  found='' targets='' before=none
  # A child may be listed before its parent.
  while [ "$found" != "$before" ]; do
    before=$found
    while read -r pid parent group foreground start; do
      if [ -z "$pid" ] || has "$found" "$pid" || ! belongs; then continue; fi
      found="$found $pid"
      # A group also covers a process that is being started. Only the caller's own group is off limits.
      if [ -n "$marker" ] || { [ "$pid" = "$child" ] && [ "$group" != "$child" ]; }; then target=$pid; else target=-$group; fi
      # The terminal has sent INT to its foreground.
      has "$targets" "$target" || [ "${1:-} $group" = "INT $foreground" ] || targets="$targets $target"
    done <<TABLE
$table
TABLE
    [ -n "$marker" ] || break
  done
  [ -n "$found" ]
}

# One scan can miss a process that starts another and exits.
any_left() { scan "${1:-}" || scan "${1:-}"; }

# Sends the signal $1 to all processes of the command. Fails if there are none.
send() {
  any_left "$1" || return 1
  for target in $targets; do kill "-$1" "$target" || :; done
}
