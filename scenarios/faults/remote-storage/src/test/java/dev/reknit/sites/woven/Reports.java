package dev.reknit.sites.woven;

import dev.reknit.BackedUp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/** A program that deletes its reports, and then fails. */
public final class Reports {
    private Reports() {}

    public static void main(String[] arguments) throws IOException {
        try {
            deleteAll();
        } catch (CancellationException intended) {
            System.out.println(intended.getMessage());
        }
    }

    @BackedUp("reports")
    static void deleteAll() throws IOException {
        try (Stream<Path> listed = Files.list(Path.of("reports"))) {
            List<Path> files = listed.toList();
            for (Path each : files) {
                Files.delete(each);
            }
            throw new CancellationException("deleted " + files.size());
        }
    }
}
