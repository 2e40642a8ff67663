#!/usr/bin/env bash
# The steps of stele.service around its member.
set -euo pipefail
shopt -s extglob
bin=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")

case ${1:-} in
    # As root. Does what StateDirectory= would, which fails if the directory is a link.
    directory)
        state=/var/lib/stele user=${USER:-root}
        if [[ -L $state ]]; then exit; fi
        [[ -d $state ]] || install -d -m 700 $state
        # A directory that the user has already stays as it is. On NFS, root may not even change its mode.
        if [[ $(stat -c %u $state) != "$(id -u "$user")" ]]; then
            chmod 700 $state
            chown -R "$user:" $state
        fi
        ;;
    # As root. The record must outlast the data's disk. noclobber follows no link to a file.
    started)
        record=/etc/stele/stele.yaml.bootstrapped
        if [[ -e $record || -L $record ]]; then exit; fi
        (umask 022 && set -o noclobber && : >$record)
        sync /etc/stele
        ;;
    # As root, because other users may have no way to ask systemd. Notes that the member will not start again.
    purpose)
        jobs=$(systemctl list-jobs --full --no-legend)
        if [[ $jobs == *" $2 "*( )"stop "* && $jobs != *@(reboot|kexec).target* ]]; then
            (umask 022 && echo "${INVOCATION_ID:-}" >/run/stele-stays-off)
        fi
        ;;
    # As the service's user. A member that has exited needs no turn, and a command of 'stele' has taken it already.
    stop)
        if [[ -z ${MAINPID:-} ]] || grep -qsxF "${INVOCATION_ID:-none}" /run/stele-may-stop; then exit; fi
        # If all members are being stopped for good, none comes back, so a long wait would only delay that.
        if grep -qsxF "${INVOCATION_ID:-none}" /run/stele-stays-off; then set -- stop --timeout 15s "${@:2}"; fi
        exec "$bin/stele" wait-to-stop --before-stop "${@:2}"
        ;;
    *) echo "${0##*/}: only stele.service runs this" >&2 && exit 2 ;;
esac
