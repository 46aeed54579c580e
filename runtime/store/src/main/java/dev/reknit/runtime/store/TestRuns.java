package dev.reknit.runtime.store;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.TestSettings;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.internal.FileOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps a JVM that runs tests away from the application's stores and locks. Each store gets a temporary folder, unless
 * the test has set its location in code.
 *
 * @hidden Internal; not part of the API.
 */
public final class TestRuns {
    private static final Map<String, Path> FOLDERS = new ConcurrentHashMap<>();
    private static final AtomicBoolean DELETES_AT_EXIT = new AtomicBoolean();

    private TestRuns() {}

    /** Begins the redirection, which outlasts the tests, as do their static fields and threads. */
    public static void begin() {
        TestSettings.beginTests();
        Stores.redirectByDefault(temporaryStores(TestSettings::isOfRunningTest));
    }

    static StoreRedirection temporaryStores(Predicate<Setting> isOfTest) {
        return new StoreRedirection(
                isOfTest, (_, _) -> true, name -> FOLDERS.computeIfAbsent(name, _ -> createFolder()));
    }

    private static Path createFolder() {
        try {
            if (!DELETES_AT_EXIT.getAndSet(true)) {
                var _ = ExitHook.add("reknit-test-stores", TestRuns::deleteFolders);
            }
            return Files.createTempDirectory("reknit-test-");
        } catch (IOException failure) {
            throw new UncheckedIOException("Cannot create a temporary store; check java.io.tmpdir", failure);
        }
    }

    private static void deleteFolders() {
        Stores.of(Environment.system()).close();
        for (Path folder : FOLDERS.values()) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
                    FileOperations.delete(each);
                }
            } catch (IOException failure) {
                throw new UncheckedIOException("Cannot delete the temporary store " + folder, failure);
            }
        }
    }
}
