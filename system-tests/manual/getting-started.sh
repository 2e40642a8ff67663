# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with its pages and ../lib/manual.sh
page docs/getting-started.md
leave 'stelectl watch' again
run_to 'cluster='
interrupt
run 'for i in'
for i in 1 2 3; do eventually "m$i is ready" curl -sf "http://127.0.0.1:${i}2379/readyz"; done
run 'endpoint status' true
