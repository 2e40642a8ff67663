# shellcheck shell=bash disable=SC2034,SC2154 # the variables come from .launch.sh and go to it
# Lets the commands in bin/ run from a checkout. The packages do not have this file.
#
# Maven runs only where a module was never packaged, or where its sources are newer than its jar. Otherwise a start
# reads only target/classpath.txt, which Maven writes in its package phase.
#
#   STELE_NO_BUILD=1    set by the user: use the existing jars, even if they are outdated

# The modules that the commands run, as NAME=DIRECTORY. A module's jar is stele-NAME.
stele_modules=(harness=system-tests/harness membership=consensus/membership consensus=consensus storage=storage
    index=index protocol=transport/protocol transport=transport machine=server/machine backup=server/backup
    settings=server/settings node=server/node server=server/process admin=server/admin gateway=server/gateway
    client=client client-etcd=integrations/client-etcd ctl=client/ctl simulator=system-tests/simulator
    perf=perf)

# Prints why the module must be built, or nothing if it is up to date.
stele_stale() {
    local module=$1 classpath=$stele_target/classpath.txt other
    [[ -s $classpath ]] || { echo "first run"; return; }
    if [[ ${STELE_NO_BUILD:-} == 1 ]]; then return; fi
    local jars inputs=("$stele_root/pom.xml")
    jars=$(<"$classpath")
    if [[ $jars == *stele-* && $jars != *"$stele_root/"* ]]; then echo "moved"; return; fi
    for other in "${stele_modules[@]}"; do
        if [[ ${other%=*} == "$module" || $jars == *"/stele-${other%=*}-"* ]]; then
            inputs+=("$stele_root/${other#*=}"/{pom.xml,src/main,src/sim})
        fi
    done
    if [[ -n $(find "${inputs[@]}" -newer "$classpath" -print -quit 2>/dev/null) ]]; then echo "sources changed"; fi
}

# Reads Maven's log and prints a line for each module, and for every 100 downloads.
stele_show_progress() {
    local line downloads=0 building='Building stele-([a-z-]+) .*(\[[0-9]+/[0-9]+])'
    while IFS= read -r line; do
        if [[ $line =~ $building ]]; then
            echo "stele: ${BASH_REMATCH[2]} ${BASH_REMATCH[1]} ($SECONDS s)" >&2
        elif [[ $line == *"Downloaded from"* ]] && ((++downloads % 100 == 0)); then
            echo "stele: downloaded $downloads files ($SECONDS s)" >&2
        fi
    done
}

# One build at a time: three nodes started together on a fresh clone wait for the first one's.
stele_build() {
    local module=$1 reason
    reason=$(stele_stale "$module")
    if [[ -z $reason ]]; then return; fi
    command -v mvn >/dev/null || stele_die "not built ($reason), and no mvn found to build it: install Maven"
    mkdir -p "$stele_root/target"
    exec 9>"$stele_root/target/.build.lock"
    if command -v flock >/dev/null; then flock 9; fi
    reason=$(stele_stale "$module")
    if [[ -n $reason ]]; then
        echo "stele: building ($reason)…" >&2
        # The server's first user needs stelectl next, and a second Maven run costs more than compiling it now.
        local projects=:stele-${module/gateway/gateway,:stele-ctl} log=$stele_root/target/build.log
        # Maven inherits the lock, and keeps it if this shell is killed.
        (cd "$stele_root" && mvn -B -Pquick -pl "$projects" -am package) 2>&1 </dev/null | tee "$log" |
            stele_show_progress || { tail -n 40 "$log" >&2; stele_die "the build failed: see $log"; }
        # These classes were compiled without static analysis, so mvn verify must not take them as up to date.
        rm -rf "$stele_root"/{,*/}*/target/maven-status
    fi
    exec 9>&-
}

# Builds the module if necessary. Sets the same variables as stele_use_package.
stele_use_checkout() {
    local module=$1 main=$2 stele_target jar other found=
    for other in "${stele_modules[@]}"; do
        if [[ ${other%=*} == "$module" ]]; then stele_target=$stele_root/${other#*=}/target; fi
    done
    stele_build "$module"
    for jar in "$stele_target/stele-$module"-*.jar; do
        if [[ -f $jar && $jar != *-tests.jar ]]; then found=$jar; fi
    done
    [[ -n $found ]] || stele_die "no jar of module $module: run mvn package"
    stele_classpath=$found:$(<"$stele_target/classpath.txt")
    stele_archive=$stele_target/cds/${main##*.}-$stele_java_version.jsa
    for other in "${stele_modules[@]}"; do
        if [[ $stele_root/${other#*=}/target/classpath.txt -nt $stele_archive ]]; then stele_discard_archive; fi
    done
}
