name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 60 }}
    # The tests use Debian's packages, and root for network namespaces, loop devices and a container engine.
    container:
      image: debian:12
      options: --privileged --init --volume /tmp
    steps:
      - run: apt-get update && apt-get install -y bzip2 ca-certificates curl git iproute2 make procps unzip
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the former releases are built from their commits
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: | # the last one is the default
            25
            17
          cache: maven
      - run: mkdir -p /usr/lib/jvm && ln -s "$JAVA_HOME_25_X64" /usr/lib/jvm/temurin-25
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run ${{ github.event_name == 'schedule' && '--all' || '' }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports
          path: |
            **/target/*-reports
            **/target/runs
