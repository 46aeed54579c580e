#!/usr/bin/env bash
# Measures workflows beside DBOS Transact, in about three minutes. Rates are medians of nine turns.
# Usage: workflows.sh [MILLISECONDS_PER_TURN [CONTENDERS [THREADS]]], by default: 2000 dbos,postgres,folder 1,16
# PostgreSQL and the folder store write to TMPDIR. Pass a profiler in JDK_JAVA_OPTIONS.
# Build first: mvn package -Pjars -pl benchmarks -am
set -euo pipefail
cd "$(dirname "$0")"

java -Xms2g -Xmx2g -Djava.io.tmpdir="${TMPDIR:-/var/tmp}" -cp "target/classes:$(cat target/classpath-workflows.txt)" \
    dev.reknit.benchmarks.workflow.WorkflowsRun "${1:-2000}" "${2:-dbos,postgres,folder}" "${3:-1,16}"
