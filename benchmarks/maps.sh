#!/usr/bin/env bash
# Measures a map beside child runs and a queue of DBOS Transact, in about three minutes. Rates are medians of nine runs.
# Usage: maps.sh [ITEMS...], by default: 1000 50
# PostgreSQL writes to TMPDIR. Build first: mvn package -Pjars -pl benchmarks -am
set -euo pipefail
cd "$(dirname "$0")"
[ $# -gt 0 ] || set -- 1000 50

java -Xms2g -Xmx2g -Djava.io.tmpdir="${TMPDIR:-/var/tmp}" -cp "target/classes:$(cat target/classpath-workflows.txt)" \
    dev.reknit.benchmarks.workflow.MapsRun "$@"
