package dev.reknit.testkit;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.durable.check.CheckReport;
import dev.reknit.runtime.durable.check.RecoveryCheck;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Stores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tests that the current classes can recover a store that an earlier version has written, as {@code reknit check} does.
 * Immutable.
 *
 * <pre>{@code
 * SavedStore.in(Path.of("src/test/stores/release-7"))
 *         .accepting("unread:com.acme.Cart.coupon")
 *         .assertRecoverableBy(Cart.class, Stock.class);
 * }</pre>
 */
public final class SavedStore {
    private final Path folder;
    private final String name;
    private final @Nullable KeyProvider keys;
    private final List<String> accepted;

    private SavedStore(Path folder, String name, @Nullable KeyProvider keys, List<String> accepted) {
        this.folder = folder;
        this.name = name;
        this.keys = keys;
        this.accepted = accepted;
    }

    /** Returns the store in a folder, which is only read and may be in use. */
    public static SavedStore in(Path folder) {
        return new SavedStore(folder, Stores.DEFAULT, null, List.of());
    }

    /** Returns a copy for a store whose name in {@link Checkpointed#store} is not the default. */
    public SavedStore named(String store) {
        return new SavedStore(folder, store, keys, accepted);
    }

    /** Returns a copy that decrypts the store with the given keys. */
    public SavedStore withKeys(KeyProvider provider) {
        return new SavedStore(folder, name, provider, accepted);
    }

    /** Returns a copy that also accepts some intended differences, by the names that a failure shows. */
    public SavedStore accepting(String... differences) {
        return new SavedStore(
                folder,
                name,
                keys,
                Stream.concat(accepted.stream(), Stream.of(differences)).toList());
    }

    /**
     * Asserts that recovery would deliver every stored value. It initializes the classes, but runs none of their
     * constructors.
     *
     * @param classes all durable classes that use the store
     * @return the report, which lists what could not be checked
     * @throws AssertionError with the report, if there is a difference that is not accepted
     * @throws IllegalArgumentException if a class is not durable
     * @throws IllegalStateException if a class is not woven, or cannot be loaded
     * @throws dev.reknit.runtime.store.StoreException if there is no store, it is damaged, or a key is missing
     */
    public String assertRecoverableBy(Class<?>... classes) {
        for (Class<?> each : classes) {
            if (!each.isAnnotationPresent(Checkpointed.class)) {
                throw new IllegalArgumentException(
                        each.getName() + " is not durable. Pass only classes that are annotated with @Checkpointed");
            }
        }
        CheckReport report = new CheckReport(accepted);
        try (Folder files = RecoveryCheck.pin(folder)) {
            new RecoveryCheck(List.of(classes), any -> null, name, report).check(files, keys);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        String text = String.join("\n", report.lines("accepting(\"%s\")"));
        if (!report.passes()) {
            throw new AssertionError("The store in " + folder + " differs from the given classes:\n" + text);
        }
        return text;
    }
}
