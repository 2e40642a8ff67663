# shellcheck shell=bash disable=SC2154 # the variables come from stele.sh
# For the scripts that send the same requests to Stele and etcd and compare the responses.

# start_both [FLAG...]: one member of each, with clients on $stele_port and $etcd_port
start_both() {
    local name port
    stele_port=$(free_ports 4)
    etcd_port=$((stele_port + 2))
    etcd_version=$("$etcd" --version | sed -n 's/^etcd Version: //p')
    for name in stele etcd; do
        if [[ $name == etcd ]]; then port=$etcd_port; else port=$stele_port; fi
        SERVER=$([[ $name == stele ]] || echo "$etcd") start_member $name "http://127.0.0.1:$port" \
            "http://127.0.0.1:$((port + 1))" --name default --initial-cluster "default=http://127.0.0.1:$((port + 1))" "$@"
    done
    await_ready stele etcd
}

# is_excused REASON: a reason that begins with "as of X.Y" applies only to an etcd older than that
is_excused() {
    if [[ $1 =~ ^as\ of\ ([0-9.]+) ]]; then
        printf '%s\n' "$etcd_version" "${BASH_REMATCH[1]}" | sort -VC
    else
        [[ -n $1 ]]
    fi
}

same=0 differ=0 expected=0

# judge REQUEST REASON STELE_RESPONSE ETCD_RESPONSE
judge() {
    if [[ $3 == "$4" ]]; then
        printf 'same      %s\n' "$1"
        same=$((same + 1))
    elif is_excused "$2"; then
        printf 'expected  %s   (%s)\n' "$1" "$2"
        expected=$((expected + 1))
    else
        printf 'DIFFERS   %s\n' "$1"
        differ=$((differ + 1))
        diff <(echo "$4") <(echo "$3") | sed 's/^/            /'
    fi
}

# Fails if there was an unexpected difference, or nothing was compared.
summarize() {
    echo "$same same, $expected differ as expected, $differ differ"
    ((differ == 0 && same + expected > 0))
}
