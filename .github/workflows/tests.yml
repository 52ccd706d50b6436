# Runs every test and check, on Debian with the programs that the tests compare with.
name: Tests

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  tests:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # `npm run setup:peers` needs Debian and root.
    container:
      image: node:22-bookworm
      # --init reaps the servers that tests kill. Temporary files are kept in /dev/shm if it is large and allows programs.
      options: --init --tmpfs /dev/shm:rw,exec,size=6g
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Let root use git in the runner's folder
        run: git config --system --add safe.directory '*'
      - run: .ci/run
