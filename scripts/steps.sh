# shellcheck shell=bash
# Runs and times the steps of .ci/run and scripts/release-check; to be sourced.

step_logs=$(mktemp -d)
trap 'rm -rf "$step_logs"' EXIT

# step NAME COMMAND… runs a command, and prints its output when it ends, so that steps can run side by side. A failure
# does not stop later steps; summarise reports it. COMMAND runs with errexit, unless step is part of a condition.
step() {
    local name=$1 started=$SECONDS log status elapsed user system TIMEFORMAT='%0R %0U %0S'
    shift
    log=$(mktemp "$step_logs/XXXXXX")
    echo "--- $name: started at $started s"
    set +e
    (time { (set -e && "$@") >"$log" 2>&1; }) 2>"$log.time" </dev/null
    status=$?
    set -e
    read -r elapsed user system <"$log.time"
    printf '%6d %8d %6d  %s\n' "$started" "$elapsed" $((user + system)) "$name" >>"$step_logs/times"
    [ $status = 0 ] || { printf '\n=== FAILED: %s\n' "$name" && excerpt "$log"; } >>"$step_logs/failures"
    {
        flock 9
        printf '\n=== %s: exit status %d after %d s\n' "$name" $status "$elapsed"
        cat "$log"
    } 9>"$step_logs/lock"
}

# excerpt LOG prints the end of a log, its first failed test, and the accesses of its first data race. The last two are
# usually far above the end.
excerpt() {
    tail -n 40 "$1"
    grep -a -m 1 -A 25 -E '^ *(✖|--- FAIL:) ' "$1" || true
    grep -a -m 2 -A 8 -iE '^(previous )?(read|write) at 0x' "$1" || true
}

# stop_if_failed ends the run if a step has failed.
stop_if_failed() {
    [ -e "$step_logs/failures" ] || return 0
    cat "$step_logs/failures"
    exit 1
}

# summarise waits for all steps, prints their times, and fails if one of them did.
summarise() {
    wait
    printf '\n%6s %8s %6s  %s\n' start elapsed CPU 'step (times in seconds)'
    sort -n "$step_logs/times"
    stop_if_failed
    printf '\nAll steps passed in %d s.\n' "$SECONDS"
}
