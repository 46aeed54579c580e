package dev.reknit.testkit;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.durable.check.CheckReport;
import dev.reknit.runtime.durable.check.RecoveryCheck;
import dev.reknit.runtime.durable.check.RecoveryTrial;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tests that the current classes can recover a store that an earlier version has written, either as {@code reknit check}
 * does, or by {@linkplain #assertRecovers recovering a copy}. Immutable.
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
    private final Map<Class<?>, Function<@Nullable Object, ?>> factories;

    private SavedStore(
            Path folder,
            String name,
            @Nullable KeyProvider keys,
            List<String> accepted,
            Map<Class<?>, Function<@Nullable Object, ?>> factories) {
        this.factories = factories;
        this.folder = folder;
        this.name = name;
        this.keys = keys;
        this.accepted = accepted;
    }

    /** Returns the store in a folder, which is only read and may be in use. */
    public static SavedStore in(Path folder) {
        return new SavedStore(folder, Stores.DEFAULT, null, List.of(), Map.of());
    }

    /** Returns a copy for a store whose name in {@link Checkpointed#store} is not the default. */
    public SavedStore named(String store) {
        return new SavedStore(folder, store, keys, accepted, factories);
    }

    /** Returns a copy that decrypts the store with the given keys. */
    public SavedStore withKeys(KeyProvider provider) {
        return new SavedStore(folder, name, provider, accepted, factories);
    }

    /** Returns a copy that also accepts some intended differences, by the names that a failure shows. */
    public SavedStore accepting(String... differences) {
        return new SavedStore(
                folder,
                name,
                keys,
                Stream.concat(accepted.stream(), Stream.of(differences)).toList(),
                factories);
    }

    /**
     * Returns a copy whose {@link #assertRecovers} constructs the objects of a keyed class with a factory, such as
     * {@code (String id) -> new Cart(id, prices)}. The factory receives each stored key, with the type of the key field.
     */
    @SuppressWarnings("unchecked") // A factory for another type of key throws ClassCastException.
    public <K, T> SavedStore constructing(Class<T> type, Function<K, ? extends T> factory) {
        Map<Class<?>, Function<@Nullable Object, ?>> more = new HashMap<>(factories);
        more.put(type, (Function<@Nullable Object, ?>) factory);
        return new SavedStore(folder, name, keys, accepted, Map.copyOf(more));
    }

    /** Returns a copy whose {@link #assertRecovers} constructs the object of a class without a key with a factory. */
    public <T> SavedStore constructing(Class<T> type, Supplier<? extends T> factory) {
        return constructing(type, noKey -> factory.get());
    }

    /**
     * Recovers every object from a temporary copy of the store, and asserts that each stored value has arrived. It runs
     * constructors, {@link dev.reknit.AfterRecovery} methods and pending calls. No outbox delivers, no workflow resumes,
     * and nothing is shipped or backed up. All other stores are empty meanwhile.
     *
     * @param classes the durable classes that use the store, besides those that were passed to {@code constructing}
     * @return the report
     * @throws AssertionError with the report, if there is a difference that is not accepted
     * @throws IllegalArgumentException if a class is not durable, or has neither a factory nor a constructor that takes
     *     only its key
     * @throws IllegalStateException if a class is not woven, or cannot be loaded
     * @throws dev.reknit.runtime.store.StoreException if there is no store, it is damaged, or a key is missing
     */
    public String assertRecovers(Class<?>... classes) {
        List<Class<?>> all =
                Stream.concat(Stream.of(classes), factories.keySet().stream()).toList();
        requireDurable(all);
        CheckReport report = new CheckReport(accepted);
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        try (Folder files = RecoveryCheck.pin(folder);
                Environment.Binding isolated = environment.bind();
                TemporaryStores stores = new TemporaryStores(environment, _ -> false)) {
            try {
                new RecoveryTrial(all, factories, name, report).run(files, stores.folder(name), keys);
            } finally {
                Reknit.shutdown(environment);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return assertPasses(report);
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
        requireDurable(List.of(classes));
        CheckReport report = new CheckReport(accepted);
        try (Folder files = RecoveryCheck.pin(folder)) {
            new RecoveryCheck(List.of(classes), _ -> null, name, report).check(files, keys);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return assertPasses(report);
    }

    private static void requireDurable(List<Class<?>> classes) {
        for (Class<?> each : classes) {
            if (!each.isAnnotationPresent(Checkpointed.class)) {
                throw new IllegalArgumentException(
                        each.getName() + " is not durable. Pass only classes that are annotated with @Checkpointed");
            }
        }
    }

    private String assertPasses(CheckReport report) {
        String text = String.join("\n", report.lines("accepting(\"%s\")"));
        if (!report.passes()) {
            throw new AssertionError("The store in " + folder + " differs from the given classes:\n" + text);
        }
        return text;
    }
}
