package dev.reknit.launcher;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.UniqueId;

/**
 * The file in which all JVMs of a run of {@code .ci/slow} record their cases. The script reads it too. A line has these
 * fields, separated by tabs: status, Maven execution, unique ID, milliseconds, name and failure.
 */
final class Results {
    enum Status {
        STARTED,
        PASSED,
        SKIPPED,
        FAILED,
        /** The failure of a class, a sweep or a part of a case. */
        ERROR,
        /** The end of a sweep, which is then not started again. */
        SWEPT
    }

    private final String execution;
    private final Set<String> finished;

    /** Stays open, so that the script can cut off an interrupted JVM by replacing the file. */
    private final OutputStream file;

    Results(Path path, String execution) {
        this.execution = execution;
        try {
            file = new FileOutputStream(path.toFile(), true);
            finished = new String(Files.readAllBytes(path), StandardCharsets.UTF_8)
                    .lines()
                    .map(each -> each.split("\t", -1))
                    .filter(fields -> fields.length > 3 && fields[1].equals(execution))
                    .filter(fields -> !fields[0].equals(Status.STARTED.name()))
                    .map(fields -> fields[2])
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the test had a result when this JVM started. */
    boolean has(UniqueId test) {
        return finished.contains(field(test));
    }

    /** Appends the line by a single write, so that the lines of several JVMs do not mix. */
    void add(Status status, UniqueId test, long millis, String name, String failure) {
        String line = Stream.of(status, execution, test, millis, name, failure)
                .map(Results::field)
                .collect(Collectors.joining("\t", "", "\n"));
        try {
            file.write(line.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String field(Object value) {
        return value.toString().replaceAll("[\\s\\p{Cntrl}]+", " ");
    }
}
