package dev.reknit.runtime.lock;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.internal.SetupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the lock store if none is configured. It prefers the database or cluster behind a store of durable objects,
 * so that instances that share that store also share their locks. There is no other default: only the user knows
 * whether all processes are on one machine.
 */
final class DefaultLocation {
    /** Orders store names deterministically, because every instance must choose the same store. */
    private static final Comparator<String> DEFAULT_FIRST =
            Comparator.comparing((String name) -> !name.equals("default")).thenComparing(Comparator.naturalOrder());

    private final Environment environment;

    /**
     * The object stores that the application has bound, by name. The function opens a lock store on that store's
     * server, given the settings; it is empty for a local store.
     */
    private final Map<String, Optional<Function<Map<String, String>, LeaseStore>>> bound = new ConcurrentHashMap<>();

    /**
     * The name of the object store whose server holds the locks; null while no lock store from {@link #open} is in use.
     */
    private volatile @Nullable String followed;

    DefaultLocation(Environment environment) {
        this.environment = environment;
    }

    /** As {@link LeaseRegistry#storeBound}. */
    void storeBound(String name, @Nullable Function<Map<String, String>, LeaseStore> locks) {
        String current = followed;
        if (locks != null && current != null && DEFAULT_FIRST.compare(name, current) <= 0) {
            throw new IllegalStateException("Store " + name + " would take the locks over from store " + current
                    + ", where they are in use. Bind it before the first call that needs a lock, or set"
                    + " reknit.locks.type");
        }
        bound.put(name, Optional.ofNullable(locks));
    }

    /** Forgets the choice, because the registry has closed or replaced the lock store. */
    void closed() {
        followed = null;
    }

    /**
     * Opens the lock store of the first bound or configured object store that has one.
     *
     * @throws RefusedCallException if none has
     */
    LeaseStore open(
            Map<String, LeaseStoreProvider> providers, Map<String, String> settings, @Nullable ClassLoader loader) {
        Map<String, String> types = environment.configuration().storeTypes(loader);
        Set<String> names = new TreeSet<>(DEFAULT_FIRST);
        names.addAll(types.keySet());
        names.addAll(bound.keySet());
        for (String name : names) {
            LeaseStoreProvider provider = providers.get(types.getOrDefault(name, ""));
            Optional<Function<Map<String, String>, LeaseStore>> boundOpener = bound.get(name);
            LeaseStore shared = null;
            if (boundOpener != null) {
                shared = boundOpener.map(each -> each.apply(settings)).orElse(null);
            } else if (provider != null) {
                shared = provider.openWithStore(name, settings, loader);
            }
            if (shared != null) {
                followed = name;
                return shared;
            }
        }
        throw refusal("@Locked and @LeaderOnly need a lock store that all instances share. Set"
                + " reknit.locks.type = jdbc, with the dependency reknit-jdbc, for several machines or containers, or"
                + " reknit.locks.type = folder for the processes of one machine");
    }

    /** Returns a refusal whose cause marks it as a failed set-up, so that no policy handles it. */
    private static RefusedCallException refusal(String message) {
        RefusedCallException refusal = new RefusedCallException(message);
        refusal.initCause(new SetupException(message, null));
        return refusal;
    }

    /** Returns the store for the type {@code folder}. It is not in the temporary folder, which cleaners empty. */
    static LeaseStore onThisMachine() {
        Path home = Path.of(System.getProperty("user.home", ""));
        FolderLeaseStore inHome = new FolderLeaseStore(home.resolve(".reknit").resolve("locks" + machineSuffix()));
        if (!home.isAbsolute() || !Files.isDirectory(home) || !inHome.isUsable()) {
            throw refusal("The locks cannot be kept in the home folder " + home
                    + ", which is missing or read-only. Set reknit.locks.folder to a folder that all processes share");
        }
        return inHome;
    }

    /**
     * Returns a suffix that identifies this machine, so that machines that mount the same home folder keep separate
     * locks.
     */
    private static String machineSuffix() {
        try {
            String id = Files.readString(Path.of("/etc/machine-id")).strip();
            return id.isEmpty() ? "" : "-" + Integer.toHexString(id.hashCode());
        } catch (IOException none) {
            return "";
        }
    }
}
