#!/bin/sh
# Installs the converge-ledger executable on Linux or macOS. `sh install.sh --help` lists the options.
#
# The outer braces make the shell read the whole script before it runs anything, so a download that is cut off does nothing.
{
set -eu

# `npm run release` fills these in. The address stays empty while package.json names no repository.
default_version='@VERSION@'
releases='@RELEASES@'
case $default_version in @*) default_version='' releases='' ;; esac

targets='linux-x64 linux-arm64 linux-x64-musl linux-arm64-musl darwin-x64 darwin-arm64'
version='' folder='' from='' target='' downloads='' staged=''

main() {
  parse_options "$@"
  [ -n "$target" ] || detect_target
  [ -n "$from" ] || choose_source
  require tar gzip awk mktemp

  trap clean_up EXIT
  trap 'exit 130' INT
  trap 'exit 143' HUP TERM
  downloads=$(mktemp -d) || fail "cannot create a temporary folder; set TMPDIR to a writable one"
  prepare_folder

  fetch SHA256SUMS
  [ -n "$version" ] || find_version
  name="converge-ledger-$version-$target"
  download_archive "$name.tar.gz"
  tar -xzOf "$downloads/$name.tar.gz" "$name/converge-ledger" >"$staged" ||
    fail "cannot unpack $name/converge-ledger from $name.tar.gz into $folder"
  chmod 755 "$staged"
  check_start

  # A rename within one folder is atomic, and does not disturb a running server.
  mv -f "$staged" "$folder/converge-ledger" || fail "cannot replace $folder/converge-ledger"
  print_next_steps
}

usage() {
  cat <<USAGE
Installs the converge-ledger executable, after checking its SHA-256 sum. Needs no root.

Usage: sh install.sh [options]

  --version VERSION  the version to install [default: ${default_version:+$default_version; with --from, }the one in SHA256SUMS]
  --to FOLDER        the folder to install to [default: ~/.local/bin]
  --from URL|FOLDER  the location of a release's archives and SHA256SUMS
                     [default: this script's folder${releases:+, or $releases/vVERSION}]
  --target NAME      the platform [default: this machine's], one of:
                     $targets
  --help             print this help
USAGE
}

parse_options() {
  while [ $# -gt 0 ]; do
    case $1 in
      -h | --help) usage && exit 0 ;;
      --version=* | --to=* | --from=* | --target=*) option=${1%%=*} value=${1#*=} ;;
      --version | --to | --from | --target)
        option=$1 value=${2-}
        [ $# -lt 2 ] || shift
        ;;
      *) refuse_usage "unknown option $1" ;;
    esac
    shift
    case $value in '' | --*) refuse_usage "$option needs a value" ;; esac
    case $option in
      --version) set_version "$value" ;;
      --to) folder=$value ;;
      --from) from=$value ;;
      --target) set_target "$value" ;;
    esac
  done
}

set_version() {
  version=${1#v}
  case $version in
    *[!0-9A-Za-z.+-]*) ;;
    [0-9]*.[0-9]*.[0-9]*) return ;;
  esac
  refuse_usage "the version must look like 1.2.3, not $1"
}

set_target() {
  for target in $targets; do [ "$target" != "$1" ] || return 0; done
  refuse_usage "--target must be one of $targets, not $1"
}

detect_target() {
  system=$(uname -s) machine=$(uname -m)
  case $machine in
    x86_64 | amd64) cpu=x64 ;;
    aarch64 | arm64) cpu=arm64 ;;
    *) cpu=unknown ;;
  esac
  case $system-$cpu in
    Linux-x64 | Linux-arm64)
      target=linux-$cpu
      if uses_musl; then target=$target-musl; fi
      ;;
    Darwin-x64 | Darwin-arm64)
      # Under Rosetta, uname reports x86_64 on an arm64 machine.
      if [ "$(env PATH="$PATH:/usr/sbin" sysctl -n sysctl.proc_translated 2>/dev/null)" = 1 ]; then cpu=arm64; fi
      target=darwin-$cpu
      ;;
    MINGW* | MSYS* | CYGWIN*) fail "on Windows, run install.ps1 in PowerShell" ;;
    *) fail "there is no executable for $system on $machine; this script installs: $targets" ;;
  esac
}

# A glibc system may have musl installed as well, so musl's loader counts only where ldd does not tell.
uses_musl() {
  case $(ldd --version 2>&1) in
    *musl*) return 0 ;;
    *GLIBC* | *"GNU libc"*) return 1 ;;
  esac
  [ -e "/lib/ld-musl-$machine.so.1" ]
}

# An archive beside the script wins over a download.
choose_source() {
  version=${version:-$default_version}
  if [ -f "$0" ] && [ -f "$(dirname "$0")/converge-ledger-$version-$target.tar.gz" ]; then
    from=$(dirname "$0")
  elif [ -n "$releases" ]; then
    from=$releases/v$version
  else
    fail "no archive for $target is beside this script, and it knows no download address" \
      "pass --from with the URL or folder of a release, such as dist/release"
  fi
}

# Runs before the download, so that a folder without write permission is reported at once.
prepare_folder() {
  [ -n "$folder" ] || [ -n "${HOME-}" ] || fail "HOME is not set; pass --to FOLDER"
  folder=${folder:-$HOME/.local/bin}
  # A shell does not expand the tilde of --to=~/bin.
  case $folder in
    /*) ;;
    \~/*) folder=${HOME:?}/${folder#??} ;;
    *) folder=$PWD/${folder#./} ;;
  esac
  folder=${folder%/}
  [ ! -d "$folder/converge-ledger" ] || fail "$folder/converge-ledger is a folder; pass --to with another place"
  { mkdir -p "$folder/" && staged=$(mktemp "$folder/.converge-ledger.XXXXXX"); } ||
    fail "cannot write to $folder; pass --to with a folder that you may write to"
}

# Copies one file of the release into $downloads.
fetch() {
  location=${from%/}/$1
  case $from in
    http://* | https://*)
      download "$location" "$downloads/$1" 2>"$downloads/errors" ||
        fail "cannot download $location; check the version and the address" "$(awk NF "$downloads/errors" | tail -n 2)"
      ;;
    *://*) fail "--from must be an http or https URL, or a folder, not $from" ;;
    *)
      [ -f "$location" ] || fail "$location does not exist; --from must name the folder of a release"
      cat <"$location" >"$downloads/$1" || fail "cannot copy $location to $downloads"
      ;;
  esac
}

download() {
  if has curl; then
    # A redirect must not lead from https to http.
    curl --fail --silent --show-error --location --globoff --proto-redir "=https,${1%%:*}" \
      --connect-timeout 30 --speed-limit 1 --speed-time 60 --output "$2" "$1"
  elif wget --version >/dev/null 2>&1; then
    wget --timeout=60 --tries=1 -O "$2" "$1"
  elif has wget; then
    # BusyBox: some builds crash on its option for a timeout.
    wget -O "$2" "$1"
  else
    echo "neither curl nor wget is installed" >&2
    return 1
  fi
}

find_version() {
  found=$(awk -v suffix="-$target.tar.gz" '
    { sub(/\r$/, ""); file = $2; end = length(file) - length(suffix) }
    substr(file, end + 1) == suffix { file = substr(file, 1, end); if (sub(/^\*?converge-ledger-/, "", file)) printf "%s%s", n++ ? " " : "", file }
  ' "$downloads/SHA256SUMS")
  case $found in
    '') fail "SHA256SUMS of $from lists no archive for $target" ;;
    *' '*) fail "$from has several versions ($found); choose one with --version" ;;
  esac
  set_version "$found"
}

download_archive() {
  expected=$(awk -v file="$1" '{ sub(/\r$/, "") } $2 == file || $2 == "*" file { print tolower($1); exit }' "$downloads/SHA256SUMS")
  [ -n "$expected" ] || fail "SHA256SUMS of $from has no sum for $1"
  say "Fetching $1 from $from"
  fetch "$1"
  actual=$(sha256 <"$downloads/$1")
  [ "${actual%% *}" = "$expected" ] ||
    fail "the SHA-256 sum of $1 is wrong: the file is damaged or was changed" "expected $expected" "got      ${actual%% *}"
}

sha256() {
  if has sha256sum; then
    sha256sum
  elif has shasum; then
    shasum -a 256
  elif has openssl; then
    openssl dgst -sha256 -r
  else
    fail "checking the download needs sha256sum, shasum or openssl; install one of them"
  fi
}

# Sets $installed to the executable's own description of its version.
check_start() {
  status=0
  installed=$("$staged" version </dev/null 2>"$downloads/errors") || status=$?
  [ "$status" -ne 0 ] || return 0

  # The loaders of glibc, musl and macOS each have their own wording.
  libraries=$(awk '
    sub(/.*(error while loading shared libraries:|Error loading shared library|Library not loaded:) /, "") {
      sub(/:.*/, ""); if (!seen[$0]++) printf "%s%s", n++ ? ", " : "", $0
    }' "$downloads/errors")
  problem="the executable for $target does not start on this machine"
  case $target:$libraries in
    *-musl:*libstdc++* | *-musl:*libgcc*) fail "$problem: it needs $libraries" "on Alpine: apk add libstdc++" ;;
    *:?*) fail "$problem: it needs $libraries" ;;
  esac
  case $status in
    126) hint="it may be for another processor, or $folder may be mounted noexec" ;;
    127) hint="it may need another C library (glibc or musl); see --target" ;;
    132) hint="it uses instructions that this processor lacks" ;;
    *) hint="exit status $status" ;;
  esac
  fail "$problem: $hint" "$(head -n 5 "$downloads/errors")"
}

print_next_steps() {
  say "Installed $installed as $folder/converge-ledger" ""
  case :$PATH: in
    *:"$folder":* | *:"$folder"/:*)
      first=$(command -v converge-ledger || true)
      [ "$first" = "$folder/converge-ledger" ] || [ "$first" = "$folder//converge-ledger" ] ||
        say "Another converge-ledger comes first on your PATH: $first" ""
      ;;
    *)
      quoted=$(printf '%s\n' "$folder" | sed "s/'/'\\\\''/g")
      say "That folder is not on your PATH. Run this line, and add it to your shell's profile (~/.profile, ~/.zshrc):" \
        "  export PATH='$quoted':\"\$PATH\"" ""
      ;;
  esac
  say "Start a server with: converge-ledger serve" "A running server keeps its old version until you restart it."
}

clean_up() {
  [ -z "$staged" ] || rm -f "$staged"
  [ -z "$downloads" ] || rm -rf "$downloads"
}

has() { command -v "$1" >/dev/null 2>&1; }

require() {
  for program; do has "$program" || fail "$program is needed; install it and try again"; done
}

say() { printf '%s\n' "$@"; }

# Prints the problem, then each further argument as an indented detail.
fail() {
  printf 'install.sh: %s\n' "$1" >&2
  shift
  for detail; do [ -z "$detail" ] || printf '%s\n' "$detail" | sed 's/^/  /' >&2; done
  exit 1
}

refuse_usage() {
  printf 'install.sh: %s; see --help\n' "$1" >&2
  exit 2
}

main "$@"
}
