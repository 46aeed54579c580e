#!/usr/bin/env bash
# Prints the CPU time and allocation of a small change among 10,000 entries of three libraries: unwoven, copied, woven,
# and woven with a rollback. Takes about two minutes.
set -euo pipefail
cd "$(dirname "$0")/.."

mvn -B -ntp -q package dependency:build-classpath -Prest -DskipTests -Dinvoker.skip \
    -Dmdep.outputFile=target/test-classpath.txt -pl scenarios/faults/costs -am >&2
cd scenarios/faults/costs
rm -rf target/libraries
java -XX:TieredStopAtLevel=1 -cp "target/test-classes:$(cat target/test-classpath.txt)" dev.reknit.costs.LibraryTable \
    target/libraries
