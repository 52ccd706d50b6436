#!/bin/sh
# Checks a folder that `converge-ledger export` has written. See README.txt.
set -eu
folder=${1:?name the FOLDER, then --policy FILE and --timestamp-ca FILE if you have them}
shift
(CDPATH='' cd -- "$folder" && sha256sum --check --strict --quiet SHA256SUMS) || {
  echo "FAILED: the folder is not as SHA256SUMS describes it" >&2
  false # ends the script; if a changed byte keeps it from that, the checker finds the byte
}
here=$(dirname -- "$0")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
export GO111MODULE=off GOFLAGS='' GOPROXY=off GOTOOLCHAIN=local
[ "$(go env GOCACHE)" != off ] || export GOCACHE="$work/cache"
(CDPATH='' cd -- "$here/checker" &&
  go build -o "$work/check" main.go sums.go proof.go policy.go stamp.go tree.go entries.go lines.go heads.go)
TMPDIR=$work "$work/check" --folder "$folder" --script "$here" "$@"
