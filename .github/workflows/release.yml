# Publishes a tag vX.Y.Z once the tests and the trials have passed. It builds nothing: it publishes the files that were tried.
# docs/internals/releasing.md lists the settings that it needs. npm and PyPI trust this file by its name.
name: Release

on:
  push:
    tags: ["v*"]

permissions: {}

concurrency: release

defaults:
  run:
    shell: bash

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
    outputs:
      registries: ${{ steps.tag.outputs.registries }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: tag
        name: Compare the tag with package.json and the changelog
        run: |
          fail() { echo "::error::$1"; exit 1; }
          field() { node --print "require('./package.json').$1"; }
          version=$(field version)
          [[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || fail "the version must look like 1.2.3, not $version"
          [[ $GITHUB_REF_NAME == "v$version" ]] || fail "the tag is $GITHUB_REF_NAME, but package.json has version $version"
          grep -Eq "^## \[?${version//./\\.}\]?([ ,]|$)" CHANGELOG.md || fail "CHANGELOG.md has no heading for $version"
          repository=$(field "repository?.url ?? require('./package.json').repository")
          [[ /${repository%.git} == *[:/]"$GITHUB_REPOSITORY" ]] || fail "set repository in package.json to github:$GITHUB_REPOSITORY"
          echo "registries=$(field config.registryNamesClaimed)" >> "$GITHUB_OUTPUT"

  tests:
    needs: check
    permissions:
      contents: read
    uses: ./.github/workflows/tests.yml

  trials:
    needs: check
    permissions:
      contents: read
    uses: ./.github/workflows/trials.yml

  # Two environments, because PyPI accepts only one pending publisher for each.
  pypi:
    needs: [check, tests, trials]
    if: needs.check.outputs.registries == 'true'
    strategy:
      # The server first: the client's extra `server` asks for it.
      max-parallel: 1
      matrix:
        include:
          - { environment: pypi-server, wheels: converge_ledger_server }
          - { environment: pypi-client, wheels: converge_ledger }
    environment: ${{ matrix.environment }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: release
      - name: Check the sums, and pick the wheels
        working-directory: release
        env:
          WHEELS: ${{ matrix.wheels }}
        run: |
          sha256sum --check --strict SHA256SUMS
          mkdir ../wheels
          mv "$WHEELS"-*.whl ../wheels
      - uses: pypa/gh-action-pypi-publish@release/v1
        with:
          packages-dir: wheels
          skip-existing: true

  npm:
    needs: [check, tests, trials]
    if: needs.check.outputs.registries == 'true'
    environment: npm
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      id-token: write
    steps:
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: release
      - id: publish
        name: Publish the client's and the platforms' packages, then the main package
        working-directory: release
        run: |
          sha256sum --check --strict SHA256SUMS
          version=${GITHUB_REF_NAME#v}
          for file in converge-ledger-*-"$version".tgz "converge-ledger-$version.tgz"; do
            name=$(tar -xzOf "$file" package/package.json | node --print 'JSON.parse(fs.readFileSync(0)).name')
            published=$(npm view "$name@$version" dist.shasum 2>/dev/null || true)
            if [[ -z $published ]]; then
              npm publish "./$file"
            elif [[ $(sha1sum "$file") != "$published "* ]]; then
              echo "::error::$name@$version is on npm with other contents"
              exit 1
            fi
          done

  # Last, so that an announced release is complete. It also runs if the registries were skipped.
  github:
    needs: [check, tests, trials, pypi, npm]
    if: ${{ !cancelled() && needs.tests.result == 'success' && needs.trials.result == 'success' && !contains(needs.*.result, 'failure') && !contains(needs.*.result, 'cancelled') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: release
          path: release
      - name: Check the sums, and create the release
        working-directory: release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum --check --strict SHA256SUMS
          pages=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME
          gh release create "$GITHUB_REF_NAME" ./* --verify-tag --title "Converge Ledger ${GITHUB_REF_NAME#v}" \
            --notes "[Changes]($pages/CHANGELOG.md) · [Install]($pages/docs/guide/install.md) · [Upgrade]($pages/docs/upgrade.md)"
