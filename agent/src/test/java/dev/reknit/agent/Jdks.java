package dev.reknit.agent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;

/** The JDKs that tests run applications with: this one, and the newest one that is installed next to it. */
final class Jdks {
    private Jdks() {}

    /** Returns both homes in the slow tier. Otherwise only the newest, since all other tests use this JDK. */
    static Stream<Path> homes() throws IOException {
        List<Path> all = all().toList();
        return all.stream().skip(Boolean.getBoolean("reknit.slow") ? 0 : all.size() - 1);
    }

    /** {@code -Dreknit.newest.jdk=PATH} names the second. */
    private static Stream<Path> all() throws IOException {
        Path own = Path.of(System.getProperty("java.home")).toRealPath();
        String named = System.getProperty("reknit.newest.jdk", "");
        if (!named.isEmpty()) {
            return Stream.of(own, Path.of(named));
        }
        try (Stream<Path> beside = Files.list(own.getParent())) {
            return beside
                    .filter(each -> feature(each) > Runtime.version().feature())
                    .max(Comparator.comparingInt(Jdks::feature))
                    .map(newest -> Stream.of(own, newest))
                    .orElseGet(() -> Stream.of(own))
                    .toList()
                    .stream();
        }
    }

    private static int feature(Path home) {
        Path release = home.resolve("release");
        if (!Files.isRegularFile(release)) {
            return 0;
        }
        try (var in = Files.newBufferedReader(release)) {
            Properties properties = new Properties();
            properties.load(in);
            String version = properties.getProperty("JAVA_VERSION", "0").replace("\"", "");
            return Runtime.Version.parse(version).feature();
        } catch (IOException | IllegalArgumentException unreadable) {
            return 0;
        }
    }
}
