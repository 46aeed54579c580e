package dev.reknit.benchmarks.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * The table of JMH results on stores, with one row for each case. Several runs of a case are combined into one figure.
 */
final class StoreTable {
    private final SortedMap<StoreCase, Map<String, List<JsonNode>>> cases = new TreeMap<>(StoreCase.ORDER);

    /**
     * A plot of time against size.
     *
     * @param file the file name
     * @param lines for each contender, the nanoseconds by number of entries; not empty
     */
    record Picture(String file, SizePlot.Words words, Map<String, SortedMap<Integer, Double>> lines) {}

    void add(JsonNode result, Java java) {
        java.contender(contender(result.at("/params/by").asString()))
                .ifPresent(by -> cases.computeIfAbsent(StoreCase.of(result), any -> new LinkedHashMap<>())
                        .computeIfAbsent(by, any -> new ArrayList<>())
                        .add(result));
    }

    boolean isEmpty() {
        return cases.isEmpty();
    }

    String markdown() {
        Grid grid = new Grid("by hand");
        cases.forEach((measured, contenders) -> {
            if (!measured.isOnlyDrawn()) {
                contenders.forEach((by, runs) -> {
                    Figure figure = Figure.of(runs);
                    grid.put(measured.title(), by, measured.isRate() ? Markdown.rate(figure) : Markdown.time(figure));
                });
            }
        });
        return grid.markdown("what");
    }

    /** Returns the plots of the cases that were measured at several sizes. */
    List<Picture> pictures() {
        return List.of(
                        new Picture(
                                "replay-sizes.svg",
                                new SizePlot.Words("Replay of a journal, warm", "records of 100 bytes", "time"),
                                lines("Replay", "read")),
                        new Picture(
                                "snapshot-sizes.svg",
                                new SizePlot.Words("Snapshot, written and synced", "entries of the map", "time"),
                                lines("Snapshot", "write")))
                .stream()
                .filter(each -> each.lines().values().stream().anyMatch(line -> line.size() > 1))
                .toList();
    }

    private Map<String, SortedMap<Integer, Double>> lines(String benchmark, String method) {
        Map<String, SortedMap<Integer, Double>> lines = new LinkedHashMap<>();
        cases.forEach((measured, contenders) -> {
            if (measured.benchmark().equals(benchmark) && measured.method().equals(method)) {
                contenders.forEach((by, runs) -> lines.computeIfAbsent(by, any -> new TreeMap<>())
                        .put(measured.entries(), Figure.of(runs).nanos()));
            }
        });
        return lines;
    }

    private static String contender(String by) {
        return switch (by) {
            case "ByHand" -> "by hand";
            case "ReknitGroup" -> "Reknit, `GROUP`";
            case "ReknitAsync" -> Java.OURS;
            case "RocksDBAsync" -> "RocksDB";
            case "MVStoreAsync", "MVStore" -> "H2 MVStore";
            case "JavaSerialization" -> "Java serialization";
            default -> by;
        };
    }
}
