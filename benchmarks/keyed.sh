#!/usr/bin/env bash
# Measures a million keyed objects beside SQLite, in about three minutes.
# Build first: mvn package -Pjars -pl benchmarks -am
set -euo pipefail
cd "$(dirname "$0")"

rm -rf target/keyed
mkdir -p target/keyed
java -Xmx512m -cp "target/classes:$(cat target/classpath.txt)" \
    dev.reknit.benchmarks.store.KeyedObjectsRun target/keyed "${1:-1000000}"
