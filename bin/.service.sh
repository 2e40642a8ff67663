#!/usr/bin/env bash
# The steps of stele.service around its member.
set -euo pipefail
bin=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")

case ${1:-} in
    # As root. Does what StateDirectory= would, which fails if the directory is a link.
    directory)
        state=/var/lib/stele
        if [[ -L $state ]]; then exit; fi
        mkdir -p $state
        chmod 700 $state
        [[ $(stat -c %u $state) == "$(id -u "${USER:=root}")" ]] || chown -R "${USER:=root}:" $state
        ;;
    # As the service's user. A member that has exited needs no turn, and a command of 'stele' has taken it already.
    stop)
        if [[ -z ${MAINPID:-} ]] || grep -qsxF "${INVOCATION_ID:-none}" /run/stele-may-stop; then exit; fi
        exec "$bin/stele" wait-to-stop --before-stop "${@:2}"
        ;;
    *) echo "${0##*/}: only stele.service runs this" >&2 && exit 2 ;;
esac
