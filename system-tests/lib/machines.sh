# shellcheck shell=bash disable=SC2154 # stele.sh sets $lib and $work
# Turns the hosts of add_hosts into machines, on which a package can be installed and its service run. Each has its own
# name, processes and copy of the system's directories, so nothing reaches the real ones. Needs root.
#
#   boot NAME             starts a machine, with its disks as they were; no service starts by itself
#   on NAME COMMAND...    runs a command there, in /root
#   power_off NAME        kills its processes
#
# The service's log is $work/NAME.log. ./systemctl stands in for systemd.

declare -A machine=()

# Runs as the first process of a machine. The checkout and Java stay visible, wherever they are.
machine_init() {
    local name=$1 disk=$2 systemctl=$3 log=$4 directory
    for directory in etc home opt root usr var; do
        mkdir -p "$disk/$directory"/{upper,work}
        mount -t overlay overlay "/$directory" -o "lowerdir=/$directory,upperdir=$disk/$directory/upper,workdir=$disk/$directory/work"
    done
    mount -t tmpfs shm /dev/shm
    mount -t tmpfs -o mode=755 run /run
    mkdir -p /run/systemd/system
    hostname "$name"
    install "$systemctl" /usr/bin/systemctl
    ln -s "$log" /run/stele.log
    while :; do sleep 60; done # the shell collects the orphans
}

has_booted() {
    machine[$1]=$(xargs <"/proc/${pid[$1]}/task/${pid[$1]}/children")
    [[ -n ${machine[$1]} && -L /proc/${machine[$1]}/root/run/stele.log ]]
}

boot() {
    is_isolated || fail "boot needs isolate"
    spawn "$1" nsenter "--net=/run/netns/$1" setpriv --pdeathsig KILL unshare --mount --uts --pid --mount-proc --kill-child \
        bash -euc "$(declare -f machine_init); machine_init \"\$@\"" - "$1" "/run/disks/$1" "$lib/systemctl" "$work/$1.log"
    eventually "$1 boots" has_booted "$1"
}

on() {
    nsenter --target "${machine[$1]:?}" --net --mount --uts --pid env -C /root -u SUDO_USER HOME=/root \
        PATH="/usr/local/bin:/usr/bin:/usr/sbin:$PATH" "${@:2}"
}

power_off() {
    kill -KILL "${machine[$1]}"
    await_exit "$1" || true
    unset "machine[$1]"
}
