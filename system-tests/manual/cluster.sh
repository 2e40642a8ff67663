# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with its pages and ../lib/manual.sh
# Installs a cluster by hand, and operates it by the pages that build on it. This host is both m1 and the workstation.
# There is no systemd, so two functions stand for it: they run the unit's command as the unit's user.
declare -A member=()

systemctl() {
    case $* in
        daemon-reload) ;;
        'enable --now --no-block stele') start_unit ;;
        'start stele') start_unit 'ready to serve' ;;
        'stop stele') if [[ -n ${member[1]} ]]; then stop_member 1; fi ;;
        'restart stele') stop_member 1 && start_unit 'ready to serve' ;;
        'status stele') kill -0 "${member[1]}" ;;
        'show --property MainPID --value stele') echo "${member[1]}" ;;
        *) fail "cannot imitate: systemctl $*" ;;
    esac
}

journalctl() { cat "$work/m1.log"; }

start_unit() {
    install -d -o stele -g stele -m 700 /var/lib/stele
    background m1 "env -C /var/lib/stele setpriv --reuid stele --regid stele --clear-groups \
        $(sed -n 's/^ExecStart=//p' /etc/systemd/system/stele.service)" "$@"
    member[1]=$!
}

# start_other NUMBER [FLAGS]
start_other() {
    sed "s/^name: m1/name: m$1/; /^listen/s/10.0.0.1/10.0.0.$1/; s|/var/lib/stele/data|m$1.data|; s|/etc/stele/member|m$1|" \
        /opt/stele/deploy/stele.yaml >"m$1.yaml"
    background "m$1" "ip netns exec m$1 stele --config-file m$1.yaml ${2:-}"
    member[$1]=$!
}

stop_member() {
    end_process "${member[$1]}"
    member[$1]=''
}

await_members() { for i in "$@"; do eventually "m$i is ready" curl -sf "http://10.0.0.$i:2381/readyz"; done; }
id_of() { stelectl member list | awk -F', ' -v name="$1" '$3 == name { print $1 }'; }
has_colour() { STELECTL_ENDPOINTS=https://$1:2379 prints '^blue$' stelectl get app/colour --consistency s; }
certify() { issue "$1" stele-member -addext "subjectAltName=$2" -addext extendedKeyUsage=serverAuth,clientAuth; }
omit_host_commands() { omit '^stele ' 'needs a cluster from stele init; the scenario "hosts" runs it'; }

# A change of the membership is refused until the members have been connected for some seconds.
run_when_allowed() {
    run_to "$1"
    take_command
    eventually "$1" eval "$manual_command"
    cp "$work/last-attempt.log" "$output"
}

mkdir -m 755 /run/workstation # the user stele must be able to enter it
cd /run/workstation || exit
cp "$home"/deploy/target/stele[-_]*.{deb,tar.gz} .
mkdir -p /etc/systemd/system

eval "$(manual_page=docs/install.md#install-from-a-tarball block sh 'tar xzf')"
stele --version >/dev/null

page docs/install.md#install-by-hand
run 'systemctl enable'
for i in 2 3; do start_other $i; done
await_members 1 2 3
run 'endpoint status' true

page docs/security.md#enable-authentication
run 'auth enable' 'Authentication Enabled'

page docs/monitoring.md#sign-in
omit_host_commands
instead 'pkcs12 -export' 'pkcs12 -export -passout pass:secret' # it would ask on the terminal

page docs/monitoring.md

page docs/recovery.md#find-out-what-has-failed
host=10.0.0.2
run /health '"health":"true"'

page docs/recovery.md#alerts

page docs/sizing.md
java_options=$STELE_JAVA_OPTS
run_rest
prints 'stele Version' stele --version
STELE_JAVA_OPTS=$java_options

page docs/upgrade.md
run 'endpoint status' 'CLUSTER FEATURE LEVEL'

page docs/operate.md#restart-the-members

page docs/security.md#users-and-roles

page docs/security.md
refused 'get other' 'permission denied'
run 'get app/colour' blue
run /v3/kv/range '"value":"Ymx1ZQ=="'
run_to 'TLS handshake'
if curl -s --cacert ca.crt https://10.0.0.1:2379/health; then fail "a client without a certificate was served"; fi
eventually "the member logs the handshake" prints 'TLS handshake' journalctl
run -gencrl
install -m 640 -g stele ca.crl jwt.key /etc/stele
for setting in auth-token client-crl-file audit-log-file; do block yaml $setting >>/etc/stele/stele.yaml; done
systemctl restart stele
if curl -s --cacert ca.crt --cert alice.crt --key alice.key https://10.0.0.1:2379/health; then fail "alice was served"; fi
eventually "the member logs the revocation" prints 'is revoked by' journalctl
run s_client notAfter
id=$(id_of m1)
run 'member update' updated
issue bob bob
if STELECTL_CERT=bob.crt STELECTL_KEY=bob.key stelectl get other 2>/dev/null; then fail "bob was served"; fi
eventually "the denial is recorded" grep -q denied /var/lib/stele/audit.log
run audit.log bob

page docs/operate.md#add-a-member
omit_host_commands
certify m4 IP:10.0.0.4
run_when_allowed 'member add'
joining="--initial-cluster-state existing --initial-cluster $(sed -n 's/^STELE_INITIAL_CLUSTER=//p' "$output")"
start_other 4 "$joining"
eventually "m4 has started" prints 'started, m4, .*2379' stelectl member list
run_when_allowed 'member promote'

page docs/operate.md#replace-a-member
omit_host_commands
run_when_allowed 'member replace'
eventually "the old m2 stops by itself" has_ended "${member[2]}"
rm -r m2.data
start_other 2 "$joining"
await_members 1 2 3 4

page docs/operate.md#remove-a-member
omit_host_commands
run_when_allowed 'member remove'
eventually "m4 stops by itself" has_ended "${member[4]}"
await_members 1 2 3

page docs/operate.md#promote-a-standby-or-demote-a-voter
run 'member demote' demoted
eventually "m3 is a standby" prints 'm3, .*(standby)' stelectl member list
run_when_allowed 'member promote'

page docs/operate.md
id=$(id_of m3)
run move-leader 'Leadership transferred'
run 'stelectl compaction' 'compacted revision'

page docs/recovery.md#the-voters-site-is-lost
omit '^stele recover' 'needs a second site; the script "replicas" runs it'

page docs/recovery.md
interrupt
run 'stele check' 'no damage found'
run 'mv /var/lib/stele/data'
eval "$(sed -n 's/^ExecStartPost=-+//p' /etc/systemd/system/stele.service)" # as after the first start
systemctl start stele
await_members 1 2 3

id_of_m2=$(id_of m2) id_of_m3=$(id_of m3)
for i in 2 3; do
    stop_member $i
    ip -n m$i addr flush dev eth0
    ip -n m$i addr add 10.0.0.1$i/24 dev eth0
    certify m$i IP:10.0.0.1$i
done
for i in 2 3; do
    start_other $i "--listen-client-urls https://10.0.0.1$i:2379 --listen-peer-urls https://10.0.0.1$i:2380 \
        --listen-metrics-urls http://10.0.0.1$i:2381"
done
run_when_allowed id_of_m2
run_when_allowed id_of_m3
await_members 1 12 13

run 'stelectl usage' app/
eventually "a suspect is added" stelectl member add suspect --learner --peer-urls https://10.0.0.4:2380
id=$(stelectl member list | awk -F', ' '$4 == "https://10.0.0.4:2380" { print $1 }')
run_when_allowed 'member remove'

page docs/recovery.md#recover-from-quorum-loss
rm -r m4.data # m4 returns as a learner, which survives with m1
eventually "m4 is added" stelectl member add m4 --learner --peer-urls https://10.0.0.4:2380
start_other 4 "--initial-cluster-state existing --initial-cluster $(sed -n 's/^STELE_INITIAL_CLUSTER=//p' "$work/last-attempt.log")"
eventually "m4 serves" has_colour 10.0.0.4
for i in 2 3; do stop_member $i; done
run 'stele recover --dry-run' 'stele recover --lost m[23],m[23]'
run 'stele recover --lost' Accepted
systemctl restart stele
prints '^blue$' stelectl get app/colour
eventually "m4 has set its data aside" test -e m4.data/set-aside.diverged
eventually "m4 has followed" has_colour 10.0.0.4
prints '^2$' eval 'stelectl member list | wc -l'

page docs/recovery.md#the-recovered-member-is-lost-too
instead /var/lib/stele/data m4.data
run 'snapshot salvage'
stele snapshot status kept.snapshot >/dev/null
