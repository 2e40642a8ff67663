# shellcheck shell=bash disable=SC2154 # $work comes from stele.sh
# For the isolated scripts that run Kubernetes: an API server, and the certificates and etcd arguments of kubeadm.

api=https://127.0.0.1:6443
ctl() { kubectl --kubeconfig "$work/config" --cache-dir "$work/cache" --request-timeout 60s "$@"; }

# start_api_server ETCD_URLS [FLAG...]: does not wait for it
start_api_server() {
    openssl genrsa -out "$work/key" 2048 2>/dev/null
    echo 'operator,operator,1,"system:masters"' >"$work/tokens"
    cat >"$work/config" <<CONFIG
apiVersion: v1
kind: Config
clusters: [{name: here, cluster: {server: "$api", insecure-skip-tls-verify: true}}]
users: [{name: operator, user: {token: operator}}]
contexts: [{name: here, context: {cluster: here, user: operator}}]
current-context: here
CONFIG
    spawn api kube-apiserver --etcd-servers "$1" "${@:2}" --bind-address 127.0.0.1 --advertise-address 10.0.0.254 \
        --secure-port 6443 --cert-dir "$work/api" --service-cluster-ip-range 10.96.0.0/24 \
        --service-account-issuer "$api" --service-account-key-file "$work/key" \
        --service-account-signing-key-file "$work/key" --token-auth-file "$work/tokens" \
        --disable-admission-plugins ServiceAccount,TaintNodesByCondition --endpoint-reconciler-type none
}

# kubeadm_host N: kubeadm runs with $work/mN as its root directory. The pinned version keeps it off the network.
kubeadm_host() {
    local root=$work/m$1 phase words phases=("certs etcd-server" "certs etcd-peer" "etcd local")
    mkdir -p "$root/etc/kubernetes/pki/etcd"
    cat >"$root/kubeadm.yaml" <<CONFIG
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
nodeRegistration: {name: m$1, criSocket: "unix:///unused.sock"}
localAPIEndpoint: {advertiseAddress: 10.0.0.$1}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short | grep -oE '^v[0-9]+\.[0-9]+\.[0-9]+')
etcd:
  local:
    extraArgs:
      - {name: initial-cluster, value: "m1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380,m3=https://10.0.0.3:2380"}
CONFIG
    if (($1 == 1)); then
        phases=("certs etcd-ca" "certs apiserver-etcd-client" "${phases[@]}")
    else
        cp "$work"/m1/etc/kubernetes/pki/etcd/ca.{crt,key} "$root/etc/kubernetes/pki/etcd"
    fi
    for phase in "${phases[@]}"; do
        read -ra words <<<"$phase"
        kubeadm --rootfs "$root" init phase "${words[@]}" --config /kubeadm.yaml >>"$work/kubeadm.log" 2>&1 ||
            fail "kubeadm init phase $phase failed"
    done
}

# kubeadm_arguments N: etcd's arguments in the static pod manifest, one per line, with paths below that host's root
kubeadm_arguments() {
    sed -n 's/^ *- --/--/p' "$work/m$1/etc/kubernetes/manifests/etcd.yaml" | sed "s,=/,=$work/m$1/,"
}

# kubeadm_probes N: the manifest's probes, sent to the metrics listener as the kubelet would
kubeadm_probes() {
    local path paths
    paths=$(grep -A 2 httpGet "$work/m$1/etc/kubernetes/manifests/etcd.yaml" | sed -n 's/^ *path: //p')
    [[ -n $paths ]] || return 1
    for path in $paths; do
        ip netns exec "m$1" curl -fsS -m 5 "http://127.0.0.1:2381$path" || return 1
    done
}
