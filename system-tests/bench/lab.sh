# shellcheck shell=bash
# Sourced by the workloads, inside their own network and mount namespaces: three hosts on a bridge, and the two servers in turn.
for tool in etcd etcdctl benchmark; do command -v $tool >/dev/null || { echo "no $tool on the PATH"; exit 2; }; done
T=$(mktemp -d); DATA=$T; VALUE=${VALUE:-10000}; NET=10.77.0; STELE=${STELE:-$HERE/../../bin/stele}
# shellcheck disable=SC2034 # the workloads use it
BENCH=$(dirname "$STELE")/stele-bench
declare -A pid result; helpers=()
trap 'down; kill "${helpers[@]}" 2>/dev/null; umount -l "$T/disk" "$T/file" 2>/dev/null; rm -rf "$T"' EXIT

network() { # with RTT_MS, peer traffic takes a second, delayed network
    mkdir -p /run/netns; mount -t tmpfs none /run/netns; mount -t tmpfs none /dev/shm
    ip link set lo up; ip link add br0 type bridge; ip addr add $NET.254/24 dev br0; ip link set br0 up
    for i in 1 2 3; do
        ip netns add h$i; ip link add v$i mtu "${MTU:-1500}" type veth peer name e0 mtu "${MTU:-1500}" netns h$i; ip link set v$i master br0 up
        ip -n h$i addr add $NET.$i/24 dev e0; ip -n h$i link set e0 up; ip -n h$i link set lo up
    done
    PEERS=$NET; [ -n "${RTT_MS:-}" ] || return 0
    PEERS=10.77.1; cc -O2 -pthread -o "$T/delay-line" "$HERE/delay-line.c" || exit 2; ip link add br1 up type bridge
    for i in 1 2 3; do
        "$T/delay-line" a$i b$i $((RTT_MS * 250)) & helpers+=($!); await 5 ip link set b$i master br1 up txqueuelen 10000
        ip link set a$i netns h$i; ip -n h$i addr add $PEERS.$i/24 dev a$i; ip -n h$i link set a$i up txqueuelen 10000
    done
}
start() { # start MEMBER [FLAG...]
    nsenter --net=/run/netns/h"$1" "$server" --name m"$1" --data-dir "$DATA/m$1" --initial-cluster "$cluster" --quota-backend-bytes 30000000000 \
        --{listen,advertise}-client-urls="http://$NET.$1:2379" --{listen,initial-advertise}-peer-urls="http://$PEERS.$1:2380" "${@:2}" >>"$T/$1.log" 2>&1 &
    pid[$1]=$!
}
stop() { kill "-$1" "${pid[$2]}"; wait "${pid[$2]}"; unset "pid[$2]"; } 2>/dev/null
ctl() { etcdctl --endpoints "$endpoints" "$@"; }
await() { local end=$((SECONDS + $1)); until "${@:2}" >/dev/null 2>&1; do ((SECONDS < end)) || return 1; sleep .2; done; }
up() { # up MEMBERS [FLAG...]
    cluster=$(for i in $(seq "$1"); do echo "m$i=http://$PEERS.$i:2380"; done | paste -sd,); endpoints=$(seq -f "$NET.%g:2379" "$1" | paste -sd,)
    for i in $(seq "$1"); do start "$i" "${@:2}"; done
    await 180 ctl endpoint health || { echo "$name did not start: $(tail -n1 "$T/1.log")"; exit 2; }
}
down() { for i in "${!pid[@]}"; do stop KILL "$i"; done; rm -rf "$T"/m?; }
put() { # put TOTAL BYTES CLIENTS [FLAG...]: over 100,000 keys; sets the results rate, p50, p99, max and failed
    timeout 300 benchmark --endpoints "$endpoints" put --total "$1" --val-size "$2" --clients "$3" --conns 9 --key-size 32 --key-space-size 100000 "${@:4}" >"$T/out" 2>/dev/null
    read -r "result[$name "{rate,p50,p99,max,failed}"]" < <(awk '/Requests\/sec/ {r = $2} /^ *50% / {h = $3} /^ *99% / {p = $3} /Slowest/ {m = $2}
        errors {gsub(/[][]/, ""); f += $1} /Error distribution/ {errors = 1} END {printf "%.0f %.1f %.1f %.0f %d\n", r, h * 1000, p * 1000, m * 1000, f}' "$T/out")
}
since() { awk "BEGIN {printf \"%.1f\", $EPOCHREALTIME - $1}"; }
both() { echo "${result[stele $1]:--} against ${result[etcd $1]:--}"; }
holds() { awk -v stele="${result[stele $1]:-0}" -v etcd="${result[etcd $1]:-0}" "BEGIN {exit !($2)}"; }
compare() { # compare WORKLOAD: runs it on each server, then WORKLOAD-verdict
    declare -F "$1-verdict" >/dev/null || { sed -n '2,7s/^# \?//p' "$0"; exit 2; }
    network
    for name in ${SERVERS:-stele etcd}; do server=$name; [[ $name == stele ]] && server=$STELE; "$1"; down; done
    "$1-verdict"
}
