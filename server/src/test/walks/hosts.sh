# shellcheck shell=bash
# Sourced by the checks that need several hosts. Restarts the calling script in private network and mount namespaces,
# which have no route to the outside, and gives it:
#
#   $home    the project's root            $work    a directory that is deleted on exit
#   $pid     processes by name, stopped on exit
#
# Needs iproute2, and either root or unprivileged user namespaces.

home=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../../../..")

need() {
    local tool
    for tool in "$@"; do
        command -v "$tool" >/dev/null || { echo "${0##*/}: $tool is not on the PATH" >&2; exit 2; }
    done
}

if [[ ${STELE_ISOLATED:-} != "$$" ]]; then
    need ip unshare curl
    "$home/bin/stele" --version >/dev/null # builds the project while the network is still there
    isolate=(unshare --net --mount)
    ((EUID == 0)) || isolate+=(--map-root-user)
    STELE_ISOLATED=$$ exec "${isolate[@]}" "$0" "$@"
fi

unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY
export STELE_WARM_UP_TIMEOUT=${STELE_WARM_UP_TIMEOUT:-0}
mount -t tmpfs run /run # ip keeps the names of its namespaces there
mount -t tmpfs shm /dev/shm
ip link set lo up
work=$(mktemp -d)
declare -A pid=()

# stop NAME [SIGNAL]
stop() {
    kill "-${2:-TERM}" "${pid[$1]}" 2>/dev/null || true
    wait "${pid[$1]}" 2>/dev/null || true
    unset "pid[$1]"
}

clean_up() {
    local name
    for name in "${!pid[@]}"; do stop "$name" KILL; done
    if [[ -n ${KEEP_LOGS:-} ]]; then cp "$work"/*.log "$KEEP_LOGS" || true; fi
    rm -rf "$work"
}
trap clean_up EXIT

# spawn NAME COMMAND...: runs it in the background, with its output in NAME.log
spawn() {
    "${@:2}" >>"$work/$1.log" 2>&1 &
    pid[$1]=$!
}

fail() {
    echo "${0##*/}: $1" >&2
    tail -n 8 "$work"/*.log >&2
    exit 1
}

# eventually WHAT COMMAND...: retries for PATIENCE seconds
eventually() {
    local end=$((SECONDS + ${PATIENCE:-120}))
    until "${@:2}" >"$work/last-attempt.log" 2>&1; do
        ((SECONDS < end)) || fail "timed out: $1"
        sleep 0.3
    done
}

# Hosts m1 to m3 at 10.0.0.1 to 10.0.0.3, on a bridge on which the script is 10.0.0.254.
# `ip netns exec m1 COMMAND` runs on a host, and `ip link set m1 down` cuts it off.
add_hosts() {
    local i
    ip link add switch type bridge
    ip addr add 10.0.0.254/24 dev switch
    ip link set switch up
    for i in 1 2 3; do
        ip netns add "m$i"
        ip link add "m$i" type veth peer name eth0 netns "m$i"
        ip link set "m$i" master switch up
        ip -n "m$i" addr add "10.0.0.$i/24" dev eth0
        ip -n "m$i" link set eth0 up
        ip -n "m$i" link set lo up
    done
}
