#!/usr/bin/env bash
# Measures backups, and prints the figures of docs/state/backup.md.
#
#   benchmarks/backup.sh            of the JDK and the sources of this project
#   benchmarks/backup.sh FOLDER...  of other folders, which are copied first
set -euo pipefail
if ! command -v restic > /dev/null || ! command -v borg > /dev/null; then
    echo "restic and borg are needed: apt-get install restic borgbackup" >&2
    exit 1
fi
folders=()
for each in "$@"; do
    folders+=("$(realpath "$each")")
done
cd "$(dirname "$0")/.."
mvn -B -ntp -q package -Prest -DskipTests -Dinvoker.skip -pl benchmarks,cli -am
if [ $# -eq 0 ]; then
    rm -rf benchmarks/target/sources
    # Test resources include stores, which a backup rejects once the benchmark has changed their bytes.
    git archive --prefix=sources/ HEAD -- . ':!*/src/test/resources/*' | tar -x -C benchmarks/target
    folders=("$(java -XshowSettings:properties -version 2>&1 | sed -n 's/.*java.home = //p')" target/sources)
fi
cd benchmarks
java=(java -cp "target/classes:$(cat target/classpath.txt)")
"${java[@]}" dev.reknit.benchmarks.store.FolderBackupBenchmark ../cli/target/reknit.jar 3 "${folders[@]}"
"${java[@]}" dev.reknit.benchmarks.store.HotBackupBenchmark 7
