# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with its pages and ../lib/manual.sh
has_key() { prints '^from-etcd$' etcdctl get greeting; }

start_etcd() {
    serve "$etcd --data-dir $1"
    eventually "etcd serves" etcdctl endpoint health
}

page docs/migration.md
if [[ -n $(missing etcdutl) ]]; then omit '^etcdutl' 'needs etcdutl, which comes with etcd 3.5 and later'; fi
omit '^stele migrate|following[.]db' 'needs two clusters and etcd 3.5; the script "follow-etcd" runs them'
start_etcd original.etcd
etcdctl put greeting from-etcd
run 'stelectl get' greeting

start_etcd original.etcd
run 'stele --data-dir imported.data'
has_key

run 'etcdutl snapshot restore'
if [[ -d restored.etcd && $(dirname "$(command -v "$etcd")") == "$(dirname "$(command -v etcdutl)")" ]]; then
    start_etcd restored.etcd
    has_key
fi
