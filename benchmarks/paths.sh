#!/usr/bin/env bash
# Measures calls with a setting, and rejections, beside the peers, in about half a minute.
# Build first: mvn package -Pjars -pl benchmarks -am
set -euo pipefail
cd "$(dirname "$0")"

java -XX:+UseSerialGC -Xmx256m -Xmn64m -cp "target/classes:$(cat target/classpath.txt)" \
    dev.reknit.benchmarks.paths.CallPaths 40
