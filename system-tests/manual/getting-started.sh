# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with its pages and ../lib/manual.sh
page docs/getting-started.md
leave 'stelectl watch' again
run 'stele local'
prints true eval "$(sed -n 's/^try: //p' "$work/server.log")"
endpoints=$(sed -n 's/^endpoints: //p' "$work/server.log")
stelectl --endpoints "${endpoints##*,}" put hello world
