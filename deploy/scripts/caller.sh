# Records for leasectl what the shell and Java lose of their caller: the variables, and which descriptors are open.
# Commands that leasectl starts get both back. Sourced right before Java is started with "$@"; POSIX sh.

if _parts=$(base64 -w 100000 2>/dev/null </proc/$$/environ); then
  # In parts, because a variable has 128 KiB at most.
  _count=0
  for _part in $_parts; do
    export "_LEASECTL_ENVIRONMENT_$_count=$_part"
    _count=$((_count + 1))
  done
  # A new shell has none of this one's own descriptors.
  _LEASECTL_DESCRIPTORS=$(sh -c 'cd /proc/self/fd && for fd in *; do [ ! -L "$fd" ] || echo "$fd"; done')
  export _LEASECTL_DESCRIPTORS
  # Java takes the encoding of file names from the locale.
  [ "$(locale charmap 2>&1)" = UTF-8 ] || export LC_ALL=C.UTF-8 2>/dev/null
  # These are meant for the command. Another heap, collector or agent could keep leasectl's own JVM from starting.
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
fi
# shellcheck disable=SC2086 # options are words
set -- ${LEASECTL_JAVA_OPTS:-} "$@"
