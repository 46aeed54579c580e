package dev.reknit.costs;

import dev.reknit.costs.CostBuild.Cost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Prints the cost of a small change among 10,000 entries of a library, for {@code benchmarks/libraries.sh}. */
final class LibraryTable {
    private static final int SIZE = 10_000;
    private static final int MILLIS = 3_000;

    private LibraryTable() {}

    /** Takes an empty folder. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        LibraryBuild build = new LibraryBuild(Path.of(arguments[0]), /* subjects= */ List.of());
        Path copied = build.weave(List.of());
        Path woven = build.weave(LibraryBuild.WORKLOAD_LIBRARIES);
        for (String each : LibraryBuild.WORKLOADS) {
            print(each, "unwoven", build.measure(build.unwoven, List.of(each), SIZE, MILLIS));
            print(each, "copied", build.measure(copied, List.of(each), SIZE, MILLIS));
            print(each, "woven", build.measure(woven, List.of(each), SIZE, MILLIS));
            print(each, "rolled back", build.measure(woven, List.of("Declining$" + each), SIZE, MILLIS));
        }
    }

    private static void print(String program, String mode, List<Cost> costs) {
        Cost cost = costs.get(0);
        System.out.printf(Locale.ROOT, "%-10s %-12s %,14.0f ns %,12.0f B%n", program, mode, cost.nanos(), cost.bytes());
    }
}
