#!/bin/sh
# Installs pyvnode from a release: a directory, or its address, with archives, SHA256SUMS and SHA256SUMS.sig.
#
#   sh install.sh [--signer KEY] [--prefix DIRECTORY] [RELEASE]
#
# RELEASE is the directory of this script if it is left out. KEY is the publisher's public key, such as "ssh-ed25519 AAAA…"; get it from
# somewhere else than the release. Then only what that publisher has signed is installed. The prefix is /usr/local for root, and
# ~/.local for others. Needs tar and sha256sum (or shasum), ssh-keygen for signatures, and curl or wget for an address.
set -eu

fail() { echo "install.sh: $*" >&2; exit 1; }

signer=
if [ "$(id -u)" = 0 ]; then prefix=/usr/local; else prefix=$HOME/.local; fi
while [ $# -gt 0 ]; do
    case $1 in
    --signer) signer=${2:?"--signer needs a key"}; shift 2 ;;
    --prefix) prefix=${2:?"--prefix needs a directory"}; shift 2 ;;
    -h | --help) sed -n '2,/^set/{/^set/d;s/^# \{0,1\}//p;}' "$0"; exit 0 ;;
    -*) fail "unknown option $1; see --help" ;;
    *) break ;;
    esac
done
[ $# -le 1 ] || fail "one release, not $#; see --help"
release=${1:-$(dirname "$0")}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
get() { # get FILE: brings it into the work directory
    case $release in
    https://* | http://*)
        if command -v curl >/dev/null; then curl -fsSL --output "$work/$1" "$release/$1"; else wget -q -O "$work/$1" "$release/$1"; fi ;;
    *) cp "$release/$1" "$work/$1" ;;
    esac 2>/dev/null
}

get SHA256SUMS || fail "no release at $release: it has no SHA256SUMS"
if [ -n "$signer" ]; then
    get SHA256SUMS.sig || fail "this release is not signed"
    echo "publisher $signer" >"$work/signers"
    ssh-keygen -Y verify -f "$work/signers" -I publisher -n pyvnode-release -s "$work/SHA256SUMS.sig" <"$work/SHA256SUMS" >/dev/null 2>&1 ||
        fail "this release is not signed with that key: do not use it"
    echo "signed by the publisher"
else
    echo "not checked who made this release: name the publisher's key with --signer" >&2
fi

system=$(uname -s | tr '[:upper:]' '[:lower:]')
case $(uname -m) in
x86_64 | amd64) system=$system-amd64 ;;
aarch64 | arm64) system=$system-arm64 ;;
*) system=$system-$(uname -m) ;;
esac
archive=$(sed -n "s/^[0-9a-f]\{64\} [ *]\(pyvnode-[0-9A-Za-z.-]*-$system\.tar\.gz\)\$/\1/p" "$work/SHA256SUMS")
[ -n "$archive" ] || fail "this release has nothing for $system; build it from source, see the README"
get "$archive" || fail "the release lacks $archive"
grep -F "  $archive" "$work/SHA256SUMS" >"$work/sum"
if command -v sha256sum >/dev/null; then sums="sha256sum"; else sums="shasum -a 256"; fi
(cd "$work" && $sums -c sum >/dev/null 2>&1) || fail "$archive is damaged, or not what was published: its checksum is wrong"

tar -xzf "$work/$archive" -C "$work"
from=$work/${archive%.tar.gz}
bash=$prefix/share/bash-completion/completions zsh=$prefix/share/zsh/site-functions fish=$prefix/share/fish/vendor_completions.d
mkdir -p "$prefix/bin" "$prefix/share/man/man1" "$prefix/share/doc/pyvnode" "$bash" "$zsh" "$fish"
cp "$from/pyvnode" "$prefix/bin/.pyvnode.new"
mv -f "$prefix/bin/.pyvnode.new" "$prefix/bin/pyvnode" # a node that runs keeps its program
cp "$from"/man/man1/* "$prefix/share/man/man1/"
cp "$from/completion/pyvnode.bash" "$bash/pyvnode"
cp "$from/completion/_pyvnode" "$zsh/"
cp "$from/completion/pyvnode.fish" "$fish/"
(cd "$prefix/share/doc/pyvnode" && rm -rf docs source README.md CONTRIBUTING.md) # pages of an earlier release may have moved
cp -R "$from"/*.md "$from/LICENSE" "$from/THIRD-PARTY-LICENSES" "$from/sbom.cdx.json" "$from/docs" "$prefix/share/doc/pyvnode/"
"$prefix/bin/pyvnode" --version
case :$PATH: in *":$prefix/bin:"*) ;; *) echo "add $prefix/bin to your PATH" >&2 ;; esac
