# shellcheck shell=bash disable=SC2154 # $work comes from stele.sh
# For the isolated scripts that run an image. bubblewrap stands in for a container runtime, without control groups.

# unpack_image ARCHIVE: puts its files in $work/root, and sets $image_user, $image_path and $image_directory
unpack_image() {
    local manifest config layer
    blob() { tar -xOf "$1" "blobs/${2/://}"; }
    manifest=$(blob "$1" "$(tar -xOf "$1" index.json | jq -r '.manifests[0].digest')")
    config=$(blob "$1" "$(jq -r .config.digest <<<"$manifest")")
    mkdir "$work/root"
    for layer in $(jq -r '.layers[].digest' <<<"$manifest"); do blob "$1" "$layer" | tar -xzp -C "$work/root"; done
    # shellcheck disable=SC2034
    image_user=$(jq -r .config.User <<<"$config")
    image_path=$(jq -r '.config.Env[] | select(startswith("PATH=")) | .[5:]' <<<"$config")
    image_directory=$(jq -r .config.WorkingDir <<<"$config")
}

# contain HOST UID:GID [BWRAP_FLAG...] -- COMMAND...: sets the array $container to a command line that runs the command
# as PID 1, without capabilities, on a read-only root that includes /tmp. /dev/shm has 64 MB and is mounted noexec.
contain() {
    local host=$1 user=$2 shared=/run/shm-$1 flags=()
    shift 2
    while [[ $1 != -- ]]; do flags+=("$1") && shift; done
    if [[ ! -d $shared ]]; then mkdir "$shared" && mount -t tmpfs -o size=64m,noexec shm "$shared"; fi
    # shellcheck disable=SC2034
    container=(nsenter "--net=/run/netns/$host" bwrap --unshare-pid --unshare-ipc --as-pid-1 --die-with-parent
        --ro-bind "$work/root" / --proc /proc --dev /dev --bind "$shared" /dev/shm --remount-ro /dev
        --clearenv --setenv PATH "$image_path" --chdir "$image_directory" "${flags[@]}" --cap-add ALL
        setpriv --reuid "${user%:*}" --regid "${user#*:}" --clear-groups --inh-caps -all --bounding-set -all
        --no-new-privs --pdeathsig keep "$@")
}

# container_pid NAME: prints the host's process ID of the PID 1 of a spawned container
container_pid() { pgrep -P "${pid[$1]}"; }

# is_confined NAME UID: whether that process is the JVM, as PID 1, with this user and no capabilities
is_confined() {
    [[ $(grep -cE "^(Name:\sjava|NSpid:.*\s1|Uid:(\s$2){4}|Cap(Inh|Prm|Eff|Bnd|Amb):\s0+)$" \
        "/proc/$(container_pid "$1")/status") == 8 ]]
}
