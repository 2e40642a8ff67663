# shellcheck shell=bash disable=SC2034,SC2154 # variables come from stele.sh and go to the scripts
# Provides a build of the release that the script's arguments name. Sets version, feature_level, release (the built
# checkout), ctl_module (the module that holds its stelectl) and sources. $work is kept after a failure.
# $libraries names further modules to build, from 0.3.0 on. $RELEASE_BUILDS names a directory in which the builds
# are kept for later runs.

sources=$home/system-tests/src/test/java/io/stele/systemtests/release
if [[ -n ${JAVA_HOME:-} ]]; then PATH=$JAVA_HOME/bin:$PATH; fi

# class_path CHECKOUT MODULE: the module's jar and its dependencies.
class_path() {
    local folder
    folder=$(module_directory "$1" "$2")
    local jars=("$folder/target/stele-$2"-*.jar)
    printf '%s:' "${jars[-1]}"
    cat "$folder/target/classpath.txt"
}

fail_usage() {
    echo "${0##*/}: $1" >&2
    echo "usage: ${0##*/} [VERSION | --release DIR]" >&2
    echo "  VERSION: 0.1.0, 0.2.0, 0.3.0, 0.4.0, 0.5.0, 0.6.0, 0.7.0, 0.8.0, 0.9.0 or 0.10.0 (the default), built from git history" >&2
    echo "  DIR: a built checkout of one of those" >&2
    exit 2
}

release=
if [[ $# == 2 && $1 == --release ]]; then
    [[ -s $(module_directory "$2" gateway)/target/classpath.txt ]] || fail_usage "$2 is not a built checkout of Stele"
    release=$(readlink -f "$2")
    version=$(sed -n '/<version>/{s/.*<version>\([0-9.]*\).*/\1/p;q}' "$release/pom.xml")
elif (($# <= 1)); then
    version=${1:-0.10.0}
else
    fail_usage "too many arguments"
fi

case $version in
    0.1.0) release_commit=112e981 feature_level=1 ctl_module=client modules=gateway,client ;;
    0.2.0) release_commit=923eb1b feature_level=2 ctl_module=ctl modules=gateway,ctl,testkit ;;
    0.3.0) release_commit=78574eee feature_level=3 ctl_module=ctl modules=gateway,ctl,:stele-testkit${libraries:+,$libraries} ;;
    0.4.0) release_commit=b86ab195 feature_level=3 ctl_module=ctl modules=gateway,ctl,:stele-testkit${libraries:+,$libraries} ;;
    0.5.0) release_commit=b4a10090 feature_level=3 ctl_module=ctl modules=gateway,ctl,:stele-testkit${libraries:+,$libraries} ;;
    0.6.0) release_commit=d09baa45 feature_level=4 ctl_module=ctl modules=gateway,ctl,:stele-testkit${libraries:+,$libraries} ;;
    0.7.0) release_commit=a591b18c feature_level=5 ctl_module=ctl modules=gateway,ctl,:stele-testkit${libraries:+,$libraries} ;;
    0.8.0) release_commit=9a9fb372 feature_level=5 ctl_module=ctl modules=:stele-gateway,:stele-ctl,:stele-testkit${libraries:+,$libraries} ;;
    0.9.0) release_commit=e909f0d0 feature_level=6 ctl_module=ctl modules=:stele-gateway,:stele-ctl,:stele-testkit${libraries:+,$libraries} ;;
    0.10.0) release_commit=8958ecb0 feature_level=7 ctl_module=ctl modules=:stele-gateway,:stele-ctl,:stele-testkit${libraries:+,$libraries} ;;
    *) fail_usage "'$version' is not a release" ;;
esac
if [[ -z $release ]]; then need git mvn; fi
if [[ -z $release ]] && ! git -C "$home" cat-file -e "$release_commit"; then
    skip "commit $release_commit is not in this clone; run git fetch --unshallow"
fi

keep_failed_work=true

build_release() (
    exec 7>"$release.lock"
    flock 7
    if [[ -e $release/built ]]; then return; fi
    echo "building release $version from git history"
    rm -rf "$release"
    mkdir "$release"
    git -C "$home" archive "$release_commit" | tar -x -C "$release"
    cd "$release" || exit
    MAVEN_OPTS="-XX:TieredStopAtLevel=1 ${MAVEN_OPTS:-}" mvn -B -ntp -q -pl "$modules" -am \
        -Dcompiler.analysis=-Xlint:none -Dmaven.test.skip -Dspotless.check.skip -Dcheckstyle.skip package
    touch built
)

if [[ -z $release ]]; then
    release=${RELEASE_BUILDS:-$work}/release-$version${libraries:+-libraries}
    mkdir -p "${release%/*}"
    build_release
fi
