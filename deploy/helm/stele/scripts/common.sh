# shellcheck shell=bash
# The chart puts this file in front of each other script, and the result into a pod's command. Kubernetes changes two
# things there, so the scripts avoid them: a doubled dollar sign, and a variable's name in parentheses after one.
set -euo pipefail
trap 'exit 0' TERM # process 1 would ignore it

log() { echo "chart: $1" >&2; }
host() { echo "$CLUSTER_NAME-$1.$CLUSTER_DOMAIN"; }
peer_url() { echo "$PEER_SCHEME://$(host "$1"):2380"; }
is_open() { timeout 2 bash -c ": </dev/tcp/$1/$2" 2>/dev/null; }

# running_peers COUNT: the peer URLs of those among the first COUNT pods in which a member runs, separated by commas
running_peers() {
    local i urls=
    for ((i = 0; i < $1; i++)); do
        if is_open "$(host "$i")" 2380; then urls+=${urls:+,}$(peer_url "$i"); fi
    done
    echo "$urls"
}
