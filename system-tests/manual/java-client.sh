# shellcheck shell=bash disable=SC2154 # shares variables with its pages and ../lib/manual.sh
# Runs the Java guide's first program with only the jars of a package.

version=$("${stele[@]}" --version | sed -n 's/^stele Version: //p')
mkdir /opt/stele
tar -xzf "$home/deploy/target/stele-$version.tar.gz" -C /opt/stele --strip-components 1
serve stele

page docs/java-client.md
block java 'class Colours' >Colours.java
run Colours.java '^colours/sky is blue$'
