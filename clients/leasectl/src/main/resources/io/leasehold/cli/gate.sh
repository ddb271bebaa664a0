# Waits at the gate $1 until the guard is ready, checks the program $2, and then becomes the command that follows.
IFS= read -r _gate <"$1" && [ "$_gate" = go ] || exit 125
case $2 in
  */*) [ -x "$2" ] || [ ! -e "$2" ] || { echo "Error: $2: cannot be run" >&2; exit 126; } ;;
esac
if ! command -v -- "$2" >/dev/null 2>&1; then
  echo "Error: $2: command not found" >&2
  exit 127
fi
shift 2
# The JVM's threads block QUIT, and a child can inherit that.
! env --default-signal=QUIT true 2>/dev/null || set -- env --default-signal=QUIT "$@"
exec "$@"
