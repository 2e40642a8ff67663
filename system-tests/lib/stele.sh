# shellcheck shell=bash disable=SC2034 # the scripts use the variables
# The shell library of the system tests. Sourcing it checks the script's "# Needs:" line and sets:
#
#   $home    the project's root            $work    a directory that is deleted on exit
#   $pid     processes by name, stopped on exit
#   $stele, $stelectl, $bench              the commands, as arrays; STELE, STELECTL and BENCH override them
#
# Environment: DATA is the parent of $work, KEEP_LOGS a directory that receives the logs, ETCD the etcd program.
# STELE_JAVA_OPTS has the number of cores that ../run declares: append to it, and pass it on to every member.

home=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../..")
lib=$home/system-tests/lib
data=$home/system-tests/data
# shellcheck source=needs.sh
source "$lib/needs.sh"

# need REQUIREMENT...: ends the script as skipped unless the machine has them all
need() {
    local lacking
    lacking=$(missing "$@")
    [[ -z $lacking ]] || skip "needs $lacking"
}

skip() {
    echo "${0##*/}: skipped: $1" >&2
    exit "$skipped"
}

read -ra needs <<<"$(header "$0" Needs)"
need "${needs[@]}"

stele=("$home/bin/stele") stelectl=("$home/bin/stelectl") bench=("$home/bin/stele-bench")
if [[ -n ${STELE:-} ]]; then read -ra stele <<<"$STELE"; fi
if [[ -n ${STELECTL:-} ]]; then read -ra stelectl <<<"$STELECTL"; fi
if [[ -n ${BENCH:-} ]]; then read -ra bench <<<"$BENCH"; fi
etcd=${ETCD:-etcd}
export no_proxy=127.0.0.1,localhost${no_proxy:+,$no_proxy}
export AWS_EC2_METADATA_DISABLED=true # no script asks a cloud's metadata service for credentials
# A benchmark sets keep_warm_up before it sources the library.
if [[ -z ${keep_warm_up:-} ]]; then export STELE_WARM_UP_TIMEOUT=${STELE_WARM_UP_TIMEOUT:-0}; fi

# module_directory CHECKOUT NAME: the directory of that name with a POM, in the layout of any release
module_directory() {
    local directory
    for directory in "$1/$2" "$1"/*/"$2"; do
        if [[ -f $directory/pom.xml ]]; then echo "$directory" && return; fi
    done
    echo "${0##*/}: $1 has no module $2" >&2
    return 1
}

# ---- processes

declare -A pid=()

# spawn NAME COMMAND...: runs it in the background, with its output in NAME.log
spawn() {
    "${@:2}" >>"$work/$1.log" 2>&1 &
    pid[$1]=$!
}

is_running() { kill -0 "${pid[$1]}" 2>/dev/null; }

# await_exit NAME: returns the process's exit code
await_exit() {
    local process=${pid[$1]}
    unset "pid[$1]"
    wait "$process" 2>/dev/null
}

# stop NAME [SIGNAL]
stop() {
    kill "-${2:-TERM}" "${pid[$1]}" 2>/dev/null || true
    await_exit "$1" || true
}

clean_up() {
    local status=$? name end=$((SECONDS + 10))
    # SIGTERM lets a member delete its buffers in /dev/shm. An isolated script's /dev/shm ends with it.
    if ! is_isolated; then
        for name in "${!pid[@]}"; do kill "${pid[$name]}" 2>/dev/null || true; done
        for name in "${!pid[@]}"; do
            while is_running "$name" && ((SECONDS < end)); do sleep 0.1; done
        done
    fi
    for name in "${!pid[@]}"; do stop "$name" KILL; done 2>/dev/null
    if [[ -n ${KEEP_LOGS:-} ]]; then find "$work" -maxdepth 1 -name '*.log' -exec cp -t "$KEEP_LOGS" {} + || true; fi
    if ((status != 0)) && [[ -n ${keep_failed_work:-} ]]; then
        echo "data and logs are kept in $work" >&2
    else
        rm -rf "$work"
    fi
}

# ---- checks

fail() {
    echo "${0##*/}: $1" >&2
    find "$work" -maxdepth 1 -name '*.log' -exec tail -v -n 8 {} + >&2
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

# ---- members

# free_ports COUNT: prints the first of so many consecutive unused ports, below the ephemeral range
free_ports() {
    local first port used
    used=$(cat /proc/net/{tcp,udp}{,6} 2>/dev/null || true)
    while :; do
        first=$((20000 + RANDOM % 12000))
        for ((port = first; port < first + $1; port++)); do
            [[ $used != *"$(printf ':%04X ' "$port")"* ]] || continue 2
        done
        echo "$first"
        return
    done
}

declare -A log_start=()

# spawn_member NAME FLAG...: runs Stele, or the program SERVER, on the host NAME if there is one
spawn_member() {
    local command=("${stele[@]}")
    if [[ -n ${SERVER:-} ]]; then command=("$SERVER"); fi
    if [[ -n ${hosts[$1]:-} ]]; then command=(ip netns exec "$1" "${command[@]}"); fi
    touch "$work/$1.log"
    log_start[$1]=$(($(wc -l <"$work/$1.log") + 1))
    spawn "$1" "${command[@]}" "${@:2}"
}

# start_member NAME CLIENT_URL PEER_URL [FLAG...]: the same, with its data in $work/NAME
start_member() {
    spawn_member "$1" --name "$1" --data-dir "$work/$1" --{listen,advertise}-client-urls="$2" \
        --{listen,initial-advertise}-peer-urls="$3" "${@:4}"
}

# has_logged NAME PATTERN: since the member's last start
has_logged() { tail -n "+${log_start[$1]}" "$work/$1.log" | grep -E -- "$2" >/dev/null; }

# await_ready NAME...: until each member serves clients, or follows etcd
await_ready() {
    local name end=$((SECONDS + ${PATIENCE:-120}))
    for name in "$@"; do
        until has_logged "$name" 'ready to serve client requests|serving client traffic|this member follows etcd'; do
            is_running "$name" || fail "$name exited before it was ready"
            ((SECONDS < end)) || fail "timed out: $name is not ready"
            sleep 0.1
        done
    done
}

# status_field NAME: prints a field of the `endpoint status -w fields` output on standard input
status_field() { awk -v name="\"$1\"" '$1 == name && !seen++ { print $3 }'; }

# says_leader: whether the `endpoint status -w fields` output on standard input is the leader's
says_leader() { awk '$1 == "\"MemberID\"" { id = $3 } $1 == "\"Leader\"" { leader = $3 } END { exit id == "" || id != leader "" }'; }

# ---- hosts

is_isolated() { [[ ${STELE_ISOLATED:-} == "$$" ]]; }

# isolate "$@": restarts the script in private network and mount namespaces, which have no route to the outside.
# $work stays the same. The script needs "namespaces": iproute2, and root or unprivileged user namespaces.
isolate() {
    if ! is_isolated; then
        "${stele[@]}" --version >/dev/null # builds the project while the network is still there
        local unshare=(unshare --net --mount)
        ((EUID == 0)) || unshare+=(--map-root-user)
        STELE_ISOLATED=$$ STELE_WORK=$work exec "${unshare[@]}" "$0" "$@"
    fi
    unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY
    mount -t tmpfs run /run # ip keeps the names of its namespaces there
    mount -t tmpfs shm /dev/shm
    ip link set lo up
}

declare -A hosts=()

# add_hosts [NETWORK [NAME...]]: by default m1 to m3 at 10.0.0.1 to 10.0.0.3, on a bridge where the script is 10.0.0.254.
# `ip netns exec m1 COMMAND` runs on a host, and `ip link set m1 down` cuts it off.
# shellcheck disable=SC2120
add_hosts() {
    local network=${1:-10.0.0} names=("${@:2}") name number=0
    is_isolated || fail "add_hosts needs isolate"
    ((${#names[@]} > 0)) || names=(m1 m2 m3)
    ip link add switch type bridge
    ip addr add "$network.254/24" dev switch
    ip link set switch up
    for name in "${names[@]}"; do
        hosts[$name]=$network.$((++number))
        ip netns add "$name"
        ip link add "$name" type veth peer name eth0 netns "$name"
        ip link set "$name" master switch up
        ip -n "$name" addr add "${hosts[$name]}/24" dev eth0
        ip -n "$name" link set eth0 up
        ip -n "$name" link set lo up
    done
}

if is_isolated; then work=$STELE_WORK; else work=$(mktemp -d "${DATA:-${TMPDIR:-/tmp}}/stele-${0##*/}.XXXXXX") || exit 1; fi
trap clean_up EXIT
