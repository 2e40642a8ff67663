# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with its pages and ../lib/manual.sh
# The pages whose commands generate load, and so take minutes.
serve stele
page docs/measure.md#check-the-guarantees

page docs/measure.md
mkdir old new
echo 'endpoints: http://127.0.0.1:2379' | tee {old,new}/context >/dev/null
instead '--warm-up 1m --duration 30s' '--duration 3s --warm-up 1s'
instead '--max-rate 50000' '--max-rate 200 --duration 1s --warm-up 1s'
instead '--context new/context' '--context new/context --rounds 3 --duration 500ms --warm-up 0s'
instead '+ 60' '+ 20'
instead '--rate 500' '--rate 100 --duration 3s --warm-up 0s'
# Each command must reach a verdict. Which one depends on the machine's speed.
verdict() { { command stele-bench "$@" || true; } | grep -E '^(PASS|FAIL|INVALID|chart) '; }
stele-bench() { case $* in example* | *--dry-run) command stele-bench "$@" ;; *) verdict "$@" ;; esac; }
run_to 'stele-bench clean'
unset -f stele-bench
run 'stele-bench clean' 'no run has left anything'

page CONTRIBUTING.md
export STELE_JAVA_OPTS=$given_java_options
omit '^system-tests/(install-tools|release-check|scripts/|run +[^- ])' 'starts the system tests, of which this is one'
omit '^perf/jmh ' 'builds the project with Maven'

page docs/benchmarks.md
omit . 'takes up to hours, on a machine that does nothing else'

page system-tests/simulator/README.md
omit 'stele-sim( sweep)? +#|--seeds|--hours' 'takes many minutes; the slow tests and the release check run such searches'
