# Functions that build images with Docker if its daemon responds, otherwise with buildah, which needs no daemon. Source
# this file; it is POSIX sh.

engine=
if docker info >/dev/null 2>&1; then
  engine=docker
elif command -v buildah >/dev/null 2>&1; then
  engine=buildah
  # chroot isolation needs no container runtime. Only Docker's image format supports health checks.
  export BUILDAH_ISOLATION=chroot BUILDAH_FORMAT=docker
fi

engine_complaint="neither a container engine that answers nor buildah (Debian: apt install buildah)"

image_is_present() {
  case $engine in
    docker) docker image inspect "$1" >/dev/null 2>&1 ;;
    buildah) buildah images "$1" >/dev/null 2>&1 ;;
  esac
}

# Creates image $1 from the tar archive on standard input, with the environment variables $2...
image_import() {
  _name=$1
  shift
  if [ $engine = docker ]; then
    for _variable in "$@"; do
      set -- "$@" --change "ENV $_variable"
      shift
    done
    docker import "$@" - "$_name" >/dev/null
  else
    _container=$(buildah from scratch) || return 1
    for _variable in "$@"; do
      set -- "$@" --env "$_variable"
      shift
    done
    _mounted=$(buildah mount "$_container") && tar -C "$_mounted" --numeric-owner -xf - &&
      buildah config "$@" "$_container" && buildah commit -q "$_container" "$_name" >/dev/null
    _result=$?
    buildah rm "$_container" >/dev/null
    return $_result
  fi
}

# Builds image $1 from Dockerfile $2 with context directory $3. Further arguments are build arguments, NAME=VALUE.
image_build() {
  _name=$1
  _file=$2
  _context=$3
  shift 3
  for _argument in "$@"; do
    set -- "$@" --build-arg "$_argument"
    shift
  done
  $engine build -q -f "$_file" -t "$_name" "$@" "$_context" >/dev/null
}

# Writes image $1 to the file $2, compressed, for docker load and podman load.
image_save() {
  _file=$2.writing
  rm -f "$_file"
  case $engine in
    docker) docker save -o "$_file" "$1" ;;
    buildah) buildah push -q "$1" "docker-archive:$_file:$1" ;;
  esac && gzip -nc "$_file" >"$2" && rm "$_file"
}

# Prints the size of image $1 in MB.
image_size() {
  case $engine in
    docker) echo $(($(docker image inspect --format '{{.Size}}' "$1") / 1000000)) ;;
    buildah) buildah images --json "$1" | sed -n 's/.*"size": "\([0-9.]*\) MB".*/\1/p' | head -n 1 ;;
  esac
}
