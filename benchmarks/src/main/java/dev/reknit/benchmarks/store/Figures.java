package dev.reknit.benchmarks.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.ObjectMapper;

/** The results of a benchmark that does not use JMH, written in JMH's format: the nanoseconds of each run, by name. */
final class Figures {
    private final String benchmark;
    private final int entries;
    private final Map<Key, List<Long>> nanos = new LinkedHashMap<>();

    private record Key(String by, String method) {}

    Figures(String benchmark, int entries) {
        this.benchmark = benchmark;
        this.entries = entries;
    }

    void add(String method, long took) {
        add("Reknit", method, took);
    }

    void add(String by, String method, long took) {
        nanos.computeIfAbsent(new Key(by, method), any -> new ArrayList<>()).add(took);
    }

    /** Writes the results to a file as JSON, and prints them. */
    void write(Path file) throws IOException {
        List<Map<String, Object>> all = new ArrayList<>();
        nanos.forEach((key, each) -> all.add(Map.of(
                "benchmark",
                "dev.reknit.benchmarks." + benchmark + "." + key.method(),
                "threads",
                1,
                "params",
                Map.of("by", key.by(), "entries", Integer.toString(entries)),
                "primaryMetric",
                Map.of("rawData", List.of(each)))));
        new ObjectMapper().writerWithDefaultPrettyPrinter().writeValue(file.toFile(), all);
        nanos.forEach((key, each) -> System.out.println(key + " " + each));
    }
}
