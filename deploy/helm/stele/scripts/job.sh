# shellcheck shell=bash
# The commands of the two Jobs, "bootstrap" and "resize". Both can be run again after any failure.
endpoints=
for ((i = 0; i < REPLICAS; i++)); do endpoints+=${endpoints:+,}$CLIENT_SCHEME://$(host "$i"):2379; done
ctl() { stelectl --endpoints "$endpoints" "$@" </dev/null; }

# Makes pods 0 to REPLICAS - 1 the members. The leader refuses a change that would cost the quorum.
set_members() {
    local members id url i ids=()
    members=$(ctl member list) || return
    while IFS=, read -r id _ _ url _; do
        if [[ $url =~ ://"$CLUSTER_NAME"-([0-9]+)\."$CLUSTER_DOMAIN": ]]; then ids[BASH_REMATCH[1]]=$id; fi
    done <<<"$members"
    for i in "${!ids[@]}"; do
        if ((i >= REPLICAS)); then ctl member remove "${ids[i]}" || return; fi
    done
    for ((i = 0; i < REPLICAS; i++)); do
        if [[ -z ${ids[i]:-} ]]; then
            ctl member add "$CLUSTER_NAME-$i" --learner --auto-promote --peer-urls "$(peer_url "$i")" || return
        fi
    done
}

# Runs a scratch store in which the pods report empty volumes, until a member runs. Kubernetes remembers that the Job
# has completed, so no later loss of volumes can lead to another bootstrap.
bootstrap() {
    stele --data-dir /tmp/reports --listen-client-urls http://0.0.0.0:2379 --key-index-bytes 0 --log-level error &
    local store=$!
    until [[ -n $(running_peers "$REPLICAS") ]]; do
        kill -0 "$store"
        sleep 1
    done
    disown "$store"
    kill -KILL "$store"
    log "a member runs, so no pod may bootstrap from now on; adding the others, with the credentials under 'admin'"
    until set_members; do sleep 3; done
}

# Runs before an upgrade or rollback. One that keeps the number of replicas may be the repair of a cluster that is
# down, and goes on whatever happens here.
resize() {
    local attempts=10
    if [[ ${OLD_REPLICAS:=$REPLICAS} == "$REPLICAS" ]]; then attempts=2; fi
    until set_members; do
        if ((--attempts == 0)); then
            log "cannot make $REPLICAS pods the members; check that all are ready, and 'admin' in the chart's values"
            [[ $OLD_REPLICAS == "$REPLICAS" ]] || exit 1
            return
        fi
        sleep 3
    done
}

"$1"
