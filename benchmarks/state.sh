#!/usr/bin/env bash
# Prints the CPU time and allocation of the programs in scenarios/faults/costs for one item, at two sizes: unwoven,
# checkpointed and durable. Takes about three minutes for this checkout, and as long for each release beside it.
#   benchmarks/state.sh [COMMIT...]
# REKNIT_BENCH_ROWS selects rows by a regular expression, such as 'SHOP|GAME CHECKPOINTED'.
set -euo pipefail
cd "$(dirname "$0")/.."
root=$PWD

mvn -B -ntp -q package dependency:build-classpath -Prest -DskipTests -Dinvoker.skip \
    -Dmdep.outputFile=target/test-classpath.txt -pl scenarios/faults/costs -am >&2
cd scenarios/faults/costs
rm -rf target/costs

# Takes the name of a release, and the folder of its checkout.
measure() {
    local jars
    jars=$(sed -E "s#$root/(annotations|runtime|weaver)/#$2/\1/#g" target/test-classpath.txt)
    java -XX:TieredStopAtLevel=1 -cp "target/test-classes:$jars" dev.reknit.costs.CostTable \
        "target/costs/$1" "$1" "${REKNIT_BENCH_ROWS:-}"
}

{
    for commit in "$@"; do
        release=$("$root/.ci/build-release" "$commit")
        measure "$commit" "$release"
    done
    measure checkout "$root"
} | sort -s -b -k1,2
