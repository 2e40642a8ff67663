# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with its pages and ../lib/manual.sh
# A local member stands for the forwarded port.
serve stele
page docs/kubernetes.md
omit '^tar xzf target/release' 'needs the output of deploy/release'
omit STELECTL_CACERT 'needs the certificates from cert-manager'

page docs/security.md#enable-authentication
instead ' --no-password' ''
run 'user add root' <<<$'secret\nsecret'

help_of stele cluster
run STELE_VOLUME
interrupt
ip addr add 10.0.0.9/24 dev switch
mkdir /var/lib/stele m2 m3
leave 'cluster start' .
for i in 2 3; do
    other=${manual_command//10.0.0.1/10.0.0.$i}
    STELE_VOLUME=m$i background m$i "ip netns exec m$i ${other/m1/m$i}"
done
run 'cluster bootstrap'
eventually "a write" stelectl --endpoints 10.0.0.3:2379 put greeting hello
