package dev.reknit.benchmarks.store;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * {@code FolderBackupBenchmark REKNIT_JAR ROUNDS FOLDER...}: measures a first and an incremental backup of a copy of
 * the given folders, with {@code reknit}, restic and borg. Each tool runs as a process with its defaults, and with
 * encryption, since restic always encrypts. Before the second backup, some bytes are written into the middle of every
 * hundredth file and of the largest file. The files are in memory, and creating a repository is not timed. Finally,
 * 4,000 small files are restored. Prints the medians.
 */
public final class FolderBackupBenchmark {
    private final Path above = Scratch.folder().toAbsolutePath();
    private final Map<String, List<Double>> figures = new HashMap<>();

    /**
     * A backup program. {@code begin} and {@code measured} are the space-separated arguments of its set-up command and
     * of the timed command.
     */
    private record Tool(String name, List<String> program, String begin, String measured) {}

    private FolderBackupBenchmark() throws IOException {}

    /** Runs the benchmark. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> reknit = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-jar",
                Path.of(arguments[0]).toAbsolutePath().toString());
        List<Tool> tools = List.of(
                new Tool("reknit", reknit, "init reknit", "backup data --to reknit --key-variable BACKUP_KEY"),
                new Tool("restic", List.of("restic"), "init -r restic", "backup -r restic data"),
                new Tool("borg", List.of("borg"), "init -e repokey borg", "create borg::{now:%H%M%S%f} data"));
        FolderBackupBenchmark benchmark = new FolderBackupBenchmark();
        try {
            for (int i = 2; i < arguments.length; i++) {
                benchmark.copy(Path.of(arguments[i]).toRealPath(), "data/" + i);
            }
            for (int round = 0; round < Integer.parseInt(arguments[1]); round++) {
                benchmark.round(tools);
            }
            benchmark.run(reknit, "restore reknit --to again --key-variable BACKUP_KEY");
            benchmark.run(List.of("diff"), "-r data again");
            benchmark.print(tools);
            benchmark.restoreSmallFiles(reknit, Integer.parseInt(arguments[1]));
        } finally {
            Scratch.delete(benchmark.above);
        }
    }

    private void copy(Path from, String to) throws IOException {
        for (Path each : files(from)) {
            Path copy = above.resolve(to).resolve(from.relativize(each));
            Files.createDirectories(copy.resolveSibling(""));
            Files.write(copy, Files.readAllBytes(each));
        }
    }

    private void round(List<Tool> tools) throws IOException, InterruptedException {
        Scratch.delete(above.resolve("caches"));
        for (Tool each : tools) {
            Scratch.delete(above.resolve(each.name()));
            run(each.program(), each.begin());
            measure(each, "first");
        }
        List<Path> files = files(above.resolve("data"));
        for (int i = 0; i < files.size(); i += 100) {
            change(files.get(i));
        }
        change(Collections.max(
                files, Comparator.comparingLong(each -> each.toFile().length())));
        for (Tool each : tools) {
            measure(each, "second");
        }
    }

    private void restoreSmallFiles(List<String> reknit, int rounds) throws IOException, InterruptedException {
        Random random = new Random(1);
        for (int i = 0; i < 4_000; i++) {
            byte[] bytes = new byte[1 + random.nextInt(4_000)];
            random.nextBytes(bytes);
            Files.write(
                    Files.createDirectories(above.resolve("small/" + i % 20)).resolve("" + i), bytes);
        }
        run(reknit, "backup small --to reknit --key-variable BACKUP_KEY");
        run(List.of("restic"), "backup -r restic small");
        List<Tool> tools = List.of(
                new Tool("reknit", reknit, "", "restore reknit --of small --to restored --key-variable BACKUP_KEY"),
                new Tool("restic", List.of("restic"), "", "restore -r restic latest --target restored"));
        for (int round = 0; round < rounds; round++) {
            for (Tool each : tools) {
                measure(each, "restore");
                Files.move(above.resolve("restored"), above.resolve("restored-" + each.name() + round));
            }
        }
        tools.forEach(each -> System.out.printf(
                Locale.ROOT,
                "%s restores 4,000 small files in %.2f s%n",
                each.name(),
                median(values(each, "restore"))));
    }

    private static void change(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int half = bytes.length / 2;
        try (OutputStream out = Files.newOutputStream(file)) {
            out.write(bytes, 0, half);
            out.write(new byte[100]);
            out.write(bytes, half, bytes.length - half);
        }
    }

    private void measure(Tool tool, String which) throws IOException, InterruptedException {
        run(List.of("sync"), "-f data");
        long begun = System.nanoTime();
        run(tool.program(), tool.measured());
        values(tool, which).add((System.nanoTime() - begun) / 1e9);
        values(tool, which + " size").add(megabytes(tool.name()));
    }

    private void run(List<String> program, String words) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(Stream.concat(program.stream(), Stream.of(words.split(" ")))
                        .toList())
                .directory(above.toFile())
                .redirectErrorStream(true);
        String caches = above.resolve("caches").toString();
        builder.environment()
                .putAll(Map.of(
                        "BACKUP_KEY",
                        "benchmark = " + "A".repeat(43) + "=",
                        "RESTIC_PASSWORD",
                        "benchmark",
                        "BORG_PASSPHRASE",
                        "benchmark",
                        "XDG_STATE_HOME",
                        caches,
                        "RESTIC_CACHE_DIR",
                        caches,
                        "BORG_BASE_DIR",
                        caches));
        Process process = builder.start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(builder.command() + " failed: " + said);
        }
    }

    private void print(List<Tool> tools) throws IOException {
        System.out.printf(
                Locale.ROOT,
                "| %d files, %.0f MB | first | incremental | stored |%n|---|---|---|---|%n",
                files(above.resolve("data")).size(),
                megabytes("data"));
        for (Tool each : tools) {
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %.2f s | %.2f s | %.1f MB, then %.1f |%n",
                    each.name(),
                    median(values(each, "first")),
                    median(values(each, "second")),
                    median(values(each, "first size")),
                    median(values(each, "second size")));
        }
    }

    private List<Double> values(Tool tool, String what) {
        return figures.computeIfAbsent(tool.name() + " " + what, any -> new ArrayList<>());
    }

    static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private double megabytes(String folder) throws IOException {
        return files(above.resolve(folder)).stream()
                        .mapToLong(each -> each.toFile().length())
                        .sum()
                / 1e6;
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
