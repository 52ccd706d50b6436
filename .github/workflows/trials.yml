# Builds a release once, then installs each executable on its own platform with the install script, and tries it.
# The artifact `release` holds the files; release.yml publishes that artifact.
name: Trials

on:
  push:
    branches: [main]
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    outputs:
      bun: ${{ steps.bun.outputs.package }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - id: bun
        name: Read the version of Bun
        run: echo "package=bun@$(jq -r .optionalDependencies.bun package.json)" >> "$GITHUB_OUTPUT"
      - run: npm run release
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: release
          path: dist/release
          if-no-files-found: error
          compression-level: 0
          retention-days: ${{ github.ref_type == 'tag' && 30 || 1 }}

  executable:
    name: ${{ matrix.target }}
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - { target: linux-x64, runner: ubuntu-24.04 }
          - { target: linux-arm64, runner: ubuntu-24.04-arm }
          - { target: linux-x64-musl, runner: ubuntu-24.04 }
          - { target: linux-arm64-musl, runner: ubuntu-24.04-arm }
          - { target: darwin-x64, runner: macos-15-intel }
          - { target: darwin-arm64, runner: macos-15 }
          - { target: windows-x64, runner: windows-2025 }
          - { target: windows-arm64, runner: windows-11-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    env:
      BUN_PACKAGE: ${{ needs.build.outputs.bun }}
      TARGET: ${{ matrix.target }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: dist/release
      - name: Remove the other platforms' archives, so that the script must pick this one
        shell: bash
        run: find dist/release \( -name '*.tar.gz' -o -name '*.zip' \) ! -name "*-$TARGET.tar.gz" ! -name "*-$TARGET.zip" -delete

      - name: Install and try on Linux or macOS
        if: runner.os != 'Windows' && !endsWith(matrix.target, '-musl')
        run: |
          sh dist/release/install.sh --from dist/release --to dist/installed
          npx --yes --ignore-scripts=false "$BUN_PACKAGE" scripts/platform-trial.ts dist/installed/converge-ledger

      # Not a container job: JavaScript actions do not run in Alpine on arm64. The image has libstdc++.
      - name: Install and try in Alpine
        if: endsWith(matrix.target, '-musl')
        run: |
          docker run --rm --init --env BUN_PACKAGE --volume "$PWD:/ledger" --workdir /ledger node:26-alpine sh -ec '
            sh dist/release/install.sh --from dist/release --to dist/installed
            npx --yes --ignore-scripts=false "$BUN_PACKAGE" scripts/platform-trial.ts dist/installed/converge-ledger
          '

      # Windows PowerShell 5.1, which every Windows has. The second run replaces the first one's file.
      - name: Install and try on Windows
        if: runner.os == 'Windows'
        shell: powershell
        run: |
          dist/release/install.ps1 -From dist/release -To dist/installed
          dist/release/install.ps1 -From dist/release -To dist/installed
          npx --yes --ignore-scripts=false $env:BUN_PACKAGE scripts/platform-trial.ts dist/installed/converge-ledger.exe

  packages:
    name: npm packages and wheels
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: release
      - name: Install the npm packages, and start the executable through them
        run: |
          npm init --yes
          npm install ./release/converge-ledger-[0-9]*.tgz ./release/converge-ledger-linux-x64-[0-9]*.tgz
          npx --no-install converge-ledger version
          node --input-type=module --eval 'import { createLedgerClient } from "converge-ledger"'
      - name: Install the client's npm package, and import it
        run: |
          mkdir client && cd client
          npm init --yes
          npm install ../release/converge-ledger-client-[0-9]*.tgz
          node --input-type=module --eval 'import { createLedgerClient } from "@converge-ledger/client"'
      - name: Install the wheels, and append through them
        run: |
          python3 -m venv venv
          venv/bin/pip install release/converge_ledger-*.whl release/converge_ledger_server-*manylinux*x86_64.whl
          venv/bin/python -c 'from converge_ledger import Ledger; print(Ledger.local().append("trial", "facts", "hello"))'
