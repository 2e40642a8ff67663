# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with its pages and ../lib/manual.sh
ip addr add 10.0.0.9/24 dev switch
background service 'stele --data-dir service --listen-client-urls http://10.0.0.9:2379' 'ready to serve'

page docs/install.md#discovery
omit --discovery-srv 'needs a DNS zone'
run _config/size
for i in 2 3; do
    background m$i "ip netns exec m$i stele --name m$i --data-dir m$i --listen-client-urls http://10.0.0.$i:2379 \
        --listen-peer-urls http://10.0.0.$i:2380 --discovery-endpoints http://10.0.0.9:2379 --discovery-token $token"
done
run 'get --prefix' m1=http://10.0.0.1:2380
