package dev.reknit.agent;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The JDKs that tests run applications with: this one, and JDK 17 if it is installed. */
final class Jdks {
    private Jdks() {}

    /** Returns both homes in the slow tier. Otherwise only the oldest, since all other tests use this JDK. */
    static Stream<Path> homes() {
        Path own = Path.of(System.getProperty("java.home"));
        Path older = Path.of(System.getProperty("reknit.test.olderJava", "none"));
        if (!Files.isDirectory(older)) {
            return Stream.of(own);
        }
        return Boolean.getBoolean("reknit.slow") ? Stream.of(own, older) : Stream.of(older);
    }
}
