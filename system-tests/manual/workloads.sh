# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with its pages and ../lib/manual.sh
# The pages whose commands generate load, and so take minutes.
serve stele
page docs/seven-questions.md

page docs/tuning.md

page docs/testing.md
export STELE_JAVA_OPTS=$given_java_options
omit '^system-tests/(install-tools|scripts/|run +[^- ])' 'starts the system tests, of which this is one'

page docs/benchmarks.md
omit . 'takes up to hours, on a machine that does nothing else'

page simulator/SEEDS.md
omit 'stele-sim( sweep)? +#|--seeds|--hours' 'takes many minutes; the slow tests and the release check run such searches'
