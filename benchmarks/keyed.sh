#!/usr/bin/env bash
# Measures a million keyed objects beside SQLite, in about three minutes. Arguments: the number of objects, and the
# numbers of threads, as in "keyed.sh 1000000 1".
# Build first: mvn package -Pjars -pl benchmarks -am
set -euo pipefail
cd "$(dirname "$0")"

rm -rf target/keyed
mkdir -p target/keyed
java -Xmx512m -cp "target/classes:$(cat target/classpath.txt)" \
    dev.reknit.benchmarks.store.KeyedObjectsRun target/keyed "${1:-1000000}" "${2:-1,16}"
