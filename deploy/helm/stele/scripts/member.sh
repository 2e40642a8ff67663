# shellcheck shell=bash
# Starts this pod's member with the flags in "$@". It always joins an existing cluster, unless it is pod 0 and the
# bootstrap Job has found every volume empty. The server keeps the ID of a member that lost its data, and does not let
# it vote before it has caught up.
volume=/var/lib/stele
data=$volume/data
may_bootstrap=$data/.bootstrap # outlasts a crash in the first start, and is lost with the data
ordinal=${POD_NAME##*-}
count=$((ordinal < REPLICAS ? REPLICAS : ordinal + 1))

has_data() { [[ -e $data/superblock ]]; }
ask_bootstrap_job() { stelectl --endpoints "$BOOTSTRAP_HOST:2379" --dial-timeout 2s --command-timeout 5s "$@"; }

# Each pod with an empty volume leaves a key. Pod 0 consumes them, so one round of reports permits one bootstrap.
report_empty_volume() {
    is_open "$BOOTSTRAP_HOST" 2379 && ask_bootstrap_job put "empty/$ordinal" yes >/dev/null || return 0
    if ((ordinal == 0)) &&
        [[ $(ask_bootstrap_job get empty/ --prefix --print-value-only | wc -l) == "$REPLICAS" ]] &&
        [[ $(ask_bootstrap_job del empty/ --prefix) == "$REPLICAS" ]]; then
        log "all $REPLICAS volumes are empty: bootstrapping a new cluster"
        [[ -d $data ]] || mkdir -m 700 "$data"
        touch "$may_bootstrap"
        sync "$may_bootstrap" "$data" "$volume"
    fi
}

# list_members PEER_URLS: as a quorum has them. The peer port needs no user for that.
list_members() {
    local tls=()
    if [[ $PEER_SCHEME == https ]]; then
        tls=(--cacert /etc/stele/peer/ca.crt --cert /etc/stele/peer/tls.crt --key /etc/stele/peer/tls.key)
    fi
    stelectl --endpoints "$1" "${tls[@]}" --command-timeout 5s member list
}

# set_aside ID: this pod is a learner that has not started, so any data here belongs to a removed member. The directory
# also tells a restart that the data is the learner's own.
set_aside() {
    local directory=$volume/before-$1
    [[ ! -e $directory ]] || return 0
    if has_data; then
        log "this pod was added again as member $1: moving its old data to $directory; delete it later"
        mv "$data" "$directory"
    else
        mkdir "$directory"
    fi
    sync "$volume"
}

# Sets $obstacle to the reason why the member cannot start yet, or to nothing.
prepare() {
    local peers members id status url is_learner
    obstacle=
    peers=$(running_peers "$count")
    if [[ -z $peers ]]; then
        if ! has_data && [[ ! -e $may_bootstrap ]]; then report_empty_volume; fi
        has_data || [[ -e $may_bootstrap ]] || obstacle="the volume is empty and no member answers"
        return
    fi
    rm -f "$may_bootstrap"
    if ! members=$(list_members "$peers" 2>&1); then
        has_data || obstacle="the volume is empty and no quorum answers ($members)"
        return
    fi
    obstacle="this pod is not a member; the bootstrap Job or 'helm upgrade' adds the pods that 'replicas' counts"
    while IFS=, read -r id status _ url _ is_learner; do
        if [[ $url == *"://$(host "$ordinal"):"* ]]; then
            obstacle=
            if [[ $status$is_learner == " unstarted true" ]]; then set_aside "$id"; fi
        fi
    done <<<"$members"
}

logged=
while prepare; [[ -n $obstacle ]]; do
    if [[ $obstacle != "$logged" ]]; then log "waiting: $obstacle; see 'bootstrap' in the chart's values"; fi
    logged=$obstacle
    sleep $((SECONDS < 120 ? 4 : 15))
done

if [[ -e $volume/force-new-cluster ]]; then
    rm "$volume/force-new-cluster"
    sync "$volume"
    if has_data; then
        log "found the file force-new-cluster: removing all other members"
        set -- "$@" --force-new-cluster
    else
        log "ignoring the file force-new-cluster, because this volume has no data"
    fi
fi

# Pod 0 bootstraps alone, which gives each cluster a random ID. The Job then adds the others.
if [[ -e $may_bootstrap ]]; then state=new count=1; else state=existing; fi
cluster=
for ((i = 0; i < count; i++)); do cluster+=${cluster:+,}$CLUSTER_NAME-$i=$(peer_url "$i"); done
exec stele --data-dir "$data" --initial-cluster "$cluster" --initial-cluster-state "$state" "$@"
