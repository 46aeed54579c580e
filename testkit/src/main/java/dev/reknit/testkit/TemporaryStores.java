package dev.reknit.testkit;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.internal.FileOperations;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.StoreRedirection;
import dev.reknit.runtime.store.Stores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Redirects the stores of an environment to temporary folders, which are created on first use, and keeps its locks in
 * memory. Thread-safe.
 */
final class TemporaryStores implements AutoCloseable {
    private final Stores stores;
    private final Map<String, Path> folders = new ConcurrentHashMap<>();

    /** Redirects all stores and locks, except those whose location is among the test's own settings. */
    TemporaryStores(Environment environment, Predicate<Setting> isOfTest) {
        stores = Stores.of(environment);
        stores.redirect(new StoreRedirection(isOfTest, (name, settings) -> true, this::folder));
        LeaseRegistry.of(environment).isolate(isOfTest);
    }

    Path folder(String store) {
        return folders.computeIfAbsent(store, _ -> create());
    }

    private static Path create() {
        try {
            return Files.createTempDirectory("reknit-test-");
        } catch (IOException failure) {
            throw new UncheckedIOException("Cannot create a temporary store; check java.io.tmpdir", failure);
        }
    }

    /** Closes the stores and deletes them. */
    @Override
    public void close() {
        stores.close();
        for (Path folder : folders.values()) {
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
