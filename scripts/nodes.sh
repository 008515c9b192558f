# What scripts that run nodes share; to be sourced by them. They set pyvnode (the program), and work in a directory of
# their own. A node is called by the name of its data directory there.

for setting in ${!PYVNODE_*}; do unset "$setting"; done # the user's settings are not for these nodes
patience=${patience:-200} # seconds to wait for what should happen: longer than the longest pause of a node

# Each property of a node is a variable, because macOS has bash 3.2, which lacks associative arrays:
#
#   pid      its process, while it runs
#   runs_in  a command in front of its own, such as: ip netns exec NAME
#   listens  where it listens, if not on a free port of this machine
#   legacy   where it serves original clients, if it does
node_set() { eval "node_$2_${1//[^a-zA-Z0-9]/_}=\$3"; } # node_set NODE PROPERTY VALUE
node_get() {                                             # node_get NODE PROPERTY [DEFAULT]
    local variable=node_$2_${1//[^a-zA-Z0-9]/_}
    printf '%s' "${!variable:-${3-}}"
}

end_nodes() {
    for p in ${!node_pid_*}; do [ -n "${!p}" ] && kill "${!p}" 2>/dev/null && kill -CONT "${!p}" || true; done # one may be halted
    wait
}

tell() { printf '\n%s\n' "$*"; }
fail() {
    printf '  FAILED: %s\n' "$*" >&2
    exit 1
}
# breaks STEP: whether that step is to go wrong on purpose. What would follow does not come about then: no use in waiting long.
breaks() { [ "$break_at" = "$1" ] && patience=5; }
check() { # check DESCRIPTION GOT WANT
    [ "$2" = "$3" ] || fail "$1 is $2, and should be $3"
    printf '  %s: %s\n' "$1" "$2"
}
# The first value of a name in JSON.
field() { grep -o "\"$1\": *\"\{0,1\}[^\",}]*" | awk 'NR==1' | sed 's/^[^:]*: *"\{0,1\}//' || true; }
json() { "$pyvnode" --quiet --format json --data "$@"; } # json NODE COMMAND…
# The SHA-256 of standard input. macOS has only shasum.
sha256() { if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -d ' ' -f 1; }
# The exit code of a command that may fail.
code() { local c=0; "$@" >out.txt 2>err.txt || c=$?; echo "$c"; }

# found NAME OTHER… makes keys, and a network of which all are members and which all join. The network is public,
# which was the default before there was a --public.
found() {
    local name=$1 other members=()
    shift
    for other; do members+=(--member "$(json "$other" identity --create | field origin)"); done
    [[ $(json "$name" network create --help) != *--public* ]] || members+=(--public)
    json "$name" network create --name "$network" --private-kind none "${members[@]}" >/dev/null
    for other; do json "$other" network join "$name/genesis.json" >/dev/null; done
}
# start NODE [OPTION…] runs a node and waits until it listens.
start() {
    local name=$1
    shift
    rm -f "$name.ready"
    # shellcheck disable=SC2046 # a command is several words
    $(node_get "$name" runs_in) "$pyvnode" --quiet --format json --data "$name" run \
        --listen "$(node_get "$name" listens /ip4/127.0.0.1/tcp/0)" --legacy-listen "$(node_get "$name" legacy off)" \
        --web-listen 127.0.0.1:0 "$@" >"$name.ready" 2>>"$name.log" &
    node_set "$name" pid $!
    within "$name listens" listens_or_ended "$name"
    [ -s "$name.ready" ] || fail "$name does not start: $(tail -n 3 "$name.log")"
}
listens_or_ended() { [ -s "$1.ready" ] || ! kill -0 "$(node_get "$1" pid)"; }
stop() {
    kill "$(node_get "$1" pid)"
    wait "$(node_get "$1" pid)" || fail "$1 did not stop in order"
    node_set "$1" pid ""
}
address() { sed -n 's/.*"listen":\["\([^"]*\)".*/\1/p' "$1.ready"; }
# within DESCRIPTION COMMAND… waits until a command succeeds.
within() {
    local what=$1 until=$((SECONDS + patience)) pause=1
    shift
    until "$@" >/dev/null 2>&1; do
        [ $SECONDS -lt $until ] || fail "waited $patience s, and not yet: $what"
        sleep "0.$pause" # longer each time, since nodes need the processor
        [ "$pause" = 8 ] || pause=$((2 * pause))
    done
}
status() { json "$1" status | field "$2"; }
# agree RECORDS NODE… waits until nodes hold that many undisputed records under one digest. Witness entries are not counted.
agreed() {
    local records=$1 digest="" name now
    shift
    for name; do # each is asked once: a command costs more than all else here
        now=$(json "$name" status)
        [[ $now =~ \"records\":([0-9]+) && ${BASH_REMATCH[1]} = "$records" ]] || return 1
        [[ $now =~ \"digest\":\"([0-9a-f]+) && ${BASH_REMATCH[1]} = "${digest:=${BASH_REMATCH[1]}}" ]] || return 1
    done
}
agree() {
    within "$* hold the same" agreed "$@"
    printf '  %s records, and one digest, on %s: %s\n' "$1" "${*:2}" "$(status "$2" digest)"
}
may_write() { [ "$(status "$1" signing)" = ready ]; }
# peers NODE OTHER… writes a node's peer list, and lets it forget others that it remembers.
peers() {
    local name=$1 list=""
    shift
    for other; do list="$list${list:+, }\"$(address "$other")\""; done
    printf '{"peers": [%s]}\n' "$list" >"$name/bootstrap.json"
    rm -f "$name/peers.json"
}
# connected NODE OTHER: the node has the other for a neighbour.
connected() { json "$1" peers | grep -q "\"id\":\"$(json "$2" identity | field origin)\",\"addr\":\"[^\"]*\",\"direction\":\"[io]"; } # others are configured only
# put NODE COUNT stores new records.
put() {
    for i in $(seq "$2"); do
        json "$1" put --kind charity donor="donor $1 $i" amount:="$i" currency=USD >/dev/null || return 1
    done
}
