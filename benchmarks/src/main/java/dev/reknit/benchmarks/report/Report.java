package dev.reknit.benchmarks.report;

import dev.reknit.benchmarks.startup.ColdStartBenchmark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Writes the tables of a run, into a page or to the terminal. */
public final class Report {
    private static final String CALLS = "figures";
    private static final String STARTUP = "figures of the start";
    private static final String COLD = "figures of the cold start";
    private static final String STATE = "figures of state";
    private static final String STORE = "figures of the store";
    private static final String PLOT = "state-sizes.svg";
    private static final SizePlot.Words WORDS =
            new SizePlot.Words("Checkpoint, ten changes, rollback", "entries of the map", "time of a call that fails");

    private final List<String> javas = new ArrayList<>();
    private final CallTable calls = new CallTable();
    private final StartupTable startup = new StartupTable();
    private final Grid cold = new Grid();
    private final StateTable state = new StateTable();
    private final StoreTable store = new StoreTable();

    private Report() {}

    /**
     * Writes the report. The arguments are the directory of results, with a folder for each Java version, and
     * optionally the folder of the pages, or one page for all tables. The tables that have results are replaced there;
     * without that argument, they are printed.
     */
    public static void main(String[] arguments) throws IOException {
        Path results = Path.of(arguments[0]);
        Report report = new Report();
        report.read(results);
        if (arguments.length > 1) {
            report.write(Path.of(arguments[1]));
        } else {
            report.print(results);
        }
    }

    private void read(Path results) throws IOException {
        List<Path> folders = files(results).stream()
                .filter(Files::isDirectory)
                .sorted(Comparator.comparingInt(each -> Integer.parseInt(name(each))))
                .toList();
        for (Path each : folders) {
            read(each, new Java(name(each), javas.isEmpty()));
            javas.add(name(each));
        }
    }

    private void read(Path folder, Java java) throws IOException {
        ObjectMapper json = new ObjectMapper();
        for (Path file : files(folder)) {
            if (Files.isDirectory(file)) {
                continue;
            }
            JsonNode content = json.readTree(file.toFile());
            if (file.endsWith("startup.json")) {
                startup.add(content, java);
                continue;
            }
            for (JsonNode each : content) {
                if (file.endsWith("cold-start.json") || file.endsWith("with-aot-cache.json")) {
                    addColdStart(json.treeToValue(each, ColdStartBenchmark.Case.class), java);
                } else if (StateCase.isOne(each)) {
                    state.add(each, java);
                } else if (StoreCase.isOne(each)) {
                    store.add(each, java);
                } else {
                    calls.add(each, java);
                }
            }
        }
    }

    private void addColdStart(ColdStartBenchmark.Case measured, Java java) {
        cold.put(
                measured.use() + (java.isFirst() ? "" : ", JDK " + java.version()),
                measured.by(),
                Markdown.number(Markdown.median(measured.nanos()) / 1e6));
    }

    private static String name(Path folder) {
        return folder.getFileName().toString();
    }

    private void write(Path target) throws IOException {
        if (!calls.isEmpty()) {
            replace(page(target, "calls.md"), CALLS, made("") + calls.markdown());
        }
        if (!cold.isEmpty()) {
            replace(page(target, "calls.md"), COLD, made("") + cold.markdown("ms"));
        }
        if (!startup.isEmpty()) {
            replace(page(target, "calls.md"), STARTUP, made("") + startup.markdown());
        }
        if (!state.isEmpty()) {
            Path page = page(target, "state.md");
            boolean drawn = draw(page.resolveSibling(PLOT), WORDS, state.sizes());
            String picture = "![Time by the number of entries](" + PLOT + ")\n\n";
            replace(page, STATE, made(state.options()) + (drawn ? picture : "") + state.markdown());
        }
        if (!store.isEmpty()) {
            Path page = page(target, "stores.md");
            StringBuilder pictures = new StringBuilder();
            for (StoreTable.Picture each : store.pictures()) {
                draw(page.resolveSibling(each.file()), each.words(), each.lines());
                pictures.append("![" + each.words().title() + "](" + each.file() + ")\n\n");
            }
            replace(page, STORE, made("") + pictures + store.markdown());
        }
    }

    private static Path page(Path target, String name) {
        return Files.isDirectory(target) ? target.resolve(name) : target;
    }

    private void print(Path results) throws IOException {
        if (!calls.isEmpty()) {
            System.out.println(made("") + calls.markdown());
        }
        if (!cold.isEmpty()) {
            System.out.println(made("") + cold.markdown("ms"));
        }
        if (!startup.isEmpty()) {
            System.out.println(made("") + startup.markdown());
        }
        if (!state.isEmpty()) {
            System.out.println(made(state.options()) + state.markdown());
            if (draw(results.resolve(PLOT), WORDS, state.sizes())) {
                System.out.println(results.resolve(PLOT).toAbsolutePath());
            }
        }
        if (!store.isEmpty()) {
            System.out.println(made("") + store.markdown());
        }
    }

    private static boolean draw(Path file, SizePlot.Words words, Map<String, SortedMap<Integer, Double>> lines)
            throws IOException {
        if (!lines.isEmpty()) {
            Files.writeString(file, new SizePlot(words, lines).svg());
        }
        return !lines.isEmpty();
    }

    private String made(String options) throws IOException {
        return "Measured on %s (UTC): %s, JDK %s%s.%n%n"
                .formatted(LocalDate.now(ZoneOffset.UTC), machine(), String.join(" and ", javas), options);
    }

    private static List<Path> files(Path directory) throws IOException {
        try (Stream<Path> found = Files.list(directory)) {
            return found.sorted().toList();
        }
    }

    private static void replace(Path page, String figures, String tables) throws IOException {
        String begin = "<!-- " + figures + ": written by benchmarks/run.sh -->";
        String end = "<!-- end of " + figures + " -->";
        String text = Files.readString(page);
        int from = text.indexOf(begin);
        int to = text.indexOf(end);
        if (from < 0 || to < from) {
            throw new IllegalStateException(page + " has not the lines \"" + begin + "\" and \"" + end + "\"");
        }
        String before = text.substring(0, from + begin.length());
        Files.writeString(page, before + "\n\n" + tables + "\n" + text.substring(to));
    }

    private static String machine() throws IOException {
        String model = System.getProperty("os.arch");
        Path cpus = Path.of("/proc/cpuinfo");
        if (Files.exists(cpus)) {
            try (Stream<String> lines = Files.lines(cpus)) {
                model = lines.filter(line -> line.startsWith("model name"))
                        .map(line -> line.replaceFirst(".*: ", ""))
                        .findFirst()
                        .orElse(model);
            }
        }
        return "%s, %d cores, %s %s"
                .formatted(
                        model,
                        Runtime.getRuntime().availableProcessors(),
                        System.getProperty("os.name"),
                        System.getProperty("os.version"));
    }
}
