package dev.reknit.alerts;

import dev.reknit.samples.postgres.SkippedTests;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Finds or installs Prometheus's {@code promtool}, and runs it. */
final class Promtool {
    private static final Path UNPACKED = Path.of("target", "promtool").toAbsolutePath();

    /**
     * Unpacks Debian's package, because installing it would start a server. The package of conda-forge lacks
     * the tool.
     */
    private static final String INSTALL = """
            download() { apt-get download promtool || apt-get download prometheus; }
            { download || { apt-get update && download; }; } && dpkg-deb -x *.deb . && rm *.deb
            """;

    private Promtool() {}

    /** Returns whether the tests should run, and reports on the build's console if they are skipped. */
    static boolean isExpected() throws InterruptedException {
        try {
            return Boolean.getBoolean("reknit.slow")
                    || "required".equals(System.getenv("REKNIT_PROMTOOL"))
                    || Files.isExecutable(program());
        } catch (IOException none) {
            SkippedTests.report("promtool", "Put it on the PATH. Installing it failed: " + none.getMessage());
            return false;
        }
    }

    /** Runs a test of rules, and throws the tool's output if it fails. */
    static void test(Path folder, String yaml) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("test.yml"), yaml);
        run(folder, program().toString(), "test", "rules", "test.yml");
    }

    private static Path program() throws IOException, InterruptedException {
        Path program = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(each -> Path.of(each, "promtool"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(UNPACKED.resolve("usr/bin/promtool"));
        if (!Files.isExecutable(program)) {
            run(Files.createDirectories(UNPACKED), "sh", "-c", INSTALL);
        }
        return program;
    }

    private static void run(Path folder, String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(output);
        }
    }
}
