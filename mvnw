#!/bin/sh
# Runs Maven: the one on PATH when it is new enough, else the one that Apache's wrapper downloads into ~/.m2/wrapper.
#
# MVNW_REPOURL  base URL of a Maven repository to download it from, instead of Maven Central
# JAVA_HOME     the JDK to build with; without it the one on PATH, else the newest found
set -eu

MAVEN_LEAST=3.8.6
TEST_FORKS_MAX=3
MODULES_AT_ONCE_MAX=4

root=$(cd "$(dirname "$0")" && pwd)
. "$root/deploy/scripts/jdk.sh"

fail() {
  echo "mvnw: $*" >&2
  exit 1
}

# Whether the version $1 is at least $2; both are numbers separated by dots.
is_at_least() {
  [ "$(printf '%s\n%s\n' "$1" "$2" | sort -t. -k1,1n -k2,2n -k3,3n | head -n 1)" = "$2" ]
}

JAVA_HOME=$(jdk_default) || fail "$(jdk_complaint)"
export JAVA_HOME

# Half of the cores build and test one module each; .mvn/maven.config sets 2 for fewer than 6 cores. Each module has
# several test JVMs, which may start clusters, so the upper limits protect the memory of a laptop with many cores.
half=$(($(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN) / 2))
case " $* ${MAVEN_ARGS:-}" in
  *' -T'* | *' --threads'*) ;;
  *) [ "$half" -le 2 ] || set -- "-T$((half < MODULES_AT_ONCE_MAX ? half : MODULES_AT_ONCE_MAX))" "$@" ;;
esac
case "$* ${MAVEN_ARGS:-}" in
  *-Dtest.forks=*) ;;
  *) set -- "-Dtest.forks=$((half < TEST_FORKS_MAX ? half + 1 : TEST_FORKS_MAX))" "$@" ;;
esac
# This collector needs the least CPU time. A JVM that is given two collectors does not start.
case "${MAVEN_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
  *-XX:+Use*GC*) ;;
  *) export MAVEN_OPTS="-XX:+UseSerialGC -XX:MetaspaceSize=256m ${MAVEN_OPTS:-}" ;;
esac

if [ -z "${MVNW_IGNORE_PATH:-}" ] && command -v mvn >/dev/null 2>&1; then
  found=$(mvn -v 2>/dev/null | sed -n 's/.*Apache Maven \([0-9][0-9.]*\).*/\1/p' | head -n 1)
  if [ -n "$found" ] && is_at_least "$found" "$MAVEN_LEAST"; then
    exec mvn "$@"
  fi
fi

# The wrapper downloads the zip if unzip is installed, and else the tar.gz. Its properties hold only one checksum.
if command -v unzip >/dev/null 2>&1; then
  export distributionSha256Sum=0d7125e8c91097b36edb990ea5934e6c68b4440eef4ea96510a0f6815e7eeadb
else
  export distributionSha256Sum=4b7195b6a4f5c81af4c0212677a32ee8143643401bc6e1e8412e6b06ea82beac
fi
export MAVEN_USER_HOME="${MAVEN_USER_HOME:-${HOME:-$root/.cache}/.m2}"
[ -z "${MVNW_REPOURL:-}" ] || MVNW_REPOURL=${MVNW_REPOURL%/}
# Sourced, because it finds its properties relative to $0.
# shellcheck source=/dev/null
. "$root/.mvn/wrapper/mvnw"
