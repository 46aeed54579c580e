package dev.reknit.combined;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Where the objects of a test live. By default they are called directly, and their store is a folder. */
interface Place {
    Place FOLDER = new Place() {};

    /** Called once, with the loader of the generated classes. */
    default void start(ClassLoader generated) {}

    /** Returns the settings of the store, given an unused folder. */
    default Map<String, String> store(Path folder) {
        return Map.of("folder", folder.resolve("store").toString(), "segmentBytes", "65536");
    }

    /** Returns the settings of a store with what a crash at this moment would leave. */
    default Map<String, String> crash(Path folder) throws IOException {
        Path store = folder.resolve("store");
        while (true) { // A copy is repeated if a background task has changed the store meanwhile.
            Path copy = Files.createTempDirectory(folder, "crashed");
            try {
                Map<Path, String> before = versions(store);
                for (Path each : before.keySet()) {
                    Files.copy(each, copy.resolve(folder.relativize(each)));
                }
                if (before.equals(versions(store))) {
                    return store(copy);
                }
            } catch (NoSuchFileException | UncheckedIOException renamed) {
                if (!Files.isDirectory(store)) {
                    throw renamed;
                }
            }
        }
    }

    private static Map<Path, String> versions(Path folder) throws IOException {
        Map<Path, String> versions = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path each : files.toList()) {
                versions.put(each, Files.size(each) + " " + Files.getLastModifiedTime(each));
            }
        }
        return versions;
    }

    default boolean isShared() {
        return false;
    }

    /** Returns the object through which callers reach a subject. */
    default Subject expose(Subject subject) {
        return subject;
    }

    /** Runs within each blocking attempt. */
    default void attempting(String method) {}

    /** Returns and deletes what the attempts have committed to a database; empty if there is none. */
    default Optional<String> takeRows() {
        return Optional.empty();
    }
}
