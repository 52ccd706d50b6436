# Runs the checks and the tests, on Debian with the programs that the tests compare with.
# The release tier is added every night, on request, and for a release.
name: Tests

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  tests:
    name: shard ${{ matrix.shard }}
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    runs-on: ubuntu-24.04
    # The release tier has large samples.
    timeout-minutes: ${{ (github.ref_type == 'tag' || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && 300 || 45 }}
    # `npm run setup:peers` needs Debian and root.
    container:
      image: node:26-bookworm
      # --init reaps the servers that tests kill. Temporary files are kept in /dev/shm if it is large and allows programs.
      # No test may be skipped, and some need mounts, network namespaces or IPv6.
      options: --init --privileged --sysctl net.ipv6.conf.all.disable_ipv6=0 --tmpfs /dev/shm:rw,exec,size=6g
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The release tier builds the previous release from the history.
          fetch-depth: 0
      - name: Let root use git in the runner's folder
        run: git config --system --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
        with:
          init-shell: none
          generate-run-shell: false
      - name: Install Python and GCC, which are too old in Debian
        run: |
          micromamba create --yes --quiet --prefix /opt/toolchain --channel conda-forge python=3.15 gcc=16
          ln -s /opt/toolchain/bin/python3 /opt/toolchain/bin/gcc /usr/local/bin
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27"
          cache: false
      - run: .ci/run --shard="$SHARD/3" "$TIER"
        env:
          SHARD: ${{ matrix.shard }}
          TIER: ${{ (github.ref_type == 'tag' || github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '--release' || '--all' }}
