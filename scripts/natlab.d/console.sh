# shellcheck shell=bash disable=SC2154 # lab is set by lab.sh
# Drives the console with curl, as a browser without JavaScript would. Sourced by scripts/natlab.

get() { on "$1" curl -fsL --noproxy '*' -m 60 -b "$lab/$1.jar" -c "$lab/$1.jar" "${@:3}" "http://127.0.0.1:4780$2"; }

post() { # post MACHINE PATH NAME=VALUE…
    local fields=() field
    for field in "${@:3}"; do fields+=(--data-urlencode "$field"); done
    get "$1" "$2" "${fields[@]}"
}

open_console() { # open_console MACHINE…: starts a new node on each, and logs its administrator in
    local name link
    echo 'seven green teapots' >"$lab/password"
    chmod 600 "$lab/password"
    for name; do
        start "$name"
        pv "$name" user add anna --admin --web-only --password-file "$lab/password" >/dev/null 2>&1
        pv "$name" user enrol anna >/dev/null 2>&1
        link=$(pv "$name" web login anna --format json | jq -r .link)
        post "$name" /login/code "code=${link#*#}" >/dev/null
    done
}

started() { pv "$1" status --format json | jq -er .started; }
restarted() { local now; now=$(started "$1") && [ "$now" != "$2" ]; }

restarting() { # restarting MACHINE COMMAND…: runs a command that makes the node restart, and waits for that
    local before
    before=$(started "$1")
    "${@:2}" >/dev/null
    await 60 restarted "$1" "$before"
}

plan() { # [readers=members] plan FOUNDER GUEST…
    restarting "$1" post "$1" /setup/plan network=Club "readers=${readers-anybody}" "party=$1" "others=$(printf '%s\n' "${@:2}")"
}

invitation() { # invitation FOUNDER: prints the first invitation that is unanswered
    local id
    id=$(get "$1" /setup | grep -o 'setup/guests/[^"/]*"' | sed -n '1s/.*\/\(.*\)"/\1/p')
    get "$1" "/setup/guests/$id/file"
}

read_invitation() { restarting "$2" get "$2" /setup/invited -F "invitation=$(invitation "$1")"; } # FOUNDER GUEST
answer() { post "$2" /setup/answer "invitation=$(invitation "$1")" "party=$2"; }                   # FOUNDER GUEST

accept() { # accept FOUNDER GUEST: the guest answers, and both confirm the four words
    local id phrase
    await 30 says 'class="phrase"' answer "$1" "$2"
    post "$2" /setup/compared same=yes >/dev/null
    read -r id phrase < <(get "$1" /setup |
        sed -n 's/.*name="id" value="\([^"]*\)"><input type="hidden" name="phrase" value="\([^"]*\)".*/\1 \2/p')
    post "$1" /setup/guests "id=$id" "phrase=$phrase" do=same >/dev/null
}

invite() { # invite FOUNDER GUEST…
    local guest
    for guest in "${@:2}"; do
        read_invitation "$1" "$guest"
        accept "$1" "$guest"
    done
}

found() { # found FOUNDER GUEST…: founds the planned network, and waits until all are connected in it
    post "$1" /setup/found sure=yes >/dev/null
    timed "connected after founding" linked 'direct|relayed' "$@"
}
