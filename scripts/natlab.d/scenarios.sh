# shellcheck shell=bash disable=SC2154 # lab and internet are set by lab.sh
# The scenarios of scripts/natlab. No node is told whether it is reachable.

everywhere=/ip4/0.0.0.0/udp/4711/quic-v1,/ip4/0.0.0.0/tcp/4711,/ip6/::/udp/4711/quic-v1,/ip6/::/tcp/4711

create() { # [strength=N] create FOUNDER GUEST…: a network made by commands, with the founder's node running
    local name members=() address
    for name in "${@:2}"; do members+=(--member "$name=$(pv "$name" identity --create 2>/dev/null)"); done
    pv "$1" network create --public --name Club --party "$1" ${strength:+--strength "$strength"} "${members[@]}" >/dev/null 2>&1
    start "$1" --listen "$everywhere"
    address=$(pv "$1" invite --format json | jq -r .address)
    for name in "${@:2}"; do pv "$name" network join "$lab/$1/genesis.json" "$address" >/dev/null 2>&1; done
}

# works MACHINE: a record of this machine is confirmed, and gets a receipt.
works() {
    local place
    await 60 says '^writing +ready' pv "$1" status
    place=$(pv "$1" put --kind note "n=$RANDOM" --wait confirmed --timeout 90s | awk '$1 == "confirmed" { print $2 }')
    await 30 pv "$1" receipt "$place" --output "$lab/receipt" --force
}

# secret_ballot ADDRESS OFFICE TRUSTEE…: the parties generate a key, and a voter at home votes at ADDRESS.
secret_ballot() {
    local name card
    pv "$2" election define --title Chair --option Ana --option Ben --sealed >/dev/null
    for name in "${@:2}"; do await 60 pv "$name" election trustee accept Chair; done
    await 60 says '"key":"made"' pv "$2" election status Chair --format json
    card=$(pv "$2" election register Chair --commit "$(printf %064d 7)" --new-card --format json)
    pv "$2" election open Chair --wait confirmed --timeout 90s >/dev/null 2>&1
    home voter 99
    jq -r .code <<<"$card" >"$lab/code"
    chmod 600 "$lab/code"
    await 90 pv voter vote "$lab/code" --node "$1" --choice q1=ana --yes --wait confirmed \
        --ballot "$(pv "$2" election status Chair --format json | jq -r .ballot)" \
        --network "$(pv "$2" status --format json | jq -r .network)"
}

# observer_joins OFFICE: a node at home is refused, until the office admits it.
observer_joins() {
    local id
    home watcher 98 fully-random
    pv watcher network join "$lab/$1/genesis.json" "$(pv "$1" invite --format json | jq -r .address)" >/dev/null 2>&1
    start watcher
    await 60 says 'this node is refused by' pv watcher status
    id=$(pv watcher status --format json | jq -r .id)
    pv "$1" network observer admit Watcher "$id" >/dev/null
    await 60 says Watcher pv watcher network observer list
    await 30 grep -rq "$id" "$lab/relay/relay" # the relay lifts its limits for visitors
    stop watcher
}

# Only the founder is reachable. The others connect directly, and carry on when it fails.
scenario_public_founder() {
    server office 81; home north 72; home south 73
    open_console office north south
    plan office north south
    invite office north south
    found office north south
    timed "all direct" linked direct office north south
    stop office KILL
    works north
}

# No party is reachable. They found a private network through a relay, and a voter and an observer reach them through it.
scenario_relay_only() {
    server relay 81; home office 71; home north 72 fully-random; home south 73
    pv relay relay >"$lab/relay.code" 2>"$lab/relay.log" &
    await 30 test -s "$lab/relay.code"
    open_console office north south
    readers=members plan office north south
    restarting office post office /setup/relay "relay=$(cat "$lab/relay.code")"
    await 30 says 'Reachable through a relay' get office /setup
    invite office north south
    found office north south
    works north
    secret_ballot "$(pv office invite --format json | jq -r .address)" office north south
    observer_joins office
    stop relay
    await 60 says 'relay .* does not work' pv north doctor
    pv relay relay >/dev/null 2>>"$lab/relay.log" &
    timed "connected after the relay's restart" linked 'direct|relayed' office north south
}

# The founder is behind NAT and a guest is reachable, so the founder connects through the guest.
scenario_public_guest() {
    local code
    home office 71; server north 81; home south 73
    open_console office north south
    plan office north south
    read_invitation office north
    code=$(answer office north | sed -n 's/.*<code class="id">\([^<]*#[^<]*\)<.*/\1/p')
    restarting office post office /setup/relay "relay=$code"
    await 30 says 'Reachable through a relay' get office /setup
    accept office north
    invite office south
    found office north south
    works south
}

# Hole punching cannot cross random-port NAT. Everything works through the founder, and doctor says what that risks.
scenario_random_ports() {
    server office 81; home north 72 fully-random; home south 73 fully-random; home west 74 fully-random
    create office north south west
    start north --listen "$everywhere" --metrics 127.0.0.1:9471
    start south --listen "$everywhere"
    start west # on loopback, as without any setting
    timed "connected" linked 'direct|relayed' office north south west
    works north
    await 90 says 'reachable only through office' pv north doctor
    await 90 says 'only through this node' pv office doctor
    await 30 says 'south is connected through office' pv north status
    await 30 says 'party_connection.connection="relayed"' on north curl -s --noproxy '*' http://127.0.0.1:9471/metrics
}

port_mapping() {
    home office 71; home north 72
    maps_ports 71 "$1"
    open_console office north
    plan office north
    await 60 says "$internet.71:4711" get office /setup
    invite office north
    found office north
    await 30 says "/ip4/$internet.71/tcp/4711/" pv office status # the same port after the restart
}

scenario_upnp() { port_mapping upnp; }
scenario_nat_pmp() { port_mapping pmp; }

scenario_ipv6_only() {
    server6 office 81; server6 north 82
    open_console office north
    plan office north
    invite office north
    found office north
    works north
}

# A laptop moves to another home, a router gets another public address, and one network drops UDP.
scenario_changing_networks() {
    server office 81; home north 72; home south 73
    on south nft 'add table inet f; add chain inet f c { type filter hook output priority 0; }; add rule inet f c meta l4proto udp drop'
    create office north south
    start north --listen "$everywhere"
    start south --listen "$everywhere"
    timed "connected, one without UDP" linked 'direct|relayed' office north south
    move north 75
    timed "a record passes after a move" passes north office south
    renumber 73 76
    timed "a record passes after a new public address" passes south office north
    timed "connected" linked 'direct|relayed' office north south
}

passes() { # passes FROM TO…: a new record arrives
    local name id
    id=$(pv "$1" put --kind note "n=$RANDOM" --format json | jq -er .header) || return 1
    sleep 1
    for name in "${@:2}"; do pv "$name" have "$id" || return 1; done
}

# Two laptops start before their Wi-Fi is up, and know no addresses.
scenario_late_wifi() {
    machine office; machine north
    create office north
    rm "$lab/north/bootstrap.json"
    start north --listen "$everywhere"
    ip_on office link add wifi type veth peer name wifi netns "$lab_name-north"
    ip_on office addr add 192.168.8.11/24 dev wifi; ip_on office link set wifi up
    ip_on north addr add 192.168.8.12/24 dev wifi; ip_on north link set wifi up
    timed "connected by mDNS" linked direct office north
}

# latest_release builds the latest release from history, and prints the path of its program.
latest_release() (
    set -e
    mkdir "$lab/release"
    cd "$lab/release"
    # shellcheck source=scripts/released.sh
    . "$here/released.sh"
    commit=$(releases | sed -n 1p)
    build "$commit" >&2
    echo "$built/$commit"
)

# One party behind NAT still runs the latest release.
scenario_old_release() {
    local old
    old=${OLD:-$(latest_release)}
    server office 81; home north 72; home south 73
    ln -s "$old" "$lab/south.program"
    create office north south
    start north --listen "$everywhere"
    start south --listen "$everywhere"
    timed "connected" says '^peers +2 connected' pv north status
    works north
    works south
}

# confirmation_ms prints the median time for 41 records of the office to be confirmed, one after the other.
confirmation_ms() {
    for _ in $(seq 41); do
        on office curl -fsS --noproxy '*' -o "$lab/answer" -w '%{time_total}\n' -H "Authorization: Bearer $token" \
            -d '{"records":[{"kind":"note","json":1}],"wait":"confirmed"}' http://127.0.0.1:4780/api/v1/records/batch
        jq -e .complete "$lab/answer" >/dev/null
        sleep 0.1
    done | sort -n | awk 'NR == 21 { printf "%.0f ms", $1 * 1000 }'
}

is_fetching() { [ -n "$(find "$lab/$1/files/partial" -size +64k)" ]; }

# The office sends 100 MiB to three parties over an uplink of 8 Mbit/s with a long queue. Records are still confirmed.
# The median is printed, and not checked, because a busy machine would fail it. The target is 150 ms.
scenario_files_on_a_slow_link() {
    local name token guests=(north south west)
    server office 81; server north 82; server south 83; server west 84
    strength=0 create office "${guests[@]}"
    for name in "${guests[@]}"; do start "$name"; done
    works office
    token=$(pv office user add bench --program --role records --format json | jq -r .token)
    on office tc qdisc add dev wan0 root tbf rate 8mbit burst 16kb latency 1s
    echo "median confirmation, idle: $(confirmation_ms)"

    head -c $((100 << 20)) /dev/urandom >"$lab/scan"
    pv office file add "$lab/scan" --to all >/dev/null
    for name in "${guests[@]}"; do await 60 is_fetching "$name"; done
    echo "median confirmation, while sending: $(confirmation_ms)"
    for name in "${guests[@]}"; do is_fetching "$name"; done
}
