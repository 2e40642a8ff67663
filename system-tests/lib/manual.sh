# shellcheck shell=bash disable=SC2154 # stele.sh sets $home and $work
# The shell of a reader who follows the manual; ../scripts/manual sources it in new namespaces. All commands of a page
# run, in their order, unless they are omitted with a reason. A scenario steps in between them:
#
#   page FILE               runs the rest of the previous page, and turns to this one
#   page FILE#ANCHOR        the same for one section. A section that any scenario names runs only where it is named.
#   help_of COMMAND...      the same for the lines after "$ " in a command's --help
#   run_to TEXT             runs the commands before the next one that contains TEXT
#   run TEXT [PATTERN]      also runs that one, whose output must match PATTERN
#   refused TEXT PATTERN    the same for a command that must fail
#   leave TEXT PATTERN      the same for one that does not end: it goes on in the background once it has printed PATTERN
#   run_rest                runs the remaining commands
#   omit PATTERN REASON     leaves out the page's commands that match
#   instead TEXT VALUE      replaces an example value, such as an ID, in the commands that follow
#   serve COMMAND           starts a server in place of the previous one, as a page's own `stele --flag` does
#   interrupt               stops that server
#   block LANGUAGE TEXT     prints the page's block that contains TEXT, such as a configuration file
#
# $output is the file with the last command's output. The pages' variables share this shell, so ours are prefixed.

declare -A manual_unavailable=(
    ['^(mvn|deploy/release|[.]/run-test|perf/jmh) ']='builds or tests the project, which .ci/run and the script "packages" do'
    ['^(docker|podman) ']='needs a container engine; the script "packages" runs the image'
    ['(^|[[:space:]])(helm|kubectl) ']='needs Kubernetes with a kubelet; the script "helm-chart" runs the chart'
    ['sysctl --system']="would change the host's kernel settings"
)
declare -A manual_omitted=() manual_values=()
manual_commands=() manual_outputs=() manual_next=0 manual_page='' manual_server=''
output=$work/output.log

# ---- the page

# blocks LANGUAGES: prints the lines of these blocks without their indentation, each block after its opening fence
blocks() {
    section | awk -v wanted="^\`\`\`($1)\$" '/^ *```/ { indent = index($0, "`"); is_wanted = $1 ~ wanted }
        is_wanted { print substr($0, indent) }'
}

# Prints the lines of $manual_page, without those of its sections that a scenario names.
section() {
    local file=${manual_page%#*}
    awk -v file="$file" -v wanted="$manual_page" '
        BEGIN { owner[depth = 0] = file }
        FILENAME !~ /\.md$/ { if ($1 == "page") named[$2] = 1; next }
        /^ *```/ { is_code = !is_code }
        !is_code && /^#+ / {
            depth = length($1)
            anchor = tolower(substr($0, depth + 2)); gsub(/[^a-z0-9_ -]/, "", anchor); gsub(/ /, "-", anchor)
            name = (file "#" anchor) in named ? file "#" anchor : owner[depth - 1]
            for (below = depth; below <= 6; below++) owner[below] = name
        }
        owner[depth] == wanted' "$home"/system-tests/manual/*.sh "$home/$file"
}

block() { blocks "$1" | awk -v RS="\`\`\`$1\n" -v text="$2" 'index($0, text) { print; found = 1 } END { exit !found }'; }

page() {
    run_rest
    manual_page=$1
    read_commands < <(blocks 'sh|console')
}

help_of() {
    run_rest
    manual_page="$* --help"
    read_commands < <(echo '```console' && "$@" --help | sed -n '/^\s*\$ /,/^\s*$/s/^\s*//p')
}

read_commands() {
    manual_commands=() manual_outputs=() manual_next=0 manual_omitted=()
    echo "== $manual_page"
    local line fence command=''
    while IFS= read -r line; do
        if [[ $line == '```'* ]]; then
            [[ -z $command ]] || break
            fence=$line
        elif [[ -z $command && $fence == *console && $line != '$ '* ]]; then
            manual_outputs[-1]+=$line$'\n'
        elif [[ -n $command || $line == [^#]* ]]; then
            command+=${command:+$'\n'}${line#\$ }
            if [[ $line != *\\ && -z $(bash -n <<<"$command" 2>&1) ]]; then
                manual_commands+=("$command") manual_outputs+=('') command=''
            fi
        fi
    done
    [[ -z $command ]] || fail "$manual_page has an incomplete command: $command"
    ((${#manual_commands[@]} > 0)) || fail "$manual_page has no commands"
}

omit() {
    printf '%s\n' "${manual_commands[@]}" | grep -E -- "$1" >/dev/null || fail "$manual_page has no command like $1"
    manual_omitted[$1]=$2
}

instead() { manual_values[$1]=$2; }

# Sets $manual_command and $manual_shown to the next command and its output on the page. False if it is left out.
take_command() {
    local text reason
    manual_command=${manual_commands[manual_next]} manual_shown=${manual_outputs[manual_next]}
    manual_next=$((manual_next + 1))
    for text in "${!manual_omitted[@]}" "${!manual_unavailable[@]}"; do
        if [[ $manual_command =~ $text ]]; then
            reason=${manual_omitted[$text]:-${manual_unavailable[$text]}}
            echo "not run: ${manual_command%%$'\n'*} ($reason)"
            return 1
        fi
    done
    echo "\$ ${manual_command%%$'\n'*}"
    for text in "${!manual_values[@]}"; do manual_command=${manual_command//"$text"/"${manual_values[$text]}"}; done
}

# has_shown_output FILE: whether it has each line that the page shows. There, "…" stands for any text, and so does a
# number or hexadecimal ID of several digits.
has_shown_output() {
    local line
    sed -E '/^$/d; s/[][\\.*+?^$(){}|]/\\&/g; s/[0-9a-f]*[0-9]{2}[0-9a-f]*|\b[0-9][0-9a-f]{3}\b|…/.*/g' <<<"$manual_shown" | while read -r line; do
        grep -qxE -- " *$line *" "$1" || { echo "the output lacks a line like: $line" && exit 1; }
    done
}

# ---- running

run_next() {
    take_command || return 0
    if [[ $manual_command =~ ^(bin/)?stele( +(#|--|local)|$) && ! $manual_command =~ --version|--help|\&$ ]]; then
        serve "$manual_command"
        eventually "the output on the page" has_shown_output "$work/server.log"
    else
        rm -f "$output" # a command in the background may still write to it
        eval "$manual_command" &>"$output"
        has_shown_output "$output"
    fi
}

run_rest() { while ((manual_next < ${#manual_commands[@]})); do run_next; done; }

run_to() {
    [[ ${manual_commands[*]:manual_next} == *"$1"* ]] || fail "$manual_page has no further command with: $1"
    until [[ ${manual_commands[manual_next]} == *"$1"* ]]; do run_next; done
}

printed() { grep -qE -- "$1" "$output" || fail "the output lacks: $1"; }

run() {
    run_to "$1"
    run_next
    if (($# > 1)); then printed "$2"; fi
}

refused() {
    run_to "$1"
    take_command
    if eval "$manual_command" &>"$output"; then fail "the command succeeded"; fi
    printed "$2"
}

leave() {
    run_to "$1"
    take_command
    background "command-$manual_next" "$manual_command" "$2"
    eventually "the output on the page" has_shown_output "$work/command-$manual_next.log"
}

# background NAME COMMAND [PATTERN]: as if in another terminal, so that a page's `jobs` and `wait` do not see it.
# Sets $!, and waits until NAME.log matches PATTERN.
background() {
    : >"$work/$1.log"
    eval "exec $2" &>>"$work/$1.log" &
    disown
    if (($# > 2)); then
        eventually "$2 prints $3" has_printed_or_ended "$1" "$3" $!
        grep -qE -- "$3" "$work/$1.log" || fail "$2 has ended"
    fi
}

has_ended() { ! kill -0 "$1" 2>/dev/null; }
has_printed_or_ended() { grep -qE -- "$2" "$work/$1.log" || has_ended "$3"; }

end_process() {
    kill "$1"
    eventually "process $1 ends" has_ended "$1"
}

serve() {
    interrupt
    background server "$1" 'ready to serve client requests|^ready: '
    if [[ $1 == *'stele local'* ]]; then eventually "the cluster is ready" grep -q '^try: ' "$work/server.log"; fi
    manual_server=$!
}

interrupt() {
    if [[ -n $manual_server ]]; then end_process "$manual_server"; fi
    manual_server=''
}

# prints PATTERN COMMAND...
prints() { "${@:2}" | grep -E -- "$1" >/dev/null; }

# ---- the machine

# This shell is on the host 10.0.0.1. `ip netns exec m2 COMMAND` runs on 10.0.0.2, and so on up to m4.
add_hosts 10.0.0 m1 m2 m3 m4
ip link del m1
ip addr flush dev switch
ip addr add 10.0.0.1/24 dev switch

# What the pages install ends with the mount namespace.
for directory in etc mnt opt usr var; do
    mkdir -p /run/overlay/$directory/{upper,work}
    mount -t overlay overlay /$directory \
        -o lowerdir=/$directory,upperdir=/run/overlay/$directory/upper,workdir=/run/overlay/$directory/work
done

mkdir "$work/home"
cd "$work/home" || exit
ln -s "$home"/{bin,deploy,system-tests} .
PATH=/usr/local/bin:$home/bin:$PATH
# shellcheck disable=SC2034 # for a scenario whose page replaces the options
given_java_options=${STELE_JAVA_OPTS:-}
# A slow machine must not fail the test.
export STELECTL_DIAL_TIMEOUT=1m STELECTL_COMMAND_TIMEOUT=1m STELE_JAVA_OPTS+=' -XX:TieredStopAtLevel=1'

# This shell is the first process of its namespace, so all others end with it.
exec 3>&2
trap '(($? == 0)) || { echo "FAILED on $manual_page, at or after: ${manual_command:-}"; tail -n 30 "$output"; } >&3' EXIT
