#!/usr/bin/env bash
# Measures how many calls each guard gets answered during incidents and in applications, in a few minutes of CPU. Options:
#   rates=200,2,2000 clients=1,10   the traffic
#   incidents=REGEX guards=REGEX    rows and columns, by their whole names
#   http=true                       real time and HTTP instead of virtual time; 45 seconds a cell at 200 calls a second
#   plot=FILE                       draws the first selected incident
#   seed=1                          the calls, the server and Reknit's jitter; the peers' jitter has no seed
# With page=docs/performance/incidents.md as the only option, it rewrites the README's plot and its figures.
# Build first: mvn package -Pjars -pl benchmarks -am
set -euo pipefail
target=$(dirname "$0")/target

# With a parallelism below two, the JDK's HTTP client would start a thread for each response.
java -XX:+UseSerialGC -XX:-StackTraceInThrowable -Djava.util.concurrent.ForkJoinPool.common.parallelism=2 \
    -cp "$target/classes:$(cat "$target/classpath.txt")" dev.reknit.benchmarks.incident.IncidentsRun "$@"
