# shellcheck shell=bash
# Machines, routers and nodes in network namespaces. Sourced by scripts/natlab.
#
# libp2p neither relays nor punches holes for the IPv4 documentation ranges, which it knows to be unroutable. The lab's
# internet therefore uses 192.0.0.64/26, which the IETF has reserved, and the documentation range 3fff::/20.
internet=192.0.0
lab_files=$(dirname "${BASH_SOURCE[0]}")

on() { ip netns exec "$lab_name-$1" "${@:2}"; } # on MACHINE COMMAND…
ip_on() { ip -n "$lab_name-$1" "${@:2}"; }
machine() { ip netns add "$lab_name-$1" && ip_on "$1" link set lo up; }

# lab_start makes an internet that carries no mDNS or SSDP. Everything is removed when the shell exits.
lab_start() {
    lab=$(mktemp -d) lab_name=pyv$BASHPID
    trap lab_stop EXIT
    machine wan
    ip_on wan link add hub type bridge mcast_snooping 0
    ip_on wan link set hub up
    on wan nft 'add table bridge f; add chain bridge f c { type filter hook forward priority 0; }
        add rule bridge f c udp dport { 5353, 1900 } drop'
}

lab_stop() {
    local status=$? name
    [ $status = 0 ] || tail -n 15 "$lab"/*.log >&2
    for name in $(ip netns list | awk -v lab="$lab_name-" 'index($1, lab) == 1 { print $1 }'); do
        ip netns pids "$name" | xargs -r kill -KILL
        ip netns del "$name"
    done
    wait 2>/dev/null || true
    rm -rf "$lab"
}

plug() { # plug MACHINE N
    machine "$1"
    ip_on wan link add "port$2" type veth peer name wan0 netns "$lab_name-$1"
    ip_on wan link set "port$2" master hub up
    ip_on "$1" link set wan0 up
}

server() { plug "$1" "$2" && ip_on "$1" addr add "$internet.$2/26" dev wan0; }       # server NAME N, for N from 65 to 126
server6() { plug "$1" "$2" && ip_on "$1" addr add "3fff:0:0:1::$2/64" dev wan0 nodad; } # the same with IPv6 only

# connect MACHINE N [fully-random] puts a machine behind a new router with the public address N, which forwards no port.
# With fully-random, every connection gets another external port, as with a carrier's NAT.
connect() {
    local router=router$2
    server "$router" "$2"
    ip_on "$router" link add lan0 type veth peer name eth0 netns "$lab_name-$1"
    ip_on "$router" addr add "192.168.$2.1/24" dev lan0
    ip_on "$router" link set lan0 up
    on "$router" sysctl -qw net.ipv4.ip_forward=1
    on "$router" nft -f - <<END
table ip home {
    chain mapped { type nat hook prerouting priority -100; }
    chain outgoing { type nat hook postrouting priority 100; oifname "wan0" masquerade ${3-}; }
    chain input { type filter hook input priority 0; iifname "wan0" ct state new drop; }
    chain forward { type filter hook forward priority 0; iifname "wan0" ct status dnat accept; iifname "wan0" ct state new drop; }
}
END
    ip_on "$1" addr add "192.168.$2.10/24" dev eth0
    ip_on "$1" link set eth0 up
    ip_on "$1" route add default via "192.168.$2.1"
}

home() { machine "$1" && connect "$@"; }           # home NAME N [fully-random]
move() { ip_on "$1" link del eth0 && connect "$@"; } # move NAME N: carries a machine to another home

renumber() { # renumber N M: router N gets the public address M
    ip_on "router$1" addr del "$internet.$1/26" dev wan0
    ip_on "router$1" addr add "$internet.$2/26" dev wan0
}

maps_ports() { # maps_ports N upnp|pmp: router N forwards ports on request
    on "router$1" python3 "$lab_files/router.py" "$2" "192.168.$1.1" "$internet.$1" >"$lab/router$1.log" 2>&1 &
    await 10 grep -q ready "$lab/router$1.log"
}

pv() { # pv MACHINE ARGS…: runs the machine's program
    local program=$PYVNODE
    [ ! -e "$lab/$1.program" ] || program=$lab/$1.program
    on "$1" env HOME="$lab/$1.home" "$program" --data "$lab/$1" "${@:2}"
}

start() { # start MACHINE [ARGS…]
    pv "$1" run "${@:2}" >>"$lab/$1.log" 2>&1 </dev/null &
    await 60 pv "$1" status
}

is_off() { [ -z "$(ip netns pids "$lab_name-$1")" ]; }
stop() { ip netns pids "$lab_name-$1" | xargs -r kill "-${2-TERM}" && await 30 is_off "$1"; } # stop MACHINE [SIGNAL]

await() { # await SECONDS COMMAND…: fails the scenario unless the command succeeds in time
    local end=$((SECONDS + $1))
    until "${@:2}" >"$lab/last" 2>&1; do
        if ((SECONDS >= end)); then
            printf 'gave up after %s s on: %s\n' "$1" "${*:2}" >&2
            tail -c 2000 "$lab/last" >&2
            exit 1
        fi
        sleep 0.5
    done
}

says() { local out; out=$("${@:2}" 2>&1) || true; echo "$out"; grep -qE -- "$1" <<<"$out"; } # says PATTERN COMMAND…

# linked HOW MACHINE…: each machine is connected to all the others. HOW is a pattern for "direct" and "relayed".
linked() {
    local name
    for name in "${@:2}"; do
        pv "$name" status --format json | jq -e --arg how "$1" --argjson others $(($# - 2)) \
            '[.named[] | select(.connection // "" | test($how))] | length >= $others' || return 1
    done
}

# timed WHAT COMMAND… waits for the command and prints how long that took. The target is 30 s on an idle machine. A busy
# machine gets longer, so that this stays a test and not a benchmark.
timed() {
    local begin=$SECONDS
    await 150 "${@:2}"
    echo "$1: $((SECONDS - begin)) s"
}
