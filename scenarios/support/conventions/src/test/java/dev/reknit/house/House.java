package dev.reknit.house;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The source tree. */
final class House {
    private static final Set<String> NOT_SOURCES = Set.of("target", ".git", ".idea", "demo-work");

    private House() {}

    /** A text file, with its slash-separated path from the root. */
    record Source(String path, List<String> lines) {
        String name() {
            return path.substring(path.lastIndexOf('/') + 1);
        }

        String directory() {
            return path.substring(0, path.lastIndexOf('/') + 1);
        }

        String text() {
            return String.join("\n", lines);
        }
    }

    /** The directory of the parent project. */
    static Path root() {
        Path at = Path.of("").toAbsolutePath();
        while (!Files.isDirectory(at.resolve(".mvn"))) {
            at = at.getParent();
            if (at == null) {
                throw new IllegalStateException("run this within the source tree; it is found by its .mvn directory");
            }
        }
        return at;
    }

    /** Returns the files whose names have one of these suffixes. */
    static List<Source> sources(String... ends) {
        return sources(path -> List.of(ends).stream().anyMatch(path::endsWith));
    }

    /** The files whose paths match. */
    static List<Source> sources(Predicate<String> selected) {
        Path root = root();
        List<Source> found = new ArrayList<>();
        try {
            Files.walkFileTree(root, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                    return NOT_SOURCES.contains(directory.getFileName().toString())
                            ? FileVisitResult.SKIP_SUBTREE
                            : FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    String path = root.relativize(file).toString().replace('\\', '/');
                    if (selected.test(path)) {
                        found.add(new Source(path, Files.readAllLines(file, StandardCharsets.UTF_8)));
                    }
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return found;
    }
}
