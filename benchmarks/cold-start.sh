#!/usr/bin/env bash
# Measures the cold start in about a minute, and replaces its table in docs/performance/calls.md. Then prints the start
# of a program with the agent and without, on one core. The argument "first" omits that; "all" instead runs each agent
# once, in two more minutes, and replaces that table too.
# The row with the AOT cache needs JDK 25.
# Build first: mvn package -Pjars -pl benchmarks,agent -am
set -euo pipefail
cd "$(dirname "$0")"

property() {
    "$1" -XshowSettings:properties -version 2>&1 | sed -n "s/^ *$2 = //p"
}

classes=(-cp "target/classes:$(cat target/classpath.txt)")
java=("${REKNIT_BENCH_JVM:-java}" "${classes[@]}")
version=$(property "${java[0]}" java.specification.version)
out=target/cold-start
rm -rf "$out"
mkdir -p "$out"/{first,agent}/"$version"

"${java[@]}" dev.reknit.benchmarks.startup.ColdStartBenchmark "$out/first/$version/cold-start.json" "$out" 7
if [ "$version" -ge 25 ]; then
    "${java[@]}" dev.reknit.benchmarks.startup.ColdStartBenchmark "$out/first/$version/with-aot-cache.json" "$out" 7 aot
fi
"${java[@]}" dev.reknit.benchmarks.report.Report "$out/first"
"${java[@]}" dev.reknit.benchmarks.report.Report "$out/first" ../docs/performance

if [ "${1:-}" = first ]; then
    exit
fi
if command -v taskset > /dev/null; then
    one_core=(taskset -c 0 "${java[@]}")
else
    one_core=("${java[@]}")
fi
rounds=(3 brief)
if [ "${1:-}" = all ]; then
    rounds=(1)
fi
"${one_core[@]}" dev.reknit.benchmarks.startup.StartupBenchmark \
    "$out/agent/$version/startup.json" ../agent/target/reknit-agent.jar 5000 "${rounds[@]}"
"${java[@]}" dev.reknit.benchmarks.report.Report "$out/agent"
if [ "${1:-}" = all ]; then
    "${java[@]}" dev.reknit.benchmarks.report.Report "$out/agent" ../docs/performance
fi
