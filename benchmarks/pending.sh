#!/usr/bin/env bash
# Measures calls whose results are still pending, beside Resilience4j, in about half a minute.
# Build first: mvn package -Pjars -pl benchmarks -am
set -euo pipefail
cd "$(dirname "$0")"

java -XX:+UseSerialGC -Xmx256m -Xmn64m -cp "target/classes:$(cat target/classpath.txt)" \
    dev.reknit.benchmarks.pending.PendingCalls 60
