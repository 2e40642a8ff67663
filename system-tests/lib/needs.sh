# shellcheck shell=bash
# Reads a script's header and checks its requirements. The scripts and ../run share it.

# The exit code of a script that cannot run on this machine.
# shellcheck disable=SC2034
readonly skipped=77

# Where ../install-tools puts the programs from conda-forge.
tools=${TOOLS:-$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/..")/target/tools}
[[ :$PATH: == *":$tools/bin:"* ]] || PATH+=:$tools/bin

# etcd_with_v2: prints $ETCD, or else the first etcd on the PATH, that is old enough to serve the v2 API
etcd_with_v2() {
    local program
    while read -r program; do
        if [[ $("$program" --version) =~ ^etcd\ Version:\ (2\.|3\.[0-5]\.) ]]; then echo "$program" && return; fi
    done < <(type -ap "${ETCD:-etcd}")
    false
}

# header FILE FIELD: prints the value of each "# FIELD: value" line
header() { sed -n "s/^# $2: *//p" "$1"; }

# missing REQUIREMENT...: prints those that this machine lacks. A requirement is a program, or one of the names below.
missing() {
    local requirement unmet=()
    for requirement in "$@"; do
        case $requirement in
            root) ((EUID == 0)) ;;
            namespaces) command -v ip && unshare --net --mount --map-root-user true ;;
            etcd) command -v "${ETCD:-etcd}" ;;
            etcd-v2) etcd_with_v2 ;;
            python3-apt) /usr/bin/python3 -c 'import apt' ;;
            jdk-25) "$(dirname "${BASH_SOURCE[0]}")/../../deploy/src/release/find-jdk" ;;
            *) command -v "$requirement" ;;
        esac &>/dev/null || unmet+=("$requirement")
    done
    echo "${unmet[*]}"
}
