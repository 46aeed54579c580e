#!/usr/bin/env bash
# Measures the cold start in about a minute, and replaces its table in docs/performance.md. Then prints the start of a
# program with the agent and without, on one core; the argument "first" omits that.
# Build first: mvn package -Pjars -pl benchmarks,agent -am
set -euo pipefail
cd "$(dirname "$0")"

java=("${REKNIT_BENCH_JVM:-java}" -cp "target/classes:$(cat target/classpath.txt)")
version=$("${java[0]}" -XshowSettings:properties -version 2>&1 | sed -n 's/.*java.specification.version = //p')
out=target/cold-start
rm -rf "$out"
mkdir -p "$out"/{first,agent}/"$version"

"${java[@]}" dev.reknit.benchmarks.startup.ColdStartBenchmark "$out/first/$version/cold-start.json" "$out" 7
"${java[@]}" dev.reknit.benchmarks.report.Report "$out/first"
"${java[@]}" dev.reknit.benchmarks.report.Report "$out/first" ../docs/performance.md

if [ "${1:-}" = first ]; then
    exit
fi
if command -v taskset > /dev/null; then
    java=(taskset -c 0 "${java[@]}")
fi
"${java[@]}" dev.reknit.benchmarks.startup.StartupBenchmark \
    "$out/agent/$version/startup.json" ../agent/target/reknit-agent.jar 5000 3 brief
"${java[@]}" dev.reknit.benchmarks.report.Report "$out/agent"
