# Sets where the programs are. Sourced with root set to the top of an installation or a checkout; POSIX sh.

# How their user calls them.
leasehold=./leasehold
leasectl=./leasectl

if [ -f "$root/jvm-options" ]; then
  is_installed=yes
  ! command -v leasehold >/dev/null 2>&1 || leasehold=leasehold leasectl=leasectl
  # A JRE is enough to run what is built.
  JDK_TOOLS=java
  [ ! -d "$root/runtime" ] || { JDK_ONLY=${JDK_ONLY:-$root/runtime} && JAVA_HOME=$JDK_ONLY; }
  user_cache=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/leasehold
  standard_data=${HOME:-$root}/.leasehold
  server_home=$root
  server_jars="$root/lib/*:$root/app/*"
  launcher_classes=$(echo "$root"/launcher/*.jar)
  # A service is told by systemd where it may write.
  member_start=${CACHE_DIRECTORY:-$user_cache}/member
  cli_prepare=$root/scripts/prepare-leasectl
  cli_own_jars=$root/cli
  cli_start=$root/start
  cli_start_of_user=$user_cache/leasectl
else
  is_installed=
  standard_data=$root/.leasehold
  server_home=$root/lease-server/target/dist
  server_jars="$server_home/lib/*"
  launcher_classes=$root/clients/launcher/target/classes
  member_start=$server_home/start
  cli_prepare=$root/clients/leasectl/target/dist/prepare
  cli_own_jars=$root/clients/leasectl/target/dist/lib
  cli_start=$root/clients/leasectl/target/start
  cli_start_of_user=
fi
# The launcher uses leasectl's classes. Both need libraries of a member, which follow on the class path.
launcher_path="$launcher_classes:$cli_own_jars/*"

# Calls fail if the installation has the native code of another platform only.
require_platform() {
  [ -f "$root/native/platform" ] && read -r _wanted <"$root/native/platform" || return 0
  _found=$(uname -sm)
  ! ldd --version 2>&1 | grep -q musl || _found="$_found with musl"
  [ "$_found" = "$_wanted" ] ||
    fail "this package is for $_wanted with glibc, but this machine is $_found. Install the package for all platforms."
}

# Prints the jars that leasectl needs, one a line.
cli_jars() {
  if [ -z "$is_installed" ]; then
    printf '%s\n' "$cli_own_jars"/*.jar
  else
    while IFS= read -r _jar; do
      printf '%s\n' "$root/$_jar"
    done <"$root/cli/class-path"
  fi
}
