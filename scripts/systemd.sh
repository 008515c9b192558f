# shellcheck shell=bash
# Boots Debian with systemd as PID 1, in a container that has no network and is not registered with the host; to be sourced as
# root. All functions but make_debian need a mount namespace of their own, and $work must name an empty directory.
#
# The container's disk is an overlay in $work, which survives halt. $work/share is its /share, and $work/backup its /mnt/backup.

debian=${XDG_CACHE_HOME:-$HOME/.cache}/pyvnode/debian-bookworm
nspawn= # the process ID of systemd-nspawn, while the container runs
init=   # the process ID of the container's systemd
cgroups=()

# make_debian downloads the base system, unless the cache has it.
make_debian() {
    local packages=systemd-sysv,systemd-container,dbus,procps,curl,caddy,prometheus
    [ ! -d "$debian" ] || return 0

    rm -rf --one-file-system "$debian.new"
    mkdir -p "$debian.new"
    if ! unshare --mount debootstrap --variant=minbase --include=$packages bookworm "$debian.new" >"$debian.log" 2>&1; then
        tail "$debian.log" >&2
        return 1
    fi

    # The manual's steps start these two.
    systemctl --quiet --root "$debian.new" disable caddy prometheus
    mv "$debian.new" "$debian"
}

# mount_disk prepares the container's root directory.
mount_disk() {
    mkdir -p "${work:?}"/{root,upper,overlay,share,backup}
    mount -t tmpfs tmpfs /run # so that systemd-nspawn sees no service of the host
    mount -t overlay overlay -o "lowerdir=$debian,upperdir=$work/upper,workdir=$work/overlay" "$work/root"

    echo "127.0.0.1 localhost $(uname -n)" >"$work/root/etc/hosts"
    : >"$work/root/etc/resolv.conf"
}

# run_nspawn becomes the base system's own systemd-nspawn, so that the host needs none.
run_nspawn() {
    local cgroup libraries
    for cgroup in "${cgroups[@]}"; do
        mkdir -m 755 "$cgroup"
        echo $BASHPID >"$cgroup/cgroup.procs"
    done

    libraries=$debian/usr/lib/$(uname -m)-linux-gnu
    exec env -i "$libraries"/ld-linux-*.so.? --library-path "$libraries/systemd:$libraries" "$debian/usr/bin/systemd-nspawn" \
        --directory "$work/root" --boot --private-network --register=no --keep-unit --link-journal=no --resolv-conf=off \
        --timezone=off --console=read-only --machine pyvnode --bind "$work/share:/share" --bind "$work/backup:/mnt/backup"
}

# boot starts the container, and returns once all its services have started.
boot() {
    local tree deadline=$((SECONDS + 180))
    mountpoint -q "$work/root" || mount_disk

    # systemd needs a control group of its own in each hierarchy, which halt removes.
    cgroups=()
    for tree in /sys/fs/cgroup{,/unified,/systemd}; do
        [ ! -e "$tree/cgroup.procs" ] || cgroups+=("$tree/pyvnode-test.$$")
    done
    run_nspawn </dev/null >>"$work/console.log" 2>&1 &
    nspawn=$!

    while [ $SECONDS -lt $deadline ] && kill -0 "$nspawn" 2>/dev/null; do
        if init=$(pgrep -P "$nspawn" -x systemd) && has_booted; then
            return 0
        fi
        sleep 0.2
    done
    tail "$work/console.log" >&2
    return 1
}

has_booted() { [[ $(inside systemctl is-system-running 2>&1 || true) =~ ^(running|degraded)$ ]]; }

# inside COMMAND… runs a command in the container, as root and in /root.
inside() {
    nsenter --all --target "$init" env -i -C /root HOME=/root LANG=C.UTF-8 PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin "$@"
}

# halt shuts the container down in order.
halt() {
    [ -n "$nspawn" ] || return 0
    kill "$nspawn" 2>/dev/null || true # systemd-nspawn then asks systemd to shut down
    wait "$nspawn" || true
    nspawn=

    [ ${#cgroups[@]} = 0 ] || find "${cgroups[@]}" -depth -type d -delete
}
