# shellcheck shell=bash
# Sourced by the commands in this directory, with their arguments. Provides a build of the last release.
# Sets root (this checkout), work (a scratch directory, kept after a failure), release and sources.

release_commit=112e981
root=$(readlink -f "$(dirname "${BASH_SOURCE[0]}")/../../../..")
# shellcheck disable=SC2034 # used by the commands
sources=$root/perf/src/test/java/io/stele/perf/release
if [[ -n ${JAVA_HOME:-} ]]; then PATH=$JAVA_HOME/bin:$PATH; fi

# class_path CHECKOUT MODULE: the module's jar and its dependencies.
class_path() {
    local jars=("$1/$2/target/stele-$2"-*.jar)
    printf '%s:' "${jars[-1]}" # the jar of an earlier version may still be there
    cat "$1/$2/target/classpath.txt"
}

clean_up() {
    local status=$? job
    for job in $(jobs -pr); do kill -9 "$job"; done
    if ((status == 0)); then rm -rf "$work"; else echo "data and logs are kept in $work" >&2; fi
}

if [[ $# == 2 && $1 == --release ]]; then
    if [[ ! -s $2/gateway/target/classpath.txt ]]; then
        echo "${0##*/}: $2 is not a built checkout of Stele" >&2
        exit 2
    fi
    release=$(readlink -f "$2")
elif (($# > 0)); then
    echo "usage: ${0##*/} [--release DIR]   DIR: a built checkout of $release_commit, to save building it" >&2
    exit 2
elif ! git -C "$root" cat-file -e "$release_commit"; then
    echo "${0##*/}: commit $release_commit is not in this clone; run git fetch --unshallow" >&2
    exit 2
fi

work=$(mktemp -d -t stele-release.XXXXXX)
trap clean_up EXIT

if (($# == 0)); then
    release=$work/release
    echo "building release $release_commit from git history"
    mkdir "$release"
    git -C "$root" archive "$release_commit" | tar -x -C "$release"
    (cd "$release" && MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" mvn -B -ntp -q -pl gateway,client -am \
        -Dmaven.test.skip -Dspotless.check.skip -Dcheckstyle.skip package)
fi
