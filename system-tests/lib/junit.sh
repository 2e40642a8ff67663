# shellcheck shell=bash disable=SC2154 # stele.sh sets $home and $work
# For scripts that run the build's test classes without Maven.

launcher=$home/target/junit-platform-console-standalone.jar

build() { (cd "$home" && mvn -B -q "$@") >>"$work/build.log" 2>&1 || fail "the build failed"; }

# build_tests MODULES: also writes each one's target/test-classpath.txt
build_tests() {
    build -pl "$1" -am -DskipTests package dependency:build-classpath -Dmdep.outputFile=target/test-classpath.txt
}

[[ -f $launcher ]] || build -N dependency:copy -Dmdep.stripVersion -DoutputDirectory=target \
    -Dartifact=org.junit.platform:junit-platform-console-standalone:1.14.1
