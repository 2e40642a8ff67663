# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with its pages and ../lib/manual.sh
now() { date -u '+%F %T.%3N'; }
revision() { stelectl get any -w fields | status_field Revision; }
content() { stelectl get / --prefix -w json | jq -c '.kvs[] | [(.key, .value | @base64d), .lease]' | sort; }
restored_cluster() { grep -oE 'of cluster \w+' "$output"; }

mkdir -p /mnt/backup /var/lib/stele
export STELE_LISTEN_CLIENT_URLS=http://127.0.0.1:2379,http://10.0.0.1:2379
page docs/backup.md
run 'stele --backup-dir'
unset STELE_LISTEN_CLIENT_URLS

# The accident: /app/ is deleted, and afterwards the lease of one of its keys ends.
for i in 0 100 200; do printf '\n%s\n\n\n' "$(seq -f 'put /app/%g old' $i $((i + 99)))" | stelectl txn >/dev/null; done
stelectl put /app/kept leased --lease "$(stelectl lease grant 3600 | cut -d' ' -f2)"
content | grep -vF '"/app/7"' >expected
ended=$(stelectl lease grant 3600 | cut -d' ' -f2)
stelectl put /app/ended leased --lease "$ended"
instead '2026-03-01 14:04:30' "$(now)"
instead 'from-time 14:00' "from-time '$(now) UTC'"
before=$(revision)
instead 48006 "$before"
stelectl del /app/ --prefix
instead 'to-time 14:10' "to-time '$(now) UTC'"
stelectl lease revoke "$ended"
eventually "the deletion is backed up" prints "to $((before + 1))," stele backup list --backup-dir /mnt/backup/stele

# A member of another cluster restores, so that this one can go on.
members=m1=http://10.0.0.1:3380,m2=http://10.0.0.2:3380,m3=http://10.0.0.3:3380
printf '%s\n' 'name: m1' 'data-dir: /var/lib/stele/data' 'backup-dir: /mnt/backup/stele' \
    'listen-peer-urls: http://10.0.0.1:3380' "initial-cluster: $members" >restored.yaml
instead 'stele restore' 'stele restore --config-file restored.yaml'
run 'stele restore' 'restored 302 keys'
rm -r /var/lib/stele/data

# restore_offline NUMBER FLAG...
restore_offline() {
    stele backup restore --backup-dir /mnt/backup/stele --data-dir "m$1" --name "m$1" --initial-cluster "$members" \
        --initial-advertise-peer-urls "http://10.0.0.$1:3380" "${@:2}" >"$output"
}
restore_offline 1 --to-revision "$before"
first=$(restored_cluster)
read -ra same_state < <(sed -n 's/.*same state: //p' "$output")
restore_offline 2 "${same_state[@]}"
[[ $(restored_cluster) == "$first" ]] || fail "the second member was restored into another cluster"

run 'backup deletions' "revision $((before + 1)) at .* deleted 302 keys"
run 'undelete /app/ --rev' 'put back 301 keys'

stelectl del /app/ --prefix
for name in /app/7 /app/new /app/newer /other; do stelectl put $name 'written later'; done
content >>expected
stelectl compaction --physical "$(revision)"
unset STELECTL_DIAL_TIMEOUT STELECTL_COMMAND_TIMEOUT # the page gives the flags
run --dial-timeout 'put back 300 keys'
export STELECTL_DIAL_TIMEOUT=1m STELECTL_COMMAND_TIMEOUT=1m
printed 'skipped /app/ended'
run 'rm -r rescue'
diff <(sort expected) <(content)
run 'stele restore --snapshot' 'restored 304 keys'
