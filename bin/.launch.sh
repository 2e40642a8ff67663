# shellcheck shell=bash
# Sourced by the commands in bin/. Finds a JVM and the jars, and starts a main class.
#
#   stele_launch MODULE MAIN_CLASS [JVM_FLAG...] -- [ARGUMENT...]
#
# replaces the shell by the JVM.
#
#   STELE_TRAINING=(ARGUMENT...)   set by a command that wants an AppCDS archive: arguments of a run that loads the
#                                  start-up classes and exits with 0
#   stele_collector=(JVM_FLAG...)  set by a command: its collector and the tuning of it, unless the user selects one
#   stele_heap=(JVM_FLAG...)       set by a command: its heap sizes, unless the user sets one of them
#   stele_role=command             set by a command that may run beside a member
#   STELE_JAVA_OPTS                set by the user: more JVM flags, after ours
#   STELE_COMMAND_JAVA_OPTS        likewise, for a JVM that is no member; see stele_leave_members_options
#
# lib/classpath.txt lists a package's jars. If the package has a folder runtime/, that is the JVM, and the AppCDS
# archives came with it. A tarball may have been unpacked over another release, whose jars, archives and runtime are
# then still there, and must not be used.
# The server and stelectl load only those jars that are also in their own list, lib/MODULE-jars.txt.
#
# Works through symbolic links, from any directory, on bash 4.1 and later.

set -euo pipefail
shopt -s extglob

stele_root=$(readlink -f "${BASH_SOURCE[0]}")
stele_root=${stele_root%/*/*}
stele_root=${stele_root:-/}

# shellcheck disable=SC2034 # the commands use it
# The JVM's counters would be a mapped file in /tmp, and a write to it can stall a collection for a busy disk.
stele_no_counters=(-XX:-UsePerfData)

stele_die() {
    echo "${0##*/}: $1" >&2
    exit 1
}

# Sets a variable for the JVM, or without a value unsets it. STELE_CALLER_NAME keeps "=" and the caller's value, or is
# empty if there was none, so that stelectl can run the user's program in the user's environment.
stele_set_variable() {
    local stele_kept=STELE_CALLER_$1
    [[ -n ${!stele_kept+set} ]] || export "$stele_kept=${!1+=${!1}}"
    if (($# == 2)); then export "$1=$2"; else unset "$1"; fi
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
        ANSI_X3.4-1968)
            if [[ -n ${LC_ALL:-} ]]; then stele_set_variable LC_ALL C.UTF-8; else stele_set_variable LC_CTYPE C.UTF-8; fi
            ;;
        *) stele_set_variable LC_ALL C.UTF-8 ;;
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
    [[ -e /proc/self/exe ]] ||
        stele_set_variable LD_LIBRARY_PATH "${stele_java%/bin/java}/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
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

# Appends the JVM options in a text to stele_given. Without a second argument, a file of options gives its contents.
# A pair of quotes keeps spaces within an option, and an unpaired quote is an ordinary character.
stele_split_options() {
    local text=$1 word option quoted=$'^([^"\']*)("([^"]*)"|\'([^\']*)\')(.*)$'
    local pattern=$'^[[:space:]]*(([^[:space:]"\']|"[^"]*"|\'[^\']*\')*(["\'][^[:space:]]*)?)'
    while [[ $text =~ $pattern && -n ${BASH_REMATCH[1]} ]]; do
        word=${BASH_REMATCH[1]} text=${text:${#BASH_REMATCH[0]}} option=
        while [[ $word =~ $quoted ]]; do
            option+=${BASH_REMATCH[1]}${BASH_REMATCH[3]}${BASH_REMATCH[4]} word=${BASH_REMATCH[5]}
        done
        option+=$word
        word=${option/#-XX:VMOptionsFile=/@}
        if [[ $word == @* && -f ${word#@} && -r ${word#@} && -z ${2:-} ]]; then
            stele_split_options "$(sed -E 's/(^|[[:space:]])#.*//' "${word#@}")" nested
        else
            stele_given+=("$option")
        fi
    done
}

# A command, a trial or a training run often has the environment of a running member. It must not take that member's
# ports, files or memory, nor log into its own result, so it gets the options of all four variables without those.
stele_leave_members_options() {
    local name option
    stele_user_flags=()
    for option in ${stele_given[@]+"${stele_given[@]}"}; do
        case $option in
            -javaagent:* | -agentlib:* | -agentpath:* | -Xrun* | -Dcom.sun.management.* | -XX:+ManagementServer) ;;
            -Xlog:*:stderr*) stele_user_flags+=("$option") ;;
            -Xlog* | -verbose* | -XX:+PrintGC*) ;;
            -XX:*File=* | -XX:+Log* | -XX:*FlightRecord* | -XX:Flags=* | -XX:On*Error=*) ;;
            -XX:*HeapDump* | -XX:ArchiveClassesAtExit=* | -XX:AOT*Output=* | -XX:AllocateHeapAt=*) ;;
            -Dlogback.configurationFile=* | -Djava.util.logging.config.*) ;;
            -Xms* | -Xmn* | -XX:Initial@(HeapSize|RAM*)=* | -XX:@(MinHeap|New)Size=* | -XX:+AlwaysPreTouch*) ;;
            -XX:+Use@(LargePages|HugeTLBFS|SHM)) ;;
            *) stele_user_flags+=("$option") ;;
        esac
    done
    for name in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS; do
        if [[ -n ${!name:-} ]]; then stele_set_variable "$name"; fi # the JVM would read it itself
    done
}

# Sets stele_setting to the name of what a JVM option sets.
stele_name_setting() {
    case $1 in
        -XX:+Use@(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC) stele_setting=collector ;;
        -Xms* | -XX:InitialRAM*) stele_setting=InitialHeapSize ;;
        -Xmx* | -XX:@(MaxRAMPercentage|MaxRAMFraction|ErgoHeapSizeLimit)=*) stele_setting=MaxHeapSize ;;
        -Xlog* | -verbose* | -XX:+PrintGC*) stele_setting=log ;;
        -Xmn*) stele_setting=NewSize ;;
        -Xss*) stele_setting=ThreadStackSize ;;
        *) stele_setting=${1%%=*} stele_setting=${stele_setting##-XX:?([+-])} ;;
    esac
}

# Sets stele_flags to the given flags and the command's collector and heap, and stele_user_flags to the user's. Ours
# leave out what the user has set: the JVM refuses two collectors, and lets its arguments override JAVA_TOOL_OPTIONS.
# Also sets stele_log_flags, which keep the JVM's messages about an archive out of the output.
stele_choose_options() {
    local name option taken=' '
    local -a ours=("$@")
    stele_given=()
    for name in JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS STELE_JAVA_OPTS _JAVA_OPTIONS; do
        stele_split_options "${!name:-}"
    done
    if [[ ${stele_role:-} == command ]]; then
        stele_leave_members_options
        stele_given=(${stele_user_flags[@]+"${stele_user_flags[@]}"})
        stele_split_options "${STELE_COMMAND_JAVA_OPTS:-}"
        name=STELE_COMMAND_JAVA_OPTS
    else
        stele_user_flags=()
        name=STELE_JAVA_OPTS
    fi

    for option in ${stele_given[@]+"${stele_given[@]}"}; do
        stele_name_setting "$option"
        taken+="$stele_setting "
    done
    [[ $taken == *' collector '* ]] || ours+=(${stele_collector[@]+"${stele_collector[@]}"})
    [[ $taken == *' '@(InitialHeap|MaxHeap|New)'Size '* ]] || ours+=(${stele_heap[@]+"${stele_heap[@]}"})
    # A command's standard output is its result, and its user's options all come after these.
    stele_log_flags=(-Xlog:disable "-Xlog:all=error:stderr")
    if [[ $taken == *' log '* && ${stele_role:-} != command ]]; then stele_log_flags=("-Xlog:cds*=off:stdout"); fi
    stele_flags=("@$stele_root/config/jvm.flags")
    for option in "${ours[@]}"; do
        stele_name_setting "$option"
        [[ $taken == *" $stele_setting "* ]] || stele_flags+=("$option")
    done

    local -a stele_given=() # the JVM reads the files of this variable itself
    stele_split_options "${!name:-}" as-given
    stele_user_flags+=(${stele_given[@]+"${stele_given[@]}"})
}

# Sets stele_user_arguments to the arguments that give stele_user_flags to one JVM. Every user can read a process's
# arguments, and an option may hold a password. So the JVM reads them as a file of options, from a descriptor.
stele_hide_options() {
    local option text='' descriptor
    stele_user_arguments=()
    for option in ${stele_user_flags[@]+"${stele_user_flags[@]}"} @; do
        if [[ $option != @* && -d /proc/self/fd ]]; then
            option=${option//\\/\\\\} option=${option//\"/\\\"} option=${option//$'\n'/\\n} option=${option//$'\r'/\\r}
            text+="\"$option\" "
            continue
        fi
        # One file of options cannot name another. The last @ only ends the list.
        if [[ -n $text ]]; then
            exec {descriptor}<<<"$text"
            stele_user_arguments+=("@/proc/self/fd/$descriptor") text=
        fi
        [[ $option == @ ]] || stele_user_arguments+=("$option")
    done
}

# A user who may not delete an outdated archive starts without it, because the JVM refuses it.
stele_discard_archive() { if [[ -f $stele_archive ]]; then rm -f "$stele_archive" 2>/dev/null || true; fi; }

# Sets stele_classpath to the module's jar and its dependencies, and stele_archive to the path of their AppCDS archive.
stele_use_package() {
    local module=$1 main=$2 lib=$stele_root/lib jar own='' release=''
    local -a jars
    [[ -s $lib/classpath.txt ]] || stele_die "$lib/classpath.txt is missing: install again"
    IFS=: read -r -a jars <<<"$(<"$lib/classpath.txt")"
    if [[ -f $lib/$module-jars.txt ]]; then own=$(<"$lib/$module-jars.txt"); fi
    stele_classpath=
    for jar in "${jars[@]}"; do
        [[ -r $stele_root/$jar ]] || stele_die "cannot read $stele_root/$jar: install again"
        if [[ $jar == lib/stele-server-* ]]; then release=${jar#lib/stele-server-}; fi
        if [[ -n $own && $jar != lib/stele-$module-* && :$own: != *":$jar:"* ]]; then continue; fi
        stele_classpath+=${stele_classpath:+:}$stele_root/$jar
    done
    # Hardened hosts run only installed code. Where these libraries do not load, Netty and JNA unpack their own.
    if [[ -d $lib/native/linux-${HOSTTYPE/_/-} ]]; then
        stele_flags+=("-Djna.boot.library.path=$lib/native/linux-${HOSTTYPE/_/-}"
            "-Djava.library.path=$lib/native${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}")
    fi
    stele_archive=$lib/cds/${main##*.}-${release%.jar}-$stele_java_version.jsa
    if ! stele_has_runtime && [[ $lib -nt $lib/cds ]]; then stele_discard_archive; fi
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

# AppCDS: the archive belongs to one build and one JVM, and is made by a training run where it is missing.
# A JVM that refuses it starts without it, silently.
stele_find_archive() {
    local main=$1 archive=$stele_archive classpath=$stele_classpath boot_flag=$stele_boot_flag
    stele_archive_flags=(-Xshare:auto "${stele_log_flags[@]}" "-Xlog:cds*=off:stderr")
    if stele_has_runtime; then
        # Java 17 uses an archive only if the paths recorded in it lead to the jars on the class path. So it records
        # paths through a file descriptor, which are the same wherever the tarball is unpacked.
        [[ -e /proc/self/fd/19 ]] || exec 19<"$stele_root/lib"
        classpath=${classpath//"$stele_root/lib/"//proc/self/fd/19/}
        boot_flag=${boot_flag/"$stele_root/lib/"//proc/self/fd/19/}
    fi
    if [[ ! -f $archive ]]; then
        (umask 022 && mkdir -p "${archive%/*}") 2>/dev/null && [[ -w ${archive%/*} ]] || return 0
        # Only on a terminal: otherwise standard error may be a log that is parsed.
        if [[ -t 2 ]]; then echo "stele: creating the class data archive for faster starts…" >&2; fi
        # Remove the temporary archives of killed training runs.
        find "${archive%/*}" -name "${archive##*/}.*" -mmin +2 -delete 2>/dev/null || true
        local partial # not named by the process ID, which containers that share this directory have in common
        partial=$(mktemp "$archive.XXXXXX" 2>/dev/null) || return 0
        # The JVM archives the classes that the training run has loaded.
        if (
            if [[ ${stele_role:-} != command ]]; then stele_leave_members_options; fi
            stele_hide_options
            "$stele_java" -XX:ArchiveClassesAtExit="$partial" "${stele_archive_flags[@]}" "${stele_flags[@]}" \
                ${stele_user_arguments[@]+"${stele_user_arguments[@]}"} ${boot_flag:+"$boot_flag"} -cp "$classpath" \
                "$main" "${STELE_TRAINING[@]}"
        ) </dev/null >/dev/null 2>&1 && [[ -s $partial ]]; then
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
    # A local variable would replace an exported one of the same name in the JVM's environment.
    local stele_module=$1 stele_main=$2
    shift 2
    stele_choose_locale
    stele_find_java
    local -a stele_own=(-Dio.netty.leakDetection.level=disabled)
    while [[ $# -gt 0 && $1 != -- ]]; do
        stele_own+=("$1")
        shift
    done
    if [[ $# -gt 0 ]]; then shift; fi
    stele_choose_options "${stele_own[@]}"
    if [[ ! -d $stele_root/lib && -f $stele_root/bin/.checkout.sh ]]; then
        # shellcheck source=.checkout.sh
        source "$stele_root/bin/.checkout.sh"
        stele_use_checkout "$stele_module" "$stele_main"
    else
        stele_use_package "$stele_module" "$stele_main"
    fi
    stele_order_classpath
    stele_archive_flags=()
    if [[ -n ${STELE_TRAINING+set} ]]; then stele_find_archive "$stele_main"; fi
    stele_hide_options
    exec "$stele_java" ${stele_archive_flags[@]+"${stele_archive_flags[@]}"} "${stele_flags[@]}" \
        ${stele_user_arguments[@]+"${stele_user_arguments[@]}"} -Dstele.home="$stele_root" \
        ${stele_boot_flag:+"$stele_boot_flag"} -cp "$stele_classpath" "$stele_main" "$@"
}
