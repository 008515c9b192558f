# Network namespaces joined by one cable (scripts/hub), in which nodes run apart from everything else; to be sourced after
# nodes.sh. Needs root and iproute2. The file descriptor 9 is the cable's: "cut NAME" and "mend NAME" written there do so.

spaces=()
hub=pyv$$-hub # this shell's number keeps the names apart from those of others

cannot() {
    printf 'cannot run here: %s\n' "$*"
    exit 77
}
# may_make_namespaces makes the first, or says why there can be none.
may_make_namespaces() {
    local why
    [ "$(id -u)" = 0 ] || cannot "it takes root to make network namespaces"
    command -v ip >/dev/null || cannot "there is no ip command (iproute2)"
    [ -e /dev/net/tun ] || cannot "there is no /dev/net/tun"
    why=$(ip netns add "$hub" 2>&1) || cannot "no network namespace can be made: $why"
    spaces+=("$hub")
}
# join_namespaces "OPTIONS OF THE HUB" NODE… gives each node a namespace and an address, 10.77.0.1 and on.
join_namespaces() {
    local options=$1 out=$PWD name space i=0
    shift
    (cd "$here/.." && go build -o "$out/cable" ./scripts/hub)
    mkfifo cable.in
    # shellcheck disable=SC2086 # options are several words
    ip netns exec "$hub" ./cable $options "$@" <cable.in >cable.out 2>&1 &
    exec 9>cable.in # the cable lasts as long as this is open
    within "the link is there" grep -q ready cable.out
    for name; do
        i=$((i + 1))
        space=pyv$$-$name
        ip netns add "$space"
        spaces+=("$space")
        ip -n "$hub" link set "$name" netns "$space"
        ip -n "$space" link set "$name" name eth0
        ip -n "$space" addr add "10.77.0.$i/24" dev eth0
        ip -n "$space" link set lo up
        ip -n "$space" link set eth0 up
        ip -n "$space" route add default dev eth0 # for multicast
        node_set "$name" runs_in "ip netns exec $space"
        node_set "$name" listens "/ip4/10.77.0.$i/tcp/4711,/ip4/10.77.0.$i/udp/4711/quic-v1"
    done
}
# end_namespaces ends the nodes too.
end_namespaces() {
    exec 9>&- # ends the cable, for which end_nodes would wait
    end_nodes
    for name in "${spaces[@]}"; do ip netns del "$name" || true; done # and with it its links
}
