# shellcheck shell=bash
# Reads a script's header and checks its requirements. The scripts and ../run share it.

# The exit code of a script that cannot run on this machine.
# shellcheck disable=SC2034
readonly skipped=77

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
            etcd-v2) "${ETCD:-etcd}" --version | grep -E '^etcd Version: (2\.|3\.[0-5]\.)' ;;
            *) command -v "$requirement" ;;
        esac &>/dev/null || unmet+=("$requirement")
    done
    echo "${unmet[*]}"
}
