# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with its pages and ../lib/manual.sh
# Pages that need little more than a member on the default port.
serve 'stele --enable-v2'

page docs/indexes.md
leave 'stelectl watch' svc/b
leave /v3/stele/watch created

page docs/etcd-compatibility.md
run recursive=true '"value":"world"'

page docs/spring-boot.md
block yaml shop >shop.yml

page docs/operate.md#find-what-takes-the-space
for name in default/web default/db kube-system/dns; do printf '%4000s' '' | stelectl put /registry/pods/$name; done

page docs/operate.md#fair-use
block yaml requests-per-second >limits.yaml
run 'stelectl top' /registry/pods/

page docs/monitoring.md#tracing

page docs/limits.md
omit journalctl 'shows the log of a member that is overloaded'
