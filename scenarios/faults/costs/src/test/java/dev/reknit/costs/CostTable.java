package dev.reknit.costs;

import dev.reknit.costs.CostBuild.Cost;
import dev.reknit.costs.CostBuild.Mode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Prints the cost of each program with the release on the class path, for {@code benchmarks/state.sh}. */
final class CostTable {
    private static final int MILLIS = 700;

    private CostTable() {}

    /** Takes an empty folder, the name of the release, and a regular expression for rows such as {@code SHOP DURABLE}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Pattern filter = Pattern.compile(arguments[2]);
        for (Mode mode : Mode.values()) {
            List<CostProgram> programs = Stream.of(CostProgram.values())
                    .filter(each -> (mode != Mode.DURABLE || each.canBeDurable())
                            && filter.matcher(each + " " + mode).find())
                    .toList();
            if (programs.isEmpty()) {
                continue;
            }
            CostBuild build = new CostBuild(Path.of(arguments[0], mode.name()), mode);
            for (CostProgram each : programs) {
                System.out.printf("%-16s %-12s %-8s", each, mode, arguments[1]);
                for (int factor : List.of(1, 10)) {
                    Cost cost = Objects.requireNonNull(
                            build.measure(List.of(each), factor, MILLIS).get(each));
                    System.out.printf(
                            Locale.ROOT,
                            " | size %,6d %,11.1f ns %,9.0f B",
                            each.smallSize * factor,
                            cost.nanos(),
                            cost.bytes());
                }
                System.out.println();
            }
        }
    }
}
