#!/usr/bin/env bash
# Measures an import, a report and a validation, unwoven and woven, and short calls, in about half a minute.
# Build first: mvn package -Pjars -pl benchmarks -am
set -euo pipefail
cd "$(dirname "$0")"

rm -rf target/work
mkdir -p target/work
cd target/work
echo "unwoven"
java -Xbatch -cp "$(cat ../classpath.txt)" ../../src/main/java/dev/reknit/benchmarks/state/OrdinaryWorkRun.java plain
echo "woven"
for group in plain checkpointed durable calls; do
    java -Xbatch -cp "../classes:$(cat ../classpath.txt)" dev.reknit.benchmarks.state.OrdinaryWorkRun "$group"
done
