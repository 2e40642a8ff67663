# shellcheck shell=bash
# Sourced by the commands in bin/. Finds the project and a JVM, builds if necessary, and starts a main class.
#
#   stele_launch MODULE MAIN_CLASS [JVM_FLAG...] -- [ARGUMENT...]
#
# replaces the shell by the JVM. Maven runs only where a module was never packaged, or where its sources are newer than
# its jar; target/classpath.txt (written at Maven's package phase) is all that a normal start reads.
#
#   STELE_TRAINING=(ARGUMENT...)   set by a command that wants an AppCDS archive: arguments of a run that loads the
#                                  start-up classes and exits with 0
#   STELE_JAVA_OPTS                set by the user: more JVM flags, after ours
#   STELE_NO_BUILD=1               set by the user: use the existing jars, even if they are outdated
#
# In an unpacked tarball (deploy/) nothing is ever built, and lib/classpath.txt lists the jars. If the tarball has a
# folder runtime/, that is the JVM, and the AppCDS archives came with it. A tarball may have been unpacked over another
# release, whose jars, archives and runtime are then still there, and must not be used.
# The server and stelectl load only those jars that are also in their own list, lib/MODULE-jars.txt.
#
# Works through symbolic links, from any directory, on bash 4 and later.

set -euo pipefail

stele_root=$(readlink -f "${BASH_SOURCE[0]}")
stele_root=${stele_root%/*/*}
stele_root=${stele_root:-/}
stele_modules=(membership consensus storage index protocol transport machine backup settings node server client
    integrations/client-etcd ctl gateway simulator perf)

# shellcheck disable=SC2034 # bin/stele and bin/stelectl use it
# For the server and stelectl. Their heaps are small, and the other collectors need more threads, memory and start-up
# time. The JVM's counters would be a mapped file in /tmp, and a write to it can stall a collection for a busy disk.
stele_small_jvm=(-XX:+UseSerialGC -XX:-UsePerfData)

stele_die() {
    echo "${0##*/}: $1" >&2
    exit 1
}

# A runtime has a copy of the list of jars that it came with.
stele_has_runtime() {
    [[ -f $stele_root/lib/classpath.txt && -f $stele_root/runtime/classpath.txt ]] &&
        [[ $(<"$stele_root/lib/classpath.txt") == "$(<"$stele_root/runtime/classpath.txt")" ]]
}

# Java encodes file names, and the arguments and environment of child processes, by the locale. It takes the C locale,
# which loses every non-ASCII character, if any of the locale variables names a locale that is not installed; `locale`
# then prints a warning. And it does not start with a character set outside this list.
stele_choose_locale() {
    case $(locale charmap 2>&1) in
        UTF-8 | ISO-8859-[1-9] | ISO-8859-1[356] | KOI8-[RU] | CP1251 | TIS-620) ;;
        EUC-JP | EUC-KR | EUC-TW | SHIFT_JIS | GB2312 | GBK | GB18030 | BIG5 | BIG5-HKSCS) ;;
        ANSI_X3.4-1968) if [[ -n ${LC_ALL:-} ]]; then export LC_ALL=C.UTF-8; else export LC_CTYPE=C.UTF-8; fi ;;
        *) export LC_ALL=C.UTF-8 ;;
    esac
}

# The tarball's own runtime first, then JAVA_HOME, then the PATH. The version comes from the JDK's release file: asking
# java itself costs 50 ms.
stele_find_java() {
    if stele_has_runtime; then
        stele_java=$stele_root/runtime/bin/java
        [[ -x $stele_java ]] || stele_die "cannot execute $stele_java: check its mode, and for a noexec mount"
    elif [[ -n ${JAVA_HOME:-} ]]; then
        stele_java=$JAVA_HOME/bin/java
        [[ -x $stele_java ]] || stele_die "JAVA_HOME has no bin/java: $JAVA_HOME"
    else
        stele_java=$(command -v java) || stele_die "no java found: install Java 17 or newer, or set JAVA_HOME"
        local real
        real=$(readlink -f "$stele_java")
        if [[ ${real##*/} == java ]]; then stele_java=$real; fi # not a shim, which depends on its name
    fi
    # Without /proc, the dynamic linker cannot tell where the program is, and so where its libraries are.
    [[ -e /proc/self/exe ]] || export LD_LIBRARY_PATH=${stele_java%/bin/java}/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}
    local key value
    stele_java_version=unknown
    if [[ -r ${stele_java%/bin/java}/release ]]; then
        while IFS='=' read -r key value; do
            if [[ $key == JAVA_VERSION ]]; then stele_java_version=${value//\"/}; fi
        done <"${stele_java%/bin/java}/release"
    fi
    if [[ $stele_java_version != unknown ]] && ((${stele_java_version%%[!0-9]*} < 17)); then
        stele_die "Java 17 or newer is needed, this is $stele_java_version: $stele_java"
    fi
}

# Prints why the module must be built, or nothing if it is up to date.
stele_stale() {
    local module=$1 classpath=$stele_root/$1/target/classpath.txt other
    [[ -s $classpath ]] || { echo "first run"; return; }
    if [[ ${STELE_NO_BUILD:-} == 1 ]]; then return; fi
    local jars inputs=("$stele_root/pom.xml")
    jars=$(<"$classpath")
    if [[ $jars == *stele-* && $jars != *"$stele_root/"* ]]; then echo "moved"; return; fi
    for other in "${stele_modules[@]}"; do
        if [[ $other == "$module" || $jars == *"/stele-${other##*/}-"* ]]; then
            inputs+=("$stele_root/$other"/{pom.xml,src/main,src/sim})
        fi
    done
    if [[ -n $(find "${inputs[@]}" -newer "$classpath" -print -quit 2>/dev/null) ]]; then echo "sources changed"; fi
}

# Reads Maven's log and prints a line for each module, and for every 100 downloads.
stele_show_progress() {
    local line downloads=0 building='Building stele-([a-z]+) .*(\[[0-9]+/[0-9]+])'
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
    if [[ -d $stele_root/lib ]]; then return; fi
    reason=$(stele_stale "$module")
    if [[ -z $reason ]]; then return; fi
    command -v mvn >/dev/null || stele_die "not built ($reason), and no mvn found to build it: install Maven"
    mkdir -p "$stele_root/target"
    exec 9>"$stele_root/target/.build.lock"
    if command -v flock >/dev/null; then flock 9; fi
    reason=$(stele_stale "$module")
    if [[ -n $reason ]]; then
        echo "stele: building ($reason)…" >&2
        # Maven overwrites jars in place. Replace each by a copy first, so that a running node keeps the old file.
        local jar
        for jar in "$stele_root"/{,integrations/}*/target/stele-*.jar; do
            if [[ -f $jar ]]; then cp -p "$jar" "$jar.new" && mv -f "$jar.new" "$jar"; fi
        done
        # The server's first user needs stelectl next, and a second Maven run costs more than compiling it now.
        local projects=${module/gateway/gateway,ctl} log=$stele_root/target/build.log
        # Maven inherits the lock, and keeps it if this shell is killed.
        (cd "$stele_root" && mvn -B -Pquick -pl "$projects" -am package) 2>&1 </dev/null | tee "$log" |
            stele_show_progress || { tail -n 40 "$log" >&2; stele_die "the build failed: see $log"; }
        # These classes were compiled without static analysis, so mvn verify must not take them as up to date.
        rm -rf "$stele_root"/{,integrations/}*/target/maven-status
    fi
    exec 9>&-
}

# Sets stele_classpath to the module's jar and its dependencies.
stele_find_classpath() {
    local module=$1 jar found=
    if [[ -d $stele_root/lib ]]; then
        local -a jars
        [[ -s $stele_root/lib/classpath.txt ]] || stele_die "$stele_root/lib/classpath.txt is missing: install again"
        IFS=: read -r -a jars <<<"$(<"$stele_root/lib/classpath.txt")"
        local own=
        if [[ -f $stele_root/lib/$module-jars.txt ]]; then own=$(<"$stele_root/lib/$module-jars.txt"); fi
        stele_classpath=
        for jar in "${jars[@]}"; do
            [[ -r $stele_root/$jar ]] || stele_die "cannot read $stele_root/$jar: install again"
            if [[ $jar == lib/stele-server-* ]]; then stele_release=${jar#lib/stele-server-}; fi
            if [[ -n $own && $jar != lib/stele-$module-* && :$own: != *":$jar:"* ]]; then continue; fi
            stele_classpath+=$stele_root/$jar:
        done
        stele_classpath=${stele_classpath%:}
        return
    fi
    for jar in "$stele_root/$module/target/stele-$module"-*.jar; do
        if [[ -f $jar && $jar != *-tests.jar ]]; then found=$jar; fi
    done
    [[ -n $found ]] || stele_die "no jar of module $module: run mvn package"
    stele_classpath=$found:$(<"$stele_root/$module/target/classpath.txt")
}

# The JVM opens and searches jars in order, so ours go first. Picocli's classes are too old for an AppCDS archive. From
# the boot class path they load without the slow verifier for old classes, and without waiting for other jars to open.
stele_order_classpath() {
    local jar first='' rest=''
    local -a jars
    stele_boot_flag=
    IFS=: read -r -a jars <<<"$stele_classpath"
    for jar in "${jars[@]}"; do
        case ${jar##*/} in
            *picocli-*) stele_boot_flag=-Xbootclasspath/a:$jar rest+=:$jar ;; # child JVMs copy the class path
            *stele-*) first+=:$jar ;;
            *) rest+=:$jar ;;
        esac
    done
    stele_classpath=${first#:}$rest
}

# AppCDS: the archive belongs to one build and one JVM, and is made by a training run where it is missing or old.
# A JVM that refuses it starts without it, silently.
stele_find_archive() {
    local module=$1 main=$2 archive other classpath=$stele_classpath boot_flag=$stele_boot_flag
    stele_archive_flags=(-Xshare:auto -Xlog:disable "-Xlog:all=error:stderr" "-Xlog:cds*=off:stderr")
    archive=$stele_root/$module/target/cds/${main##*.}-$stele_java_version.jsa
    if [[ -d $stele_root/lib ]]; then
        archive=$stele_root/lib/cds/${main##*.}-${stele_release%.jar}-$stele_java_version.jsa
        if stele_has_runtime; then
            # Java 17 uses an archive only if the paths recorded in it lead to the jars on the class path. So it
            # records paths through a file descriptor, which are the same wherever the tarball is unpacked.
            [[ -e /proc/self/fd/19 ]] || exec 19<"$stele_root/lib"
            classpath=${classpath//"$stele_root/lib/"//proc/self/fd/19/}
            boot_flag=${boot_flag/"$stele_root/lib/"//proc/self/fd/19/}
        elif [[ $stele_root/lib -nt ${archive%/*} ]]; then
            rm -f "$archive" 2>/dev/null || true
        fi
    fi
    for other in "${stele_modules[@]}"; do
        if [[ $stele_root/$other/target/classpath.txt -nt $archive ]]; then rm -f "$archive" 2>/dev/null || true; fi
    done
    if [[ ! -f $archive ]]; then
        (umask 022 && mkdir -p "${archive%/*}") 2>/dev/null && [[ -w ${archive%/*} ]] || return 0
        # Only on a terminal: otherwise standard error may be a log that is parsed.
        if [[ -t 2 ]]; then echo "stele: creating the class data archive for faster starts…" >&2; fi
        # Remove the temporary archives of killed training runs.
        find "${archive%/*}" -name "${archive##*/}.*" -mmin +2 -delete 2>/dev/null || true
        local partial # not named by the process ID, which containers that share this directory have in common
        partial=$(mktemp "$archive.XXXXXX" 2>/dev/null) || return 0
        # The JVM archives the classes that the training run has loaded.
        if "$stele_java" -XX:ArchiveClassesAtExit="$partial" "${stele_archive_flags[@]}" "${stele_flags[@]}" \
            ${boot_flag:+"$boot_flag"} -cp "$classpath" "$main" "${STELE_TRAINING[@]}" </dev/null >/dev/null 2>&1 &&
            [[ -s $partial ]]; then
            chmod a+r "$partial" && mv -f "$partial" "$archive" || true # the service has another user
        fi
        rm -f "$partial"
    fi
    # The archive is mapped at the address that it was made for, which is a diagnostic option. At a random address, the
    # JVM would rewrite nearly every page of it at each start, and each process would hold its own copy.
    stele_archive_flags+=(-XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0)
    # Archived classes need no parsing and no verification.
    if [[ -f $archive ]]; then stele_archive_flags+=("-XX:SharedArchiveFile=$archive"); fi
}

stele_launch() {
    local module=$1 main=$2
    shift 2
    stele_choose_locale
    stele_find_java
    stele_flags=("@$stele_root/config/jvm.flags")
    stele_flags+=(-Dio.netty.leakDetection.level=disabled)
    while [[ $# -gt 0 && $1 != -- ]]; do
        stele_flags+=("$1")
        shift
    done
    if [[ $# -gt 0 ]]; then shift; fi
    if [[ -n ${STELE_JAVA_OPTS:-} ]]; then
        local -a more
        read -r -a more <<<"$STELE_JAVA_OPTS"
        stele_flags+=("${more[@]}")
    fi
    stele_build "$module"
    stele_find_classpath "$module"
    stele_order_classpath
    stele_archive_flags=()
    if [[ -n ${STELE_TRAINING+set} ]]; then stele_find_archive "$module" "$main"; fi
    exec "$stele_java" ${stele_archive_flags[@]+"${stele_archive_flags[@]}"} "${stele_flags[@]}" \
        -Dstele.home="$stele_root" ${stele_boot_flag:+"$stele_boot_flag"} -cp "$stele_classpath" "$main" "$@"
}
