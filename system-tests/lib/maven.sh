# shellcheck shell=bash disable=SC2154 # the variables come from stele.sh
# For the scripts that build projects outside the checkout, against artifacts in a private Maven repository.

maven() { MAVEN_OPTS=-XX:TieredStopAtLevel=1 mvn -B -ntp -q -Dmaven.repo.local="$work/repository" "$@"; }

# install_privately MAVEN_ARGUMENT...: builds a copy of the checkout in $work/source and installs it in $work/repository
install_privately() { build_privately "$@" -am install; }

# build_privately MAVEN_ARGUMENT...: runs Maven in such a copy
build_privately() {
    local group name
    # The private repository shares everything except io.stele with the user's.
    mkdir -p "$work/repository/io" "$work/source"
    for group in "$HOME"/.m2/repository/* "$HOME"/.m2/repository/io/*; do
        name=${group#"$HOME/.m2/repository/"}
        if [[ -d $group && $name != io && $name != io/stele ]]; then ln -s "$group" "$work/repository/$name"; fi
    done
    # A copy, because the class paths that a build records for bin/ would point into the private repository.
    git -C "$home" ls-files -z | tar -C "$home" --null -T - -c | tar -C "$work/source" -x
    (cd "$work/source" && maven "$@")
}
