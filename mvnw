#!/bin/sh
# Runs Maven: the one on PATH when it is new enough, else a pinned version that is fetched once,
# verified against the checksum below and kept under ~/.m2/wrapper.
# It is not the standard Maven wrapper, because that downloads Maven even where one is installed.
#
# MVNW_REPOURL  base URL of a Maven repository to fetch it from, instead of the project's archive
# JAVA_HOME     the JDK to build with; without it the one on PATH, else the newest found
#
# The download honours https_proxy, http_proxy, all_proxy and no_proxy. Maven takes its own proxy from ~/.m2/settings.xml.
set -eu

MAVEN_LEAST=3.8.6
MAVEN_VERSION=3.9.11
MAVEN_ZIP_SHA512=03e2d65d4483a3396980629f260e25cac0d8b6f7f2791e4dc20bc83f9514db8d0f05b0479e699a5f34679250c49c8e52e961262ded468a20de0be254d8207076
MAVEN_ARCHIVE=https://archive.apache.org/dist/maven/maven-3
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

cache=${HOME:-$root/.cache}/.m2/wrapper
home=$cache/apache-maven-$MAVEN_VERSION
if [ ! -f "$home/.complete" ]; then
  mkdir -p "$cache" 2>/dev/null || fail "cannot write to $cache"
  if [ -n "${MVNW_REPOURL:-}" ]; then
    url=${MVNW_REPOURL%/}/org/apache/maven/apache-maven/$MAVEN_VERSION/apache-maven-$MAVEN_VERSION-bin.zip
  else
    url=$MAVEN_ARCHIVE/$MAVEN_VERSION/binaries/apache-maven-$MAVEN_VERSION-bin.zip
  fi
  # A directory of its own for each run, moved into place at the end: two runs may meet here.
  work=$(mktemp -d "$cache/fetch.XXXXXX") || fail "cannot write to $cache"
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM
  echo "mvnw: no Maven $MAVEN_LEAST or newer on PATH; fetching Maven $MAVEN_VERSION from $url" >&2
  zip=$work/maven.zip
  # curl and wget first: they know the machine's certificates and settings. What they leave undone, Fetch does.
  if command -v curl >/dev/null 2>&1; then
    curl -fsSL --retry 2 --connect-timeout 20 -o "$zip.part" "$url" && mv "$zip.part" "$zip" || :
  elif command -v wget >/dev/null 2>&1; then
    wget -q --tries=3 --timeout=60 -O "$zip.part" "$url" && mv "$zip.part" "$zip" || :
  fi
  "$JAVA_HOME/bin/java" "$root/tools/Fetch.java" "$url" "$zip" "$MAVEN_ZIP_SHA512" ||
    fail "no Maven. Install Maven $MAVEN_LEAST or newer, or set MVNW_REPOURL to a Maven repository that can be reached."
  (cd "$work" && "$JAVA_HOME/bin/jar" xf maven.zip)
  chmod +x "$work/apache-maven-$MAVEN_VERSION/bin/mvn"
  touch "$work/apache-maven-$MAVEN_VERSION/.complete"
  if ! mv "$work/apache-maven-$MAVEN_VERSION" "$home" 2>/dev/null && [ ! -f "$home/.complete" ]; then
    fail "cannot move Maven to $home; remove what is there and try again"
  fi
  rm -rf "$work" "$home/apache-maven-$MAVEN_VERSION"
  trap - EXIT
fi
exec "$home/bin/mvn" "$@"
