package dev.reknit.benchmarks.report;

import dev.reknit.benchmarks.startup.StartupBenchmark.Runs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The table of the agents' start-up costs: seconds, peak memory, and the ratio to a start without an agent. */
final class StartupTable {
    private static final String NONE = "none";

    private final Grid grid = new Grid();
    private boolean empty = true;

    void add(JsonNode results, Java java) throws IOException {
        List<Runs> all = new ArrayList<>();
        for (JsonNode each : results) {
            all.add(new ObjectMapper().treeToValue(each, Runs.class));
        }
        for (Runs each : all) {
            double none = all.stream()
                    .filter(other -> other.agent().equals(NONE) && isOfSameProgram(other, each))
                    .mapToDouble(StartupTable::seconds)
                    .findFirst()
                    .orElseThrow();
            String program = String.format(Locale.ROOT, "%,d classes, %d annotated", each.classes(), each.annotated());
            grid.put(
                    each.agent(),
                    program + (java.isFirst() ? "" : ", JDK " + java.version()),
                    String.format(
                            Locale.ROOT,
                            "%.2f s, %.0f MB%s",
                            seconds(each),
                            Markdown.median(each.peakKb()) / 1024,
                            each.agent().equals(NONE)
                                    ? ""
                                    : String.format(Locale.ROOT, ", %.2f ×", seconds(each) / none)));
            empty = false;
        }
    }

    boolean isEmpty() {
        return empty;
    }

    String markdown() {
        return grid.markdown("agent");
    }

    private static double seconds(Runs runs) {
        return Markdown.median(runs.millis()) / 1_000;
    }

    private static boolean isOfSameProgram(Runs one, Runs other) {
        return one.classes() == other.classes() && one.annotated() == other.annotated();
    }
}
