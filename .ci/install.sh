#!/usr/bin/env bash
# Installs the programs that the stages of .ci/run need. Sourced by that script; adds what is missing to its failures.

unpacked=()
engine=
engine_home=

update_package_lists() {
  [ -n "${apt_updated:-}" ] || apt-get -qq update || echo "apt-get update failed; going on with the lists there are."
  apt_updated=yes
}

install_package() {
  local package=$1 purpose=$2
  if [ "$(id -u)" -ne 0 ] || ! command -v apt-get >/dev/null; then
    echo "Cannot install $package ($purpose): $([ "$(id -u)" -ne 0 ] && echo "not root" || echo "no apt-get here")."
    return 1
  fi
  update_package_lists
  DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends "$package" >/dev/null ||
    { echo "Cannot install $package ($purpose): apt-get failed."; return 1; }
}

# Puts the program of a package on PATH without installing it: its package would start a service.
unpack_program() {
  local program=$1 package=$2 purpose=$3 into
  command -v apt-get >/dev/null || { echo "Cannot get $package ($purpose): no apt-get here."; return 1; }
  into=$(mktemp -d)
  unpacked+=("$into")
  update_package_lists
  # apt's own user may not write here.
  (cd "$into" && apt-get -qq download -o APT::Sandbox::User=root "$package" && dpkg-deb -x "$package"_*.deb .) ||
    { echo "Cannot get $package ($purpose): apt-get download failed."; return 1; }
  PATH=$PATH:$into/usr/bin
  command -v "$program" >/dev/null
}

# Puts programs of conda-forge on PATH. Only Node, which Debian has in too old a version, precedes the system's.
from_conda() {
  local into
  command -v micromamba >/dev/null || { echo "Cannot get $*: no micromamba here."; return 1; }
  into=$(mktemp -d)
  unpacked+=("$into")
  micromamba create -q -y -p "$into/env" -c conda-forge "$@" || { echo "Cannot get $*: micromamba failed."; return 1; }
  case $1 in nodejs*) PATH=$into/env/bin:$PATH ;; *) PATH=$PATH:$into/env/bin ;; esac
}

# need PROGRAM PACKAGE PURPOSE
need() { command -v "$1" >/dev/null || install_package "$2" "$3" || failed+=("no $2"); }

# need_daemon PACKAGE PURPOSE: puts the package's program in /usr/sbin on PATH, and does not start its service.
need_daemon() {
  local policy=/usr/sbin/policy-rc.d is_own_policy=
  PATH=$PATH:/usr/sbin
  command -v "$1" >/dev/null && return
  # Debian's packages ask this script before they start a service. Container images bring their own.
  if [ ! -e "$policy" ] && [ -w /usr/sbin ]; then
    printf '#!/bin/sh\nexit 101\n' >"$policy" && chmod +x "$policy"
    is_own_policy=yes
  fi
  need "$1" "$1" "$2"
  [ -z "$is_own_policy" ] || rm "$policy"
}

# need_from_conda PROGRAM...
need_from_conda() { hash "$@" 2>/dev/null || from_conda "$@" || failed+=("no $*"); }

# Ensures that a container engine answers; starts one if none is running.
container_engine() {
  docker info >/dev/null 2>&1 && { echo "container engine: the one that runs"; return 0; }
  if [ "$(id -u)" -ne 0 ]; then
    echo "No container engine: docker does not answer, and starting one takes root."
    return 1
  fi
  local package
  for package in docker.io iptables; do
    [ "$package" = docker.io ] && command -v dockerd >/dev/null && continue
    [ "$package" = iptables ] && command -v iptables >/dev/null && continue
    install_package "$package" "the container tests" || return 1
  done
  # Installing it may have started it.
  docker info >/dev/null 2>&1 && { echo "container engine: as installed"; return 0; }
  engine_home=$(mktemp -d)
  # Addresses from the range for benchmarks, so that no real network is shadowed.
  dockerd --bip 198.18.0.1/24 --default-address-pool base=198.18.64.0/18,size=24 \
    --data-root "$engine_home/data" --exec-root "$engine_home/run" --pidfile "$engine_home/pid" \
    >"$engine_home/log" 2>&1 </dev/null &
  engine=$!
  for _ in $(seq 60); do
    docker info >/dev/null 2>&1 && { echo "container engine: started, its log is $engine_home/log"; return 0; }
    kill -0 "$engine" 2>/dev/null || break
    sleep 1
  done
  echo "No container engine: dockerd did not start. It says:"
  tail -n 5 "$engine_home/log"
  return 1
}

compose_program() {
  docker compose version >/dev/null 2>&1 || command -v docker-compose >/dev/null ||
    install_package docker-compose "the tests of the Compose files"
}

# The manual says "docker compose", which Debian 12 lacks.
compose_plugin() {
  docker compose version 2>/dev/null && return
  from_conda docker-compose &&
    install -D -t /usr/local/lib/docker/cli-plugins "${unpacked[-1]}/env/bin/docker-compose" &&
    docker compose version
}

need_node() {
  node -e 'process.exit(+!Symbol.asyncDispose)' 2>/dev/null && command -v npm >/dev/null ||
    from_conda 'nodejs>=20.5' || failed+=("no Node")
}

# Debian has no MySQL, and its mysqld is a link to MariaDB.
need_mysql() {
  local program
  while read -r program; do
    [ -e "${program%/*}/mariadbd" ] || return 0
  done < <(type -ap mysqld)
  # The server runs as nobody.
  from_conda mysql-server=8.4 && chmod a+x "${unpacked[-1]}" || failed+=("no MySQL")
}

# Debian has SQLAlchemy 1.4. This provides version 2 in a folder for PYTHONPATH.
need_sqlalchemy_2() {
  from_conda python=3.11 sqlalchemy=2.0 || { failed+=("no SQLAlchemy 2"); return; }
  export LEASE_TEST_SQLALCHEMY_2=${unpacked[-1]}
  ln -s "$LEASE_TEST_SQLALCHEMY_2"/env/lib/python3.11/site-packages/{sqlalchemy,typing_extensions.py} \
    "$LEASE_TEST_SQLALCHEMY_2"
}

# need_newest_runtimes PACKAGE...: provides the newest Python with pytest and further packages, outside PATH.
need_newest_runtimes() {
  local PATH=$PATH
  # Without the lower bound, a package that lags behind could select a Python without deferred annotations.
  from_conda 'python>=3.14' pytest "$@" || { failed+=("no newest Python or Node"); return; }
  export LEASE_TEST_NEWEST=${unpacked[-1]}/env/bin
  "$LEASE_TEST_NEWEST/python" --version
}

need_fault_injection() {
  need gcc gcc "faults of clocks, disks and packets"
  [ -e /usr/include/dlfcn.h ] || install_package libc6-dev "faults of clocks and disks" || failed+=("no libc6-dev")
  need faketime faketime "clocks of other rates"
  need nft nftables "partitions and lossy links"
}

# What make dist needs.
need_packaging() {
  need_node
  need python3 python3 "the wheel"
  need debootstrap debootstrap "base images, and machines to install on"
  need buildah buildah "the image"
}

install_for_lint() {
  need_node
  need_from_conda ruff mypy shellcheck actionlint
}

install_for_gates() { :; }

install_for_verify() {
  need_fault_injection
  need xfs_io xfsprogs "power cuts and full disks"
  need etcdctl etcd-client "the tests with etcdctl"
  need curl curl "the tests of the gateway"
  need python3 python3 "the Python client"
  need zsh zsh "the test of leasectl's completion"
  need busybox busybox "the tests of leasectl lock"
  need systemd-analyze systemd "the test of the service's unit"
  compose_program || failed+=("no docker-compose")
  command -v etcd >/dev/null || unpack_program etcd etcd-server "the comparison with etcd" || failed+=("no etcd")
  command -v promtool >/dev/null || unpack_program promtool prometheus "the tests of the alerts" || failed+=("no promtool")
}

install_for_cluster() { install_for_verify; }

install_for_tools() {
  install_for_verify
  need chromium chromium "the tests in a browser"
  need certutil libnss3-tools "the browser's login by certificate"
  need openssl openssl "the browser's login by certificate"
  need dig bind9-dnsutils "the test with CoreDNS"
  need_from_conda coredns
  need_daemon haproxy "the tests behind a load balancer"
  [ -d /usr/lib/postgresql ] || install_package postgresql "the tests with PostgreSQL" || failed+=("no postgresql")
  [ -x /usr/sbin/mariadbd ] || install_package mariadb-server-core "the tests with MariaDB" || failed+=("no MariaDB")
  need_mysql
  local module package
  for module in etcd etcd3 pytest freezegun celery django gunicorn gevent eventlet fastapi uvicorn \
    psycopg2 psycopg psycopg_pool asyncpg pymysql MySQLdb aiomysql sqlalchemy prometheus_client; do
    package=python3-$(tr '[:upper:]_' '[:lower:]-' <<<"$module")
    /usr/bin/python3 -c "import $module" 2>/dev/null || install_package "$package" "the tests with it" ||
      failed+=("no $package")
  done
  need_node
  [ -n "${LEASE_TEST_NEWEST:-}" ] || need_newest_runtimes
  (cd clients/node && npm install --no-audit --no-fund) || failed+=("npm install")
}

install_for_etcd() { install_for_tools; }

install_for_containers() {
  need_fault_injection
  need_packaging
  need etcdctl etcd-client "the tests with etcdctl"
  need qemu-x86_64-static qemu-user-static "the image on an old processor"
  container_engine || failed+=("no container engine")
  compose_plugin || failed+=("no compose plugin")
}

install_for_long() {
  need_newest_runtimes nodejs freezegun
  install_for_tools
  need_packaging
  need_daemon nginx "the tests behind a load balancer"
  need_sqlalchemy_2
  need go golang-go "the recipe for Go"
  install_package golang-etcd-server-dev "the recipe for Go" || failed+=("no etcd client for Go")
  need ip iproute2 "a host that vanishes"
  need_daemon redis-server "the peers of bench wide"
  install_package python3-redis "the peers of bench wide" || failed+=("no python3-redis")
  install_package python3-kazoo "the peers of bench wide" || failed+=("no python3-kazoo")
  npm install --no-audit --no-fund --prefix tests/bench/target redlock@5.0.0-beta.2 ioredis@5.4.1 ||
    failed+=("no redlock")
  need patroni patroni "the test with Patroni"
  need systemd-nspawn systemd-container "machines to install on"
  install_package python3-pip "the test of the wheel" || failed+=("no pip")
  from_conda kubernetes-server kubernetes-client kubernetes-helm traefik gradle ||
    failed+=("no Kubernetes, Helm, Traefik or Gradle")
}

install_for_life() { need_fault_injection; }

# Stops the container engine if this run has started it, and removes the unpacked programs.
remove_temporary_programs() {
  if [ -n "$engine" ]; then
    kill "$engine"
    wait "$engine"
    # What containers had mounted would make the removal fail.
    rm -rf --one-file-system "$engine_home"
  fi
  rm -rf "${unpacked[@]}"
}
