#!/usr/bin/env bash
# Prints the size of each installed library, alone and with its runtime dependencies, for docs/setup/installation.md.
# Run "mvn install -Dquick" first. Arguments go to Maven.
set -euo pipefail
cd "$(dirname "$0")/.."
version=0.1.0-SNAPSHOT
artifacts=(annotations policies state store backup shipping durable runtime jdbc workflow spring-ai cluster s3 sftp reactor kotlin
    micrometer opentelemetry bucket4j microprofile spring-boot-starter spring-boot-starter-test testkit aspectj weaver agent)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# An empty project for each artifact, so that Maven resolves what an application would get.
project() {
    echo "<project><modelVersion>4.0.0</modelVersion><groupId>sizes</groupId><artifactId>$1</artifactId>
        <version>1</version><packaging>pom</packaging>$2</project>"
}
for each in "${artifacts[@]}"; do
    mkdir "$work/$each"
    project "$each" "<dependencies><dependency><groupId>dev.reknit</groupId><artifactId>reknit-$each</artifactId>
        <version>$version</version></dependency></dependencies>" >"$work/$each/pom.xml"
done
project all "<modules>$(printf '<module>%s</module>' "${artifacts[@]}")</modules>" >"$work/pom.xml"
mvn -B -q -f "$work/pom.xml" "$@" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies >&2

kilobytes() {
    echo $((($(cat "$@" | wc -c) + 500) / 1000))
}
printf 'artifact\tkB\twith dependencies\tother libraries\n'
for each in "${artifacts[@]}"; do
    cd "$work/$each/target/dependency"
    printf 'reknit-%s\t%s\t%s\t%s\n' "$each" "$(kilobytes "reknit-$each-$version.jar")" "$(kilobytes ./*.jar)" \
        "$(ls | sed -E '/^reknit-/d; s/-[0-9]+\..*//' | xargs)"
done
