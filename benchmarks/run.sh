#!/usr/bin/env bash
# Runs the benchmarks and writes benchmarks/target/results/<version of Java>/*.json.
#
#   benchmarks/run.sh           all of them; the tables in docs/performance are replaced
#   benchmarks/run.sh FILTER    those whose name matches a regular expression, such as FirstCall,
#                               Startup or 'Breaker|Stack' or State or Store; the tables are printed
#   benchmarks/run.sh --state   those of state, as FILTER State; table and plot there are replaced
#   benchmarks/run.sh --store   those of what is kept in files, as FILTER Store; table and plots there are replaced
#   benchmarks/run.sh --smoke   every one for a moment, and no time is looked at
#
# REKNIT_BENCH_JVM is the java command that is measured; by default the one on the PATH. Results of
# other versions are kept: the tables then have a column for ours on each further one.
# REKNIT_BENCH_GC is the collector of those of state, G1 or Parallel; by default G1. The others run
# with what a JVM takes that has one core.
# REKNIT_BENCH_OPTIONS are more options of JMH, for all but first calls: "-wi 1 -i 2 -w 200ms
# -r 200ms" gives a first look.
set -euo pipefail
cd "$(dirname "$0")/.."

if [ "${1:-}" = "--smoke" ]; then
    exec mvn -B -ntp verify -Dinvoker.skip -pl benchmarks -am \
        -Dtest=BenchmarksSmokeTest -Dreknit.slow=true -Dsurefire.failIfNoSpecifiedTests=false
fi
page=()
if [ $# -eq 0 ] || [ "$1" = "--state" ] || [ "$1" = "--store" ]; then
    page=(../docs/performance)
fi
filter="${1:-.*}"
filter="${filter/#--state/^State}"
filter="${filter/#--store/^Store}"

mvn -B -ntp -q package -Prest -DskipTests -Dinvoker.skip -pl benchmarks,agent -am
cd benchmarks
java=("${REKNIT_BENCH_JVM:-java}" -cp "target/classes:$(cat target/classpath.txt)")
version=$("${REKNIT_BENCH_JVM:-java}" -XshowSettings:properties -version 2>&1 | sed -n 's/.*java.specification.version = //p')
all=target/results
results=$all/$version
rm -rf "$results"
mkdir -p "$results"

one_core=()
if command -v taskset > /dev/null; then
    one_core=(taskset -c 0)
fi

# Prints those of the names given that the filter selects, as one regular expression.
selected() {
    printf '%s\n' "$@" | grep -E "$filter" | paste -sd '|'
}

one_thread="$(selected RetryBenchmark FallbackBenchmark RetryFallbackBenchmark BreakerBenchmark \
    BreakerRecordingBenchmark BulkheadBenchmark RateLimitBenchmark TimeoutBenchmark StackBenchmark \
    StageStackBenchmark DisabledBenchmark CountedBenchmark ManyRetriesBenchmark ManyStacksBenchmark \
    KeyedLimitBenchmark TenantLimitBenchmark OptionBenchmark RetryFailingBenchmark || true)"
read -r -a options <<< "${REKNIT_BENCH_OPTIONS:-}"
two_threads="$(selected RetryBenchmark FallbackBenchmark BreakerBenchmark BulkheadBenchmark \
    RateLimitBenchmark TimeoutBenchmark StackBenchmark CountedBenchmark ManyStacksBenchmark || true)"

if [ -n "$one_thread" ]; then
    "${one_core[@]}" "${java[@]}" org.openjdk.jmh.Main "\.($one_thread)\." \
        -foe true -prof gc "${options[@]}" -rf json -rff "$results/one-thread.json"
fi
# Each iteration is a hundred classes that are new to the process: fewer of them measure its start.
if [ -n "$(selected FirstCallBenchmark || true)" ]; then
    "${one_core[@]}" "${java[@]}" org.openjdk.jmh.Main "\.FirstCallBenchmark\." \
        -foe true -prof gc -rf json -rff "$results/first-call.json"
fi
if [ -n "$two_threads" ]; then
    "${java[@]}" org.openjdk.jmh.Main "\.($two_threads)\." -t 2 \
        -foe true -prof gc "${options[@]}" -rf json -rff "$results/two-threads.json"
fi
# Hedged calls use all cores. JMH's own table is the result.
if [ -n "$(selected PoolBenchmark || true)" ]; then
    "${java[@]}" org.openjdk.jmh.Main "\.PoolBenchmark\." -foe true -prof gc "${options[@]}"
fi

# Takes the name of the result, and the benchmarks and options of JMH.
of_state() {
    "${one_core[@]}" "${java[@]}" org.openjdk.jmh.Main "${@:2}" \
        -foe true -prof gc -jvmArgsAppend "-XX:+Use${REKNIT_BENCH_GC:-G1}GC" \
        "${options[@]}" -rf json -rff "$results/$1.json"
}

# Plain and woven code take turns; the table has the median of all rounds.
if [ -n "$(selected StateOutsideBenchmark || true)" ]; then
    for round in 1 2 3 4 5 6 7 8 9; do
        for scopes in never before elsewhere; do
            of_state "outside-$round-$scopes" "\.StateOutsideBenchmark\." -p scopes="$scopes"
        done
    done
fi
state="$(selected StateScopeBenchmark StateWriteBenchmark StateCommitBenchmark \
    StateRollbackBenchmark StateSizeBenchmark StateSizeCopiedBenchmark || true)"

if [ -n "$state" ]; then
    of_state state "\.($state)\."
fi
# Those that wait for a disk use all cores, as their contenders' own threads do. Folders are below target/.
for threads in 1 8 64; do
    if [ -n "$(selected StoreAppendBenchmark || true)" ]; then
        "${java[@]}" org.openjdk.jmh.Main "\.StoreAppendBenchmark\." -t "$threads" \
            -foe true "${options[@]}" -rf json -rff "$results/store-append-$threads.json"
    fi
done
for threads in 1 2; do
    if [ -n "$(selected StoreAsyncBenchmark || true)" ]; then
        "${java[@]}" org.openjdk.jmh.Main "\.StoreAsyncBenchmark\." -t "$threads" \
            -foe true "${options[@]}" -rf json -rff "$results/store-async-$threads.json"
    fi
done
# One after the other, so that what is done is kept if one of them fails.
for store in StoreLag StoreReplay StoreReplaySlow StoreReplayCold StoreSnapshot StoreSnapshotLarge \
    StoreSnapshotSlow StoreEncode; do
    if [ -n "$(selected "${store}Benchmark" || true)" ]; then
        "${java[@]}" org.openjdk.jmh.Main "\.${store}Benchmark\." \
            -foe true -prof gc "${options[@]}" -rf json -rff "$results/$store.json"
    fi
done
# The disk's speed changes from minute to minute, so the contenders take turns; the table has the median of all rounds.
if [ -n "$(selected StoreSnapshotBenchmark || true)" ]; then
    for round in 1 2 3 4 5; do
        "${java[@]}" org.openjdk.jmh.Main "\.StoreSnapshotBenchmark\.write" -p entries=1000000 -f 1 \
            -foe true "${options[@]}" -rf json -rff "$results/StoreSnapshot-$round.json"
    done
fi
if [ -n "$(selected StoreTransferBenchmark || true)" ]; then
    "${java[@]}" dev.reknit.benchmarks.store.TransferBenchmark "$results/StoreTransfer.json" 1000
fi
if [ -n "$(selected StoreObjectBenchmark || true)" ]; then
    "${java[@]}" -Xmx5g dev.reknit.benchmarks.store.WarehouseBenchmark "$results/store-object.json" 1000000
fi
if [ -n "$(selected StoreCommitBenchmark || true)" ]; then
    "${java[@]}" dev.reknit.benchmarks.store.CommitBenchmark
fi
if [ -n "$(selected DatabaseBenchmark || true)" ]; then
    "${java[@]}" dev.reknit.benchmarks.database.DatabaseBenchmark 30
fi
if [ -n "$(selected ColdStartBenchmark || true)" ]; then
    "${java[@]}" dev.reknit.benchmarks.startup.ColdStartBenchmark "$results/cold-start.json" target 15
fi
if [ -n "$(selected StartupBenchmark || true)" ]; then
    "${one_core[@]}" "${java[@]}" dev.reknit.benchmarks.startup.StartupBenchmark \
        "$results/startup.json" ../agent/target/reknit-agent.jar 5000 7
fi

"${java[@]}" dev.reknit.benchmarks.report.Report "$all" "${page[@]}"
