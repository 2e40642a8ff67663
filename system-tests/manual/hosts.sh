# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with its pages and ../lib/manual.sh
# Sets up a cluster with `stele init`, and operates it. This host is m1. The others share its installation, and have
# their own configuration, data and service. ../lib/systemctl stands in for systemd.

# as_host NAME COMMAND...
as_host() {
    mkdir -p "/run/$1"/{etc,units,data,run/systemd/system}
    ln -s "$work/$1.log" "/run/$1/run/stele.log"
    # shellcheck disable=SC2016 # the inner shell expands them
    ip netns exec "$1" unshare --mount --uts bash -ec 'hostname "$0"; mount -t tmpfs shm /dev/shm
        mount --bind "/run/$0/units" /etc/systemd/system/stele.service.d
        mount --bind "/run/$0/etc" /etc/stele; mount --bind "/run/$0/data" /var/lib/stele; mount --bind "/run/$0/run" /run
        cd /; "$@"' "$@"
}

omit_by_hand() { omit "$1" 'is for an installation by hand; the scenario "cluster" runs it'; }
has_new_ca() { ! cmp -s old-ca.crt /etc/stele/host/ca.crt && cmp {/etc/stele,/run/m3/etc}/host/ca.crt; }

unset SUDO_USER
export HOME=$work/home STELE_ELECTION_TIMEOUT=2000
cp "$home"/deploy/target/stele[-_]*.{deb,tar.gz} .
mkdir -p /etc/bash_completion.d /etc/systemd/system /run/systemd/system
install "$lib/systemctl" /usr/bin/systemctl
ln -s "$work/m1.log" /run/stele.log

page docs/install.md#install-from-a-tarball

page docs/install.md
omit '^dnf ' 'needs RHEL; the script "rpm-host" installs the RPM with rpm'
omit '^firewall-cmd ' 'needs firewalld; the script "rpm-host" runs it'
if apt-get install --simulate --no-download ./*.deb &>/dev/null; then
    rm -r /opt/stele /etc/stele /etc/systemd/system/stele.service /usr/local/bin/stele* # the tarball is the alternative
    userdel stele
    run 'apt-get install'
    ln -s /usr/bin/stele* /usr/local/bin # before the checkout's commands
else
    omit '^apt-get' "needs Debian and its Java package"
fi
run 'stele --version' "stele Version: $("${stele[@]}" --version | sed -n 's/^stele Version: //p')"
instead 'stele init' 'unshare --uts sh -c "hostname m1 && stele init"'
run 'stele init'
{ read -r token && read -r second_token; } < <(grep -o 'stele1_.*' "$output")
instead 'stele join' 'as_host m2 stele join'
run 'stele join'
as_host m3 stele join "$second_token" >"$output"
run 'endpoint status' true

help_of stelectl completion

page docs/measure.md#is-the-disk-fast-enough
instead '--duration 10s' '--duration 1s'
instead '--clients 1' '--clients 1 --warm-up 0s'

page docs/monitoring.md#sign-in
omit_by_hand '^(issue|openssl) '
run 'certificate root --browser'

page docs/operate.md#change-a-setting

page docs/security.md#users-and-roles

page docs/security.md#with-stele-init
stelectl user delete alice # the page says that the command creates her
run 'put app/colour' OK
if STELECTL_CONTEXT=alice/context stelectl get greeting &>"$output"; then fail "alice may read any key"; fi
printed 'permission denied'

page docs/backup.md#with-tls-and-authentication
before=$(stelectl put /app/0 old -w fields | status_field Revision)
instead 48006 "$before"
stelectl del /app/0
eventually "the deletion is backed up" prints "to $((before + 1))," stele backup list --backup-dir /var/backups/stele
stele backup restore --backup-dir /var/backups/stele --to-revision "$before" --bump-revision 0 --data-dir rescue
run 'stele --data-dir rescue'
rescue=$!
unset STELECTL_DIAL_TIMEOUT STELECTL_COMMAND_TIMEOUT # the page gives the flags
run undelete 'put back 1 key'
export STELECTL_DIAL_TIMEOUT=1m STELECTL_COMMAND_TIMEOUT=1m
end_process "$rescue"

page docs/operate.md#add-a-member
omit_by_hand stelectl
run 'stele token' '^stele join --token-file - <<< stele1_'

page docs/operate.md#replace-a-member
omit_by_hand stelectl
run 'stele replace' '^stele join --token-file - <<< stele1_'

page docs/security.md#replace-the-ca
cp /etc/stele/host/ca.crt old-ca.crt
run 'replace-ca --finish'
has_new_ca || fail "the hosts do not have the new CA"
STELECTL_CONTEXT=alice/context prints '^blue$' stelectl get app/colour

page docs/operate.md#remove-a-member
omit_by_hand stelectl
run 'stele reset' 'removed member m1'
eventually "the other members serve" env STELECTL_CONTEXT=alice/context stelectl get app/colour
