name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

# Each change runs the stages of .ci/run. Each night, and on request, all stages run.
jobs:
  stage:
    name: ${{ matrix.stage }}
    strategy:
      fail-fast: false
      matrix:
        stage: >-
          ${{ fromJSON((github.event_name == 'schedule' || github.event_name == 'workflow_dispatch')
          && '["lint", "gates", "verify", "cluster", "tools", "etcd", "life",
          "long-packages", "long-members", "long-clients", "long-runs"]'
          || '["lint", "gates", "verify", "cluster", "tools"]') }}
    runs-on: ubuntu-latest
    timeout-minutes: ${{ startsWith(matrix.stage, 'long') && 240 || 90 }}
    # The tests use Debian's packages, and root for network namespaces and loop devices.
    container:
      image: debian:12
      options: --privileged --init --volume /tmp --volume /var/lib/containers
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates curl git iproute2 make procps unzip
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the last release is built from its commit
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: | # the last one is the default
            25
            17
          cache: maven
      - run: mkdir -p /usr/lib/jvm && ln -s "$JAVA_HOME_25_X64" /usr/lib/jvm/temurin-25
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run ${{ matrix.stage }}
      - if: failure()
        uses: ./.github/actions/upload-reports
        with:
          name: ${{ matrix.stage }}

  # Runs directly on the runner. In a job's container, the tests would use the host's Docker and not reach its ports.
  containers:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run containers
      - if: failure()
        uses: ./.github/actions/upload-reports
        with:
          name: containers

  # The two commands of the README.
  macos:
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: ./leasehold up && ./leasehold down
      - run: ./mvnw -B -ntp -fae verify
      - if: failure()
        uses: ./.github/actions/upload-reports
        with:
          name: macos
