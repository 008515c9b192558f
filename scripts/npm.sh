# shellcheck shell=bash
# To be sourced.

# npm_modules DIR installs the packages of DIR/package-lock.json into the user's cache, unless they
# are there already, and prints the path of their node_modules.
npm_modules() (
    set -e
    cache=${XDG_CACHE_HOME:-$HOME/.cache}/pyvnode
    into=$cache/$(basename "$1" .d)-$(cat "$1/package.json" "$1/package-lock.json" | cksum | cut -d' ' -f1)
    mkdir -p "$cache"
    exec 9>"$into.lock"
    flock 9 # two installations at once would delete each other's files
    if [ ! -e "$into/complete" ]; then
        rm -rf "$into"
        mkdir "$into"
        cp "$1"/package*.json "$into"
        (cd "$into" && npm ci --ignore-scripts --no-audit --no-fund --loglevel=error >&2)
        touch "$into/complete"
    fi
    echo "$into/node_modules"
)
