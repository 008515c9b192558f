# Programs of released versions, and nodes that each run one of their own; to be sourced after nodes.sh, in the directory
# in which the nodes are. They are built from history, once for each user.

built=${XDG_CACHE_HOME:-$HOME/.cache}/pyvnode-releases
mkdir -p "$built" programs

# releases prints the commits of the numbered releases before this commit, newest first. Since 0.2.0 their subject is "Release VERSION".
releases() {
    git -C "$here/.." log --skip=1 --format='%H %s' | awk 'NF == 3 && $2 == "Release" && $3 ~ /^[0-9.]+$/ { print substr($1, 1, 7) }'
    echo eaa4505 # 0.1.0
}

build() { # build COMMIT
    [ ! -x "$built/$1" ] || return 0
    mkdir "source-$1"
    git -C "$here/.." archive "$1" | tar x -C "source-$1"
    (cd "source-$1" && CGO_ENABLED=0 go build -trimpath -buildvcs=false -o "$built/$1.new" ./cmd/pyvnode)
    mv "$built/$1.new" "$built/$1"
    rm -rf "source-$1"
}

# Each node has a program of its own, which the functions of nodes.sh call by one name. The older ones know no --web-listen.
pyvnode=$PWD/pyvnode
cat >pyvnode <<'SCRIPT'
#!/usr/bin/env bash
for arg; do [ "${before-}" != --data ] || node=$arg; before=$arg; done
args=()
while [ $# -gt 0 ]; do
    if [ "$1" = --web-listen ] && [ -e "programs/$node.older" ]; then shift 2; else args+=("$1"); shift; fi
done
exec "programs/$node" "${args[@]}"
SCRIPT
chmod +x pyvnode
as() { # as NODE PROGRAM
    ln -sfn "$2" "programs/$1"
    rm -f "programs/$1.older"
    "$2" run --help | grep -q -e --web-listen || touch "programs/$1.older"
}
