#!/usr/bin/env bash
# Compares a shared store with plain rows on PostgreSQL, with and without routing by key, in about four minutes.
# Build first: mvn package -Pjars -pl benchmarks -am
set -euo pipefail
cd "$(dirname "$0")"

java -cp "target/classes:$(cat target/classpath.txt)" \
    dev.reknit.benchmarks.database.SharedStoreBenchmark "${1:-5}"
