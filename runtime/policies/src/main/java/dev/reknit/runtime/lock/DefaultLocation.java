package dev.reknit.runtime.lock;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.RuntimeCode;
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
 * so that instances that share that store also share their locks. Otherwise it uses a folder that is not subject to the
 * cleanup of temporary files.
 *
 * <p>In both cases, each lock is also taken in the temporary folder, if that is usable. Earlier versions lock only
 * there, and it is the only place that all of a user's processes on a machine share, whichever store they have chosen.
 */
final class DefaultLocation {
    /** Orders store names deterministically, because every instance must choose the same store. */
    private static final Comparator<String> DEFAULT_FIRST =
            Comparator.comparing((String name) -> !name.equals("default")).thenComparing(Comparator.naturalOrder());

    /** Stands for the name of an object store if the locks are in a local folder. */
    private static final String THIS_MACHINE = "";

    private final Environment environment;

    /**
     * The object stores that the application has bound, by name. The function opens a lock store on that store's
     * server, given the settings; it is empty for a local store.
     */
    private final Map<String, Optional<Function<Map<String, String>, LeaseStore>>> bound = new ConcurrentHashMap<>();

    /**
     * The name of the object store whose server holds the locks, or {@link #THIS_MACHINE}; null while no lock store
     * from {@link #open} is in use.
     */
    private volatile @Nullable String followed;

    private volatile boolean outdated;

    DefaultLocation(Environment environment) {
        this.environment = environment;
    }

    /** As {@link LeaseRegistry#storeBound}. */
    void storeBound(String name, @Nullable Function<Map<String, String>, LeaseStore> locks) {
        bound.put(name, Optional.ofNullable(locks));
        String current = followed;
        if (locks == null || current == null) {
            return;
        }
        boolean takesPrecedence = current.equals(THIS_MACHINE) || DEFAULT_FIRST.compare(name, current) <= 0;
        if (takesPrecedence) {
            outdated = true;
        }
    }

    /** Returns whether a store that was bound after the lock store was chosen would lead to a different choice. */
    boolean isOutdated() {
        return outdated;
    }

    /** Forgets the choice, because the registry has closed or replaced the lock store. */
    void closed() {
        followed = null;
        outdated = false;
    }

    /** Opens the lock store of the first bound or configured object store that has one, or else a local folder. */
    LeaseStore open(
            Map<String, LeaseStoreProvider> providers, Map<String, String> settings, @Nullable ClassLoader loader) {
        followed = THIS_MACHINE;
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
                return paired(shared);
            }
        }
        return onThisMachine();
    }

    LeaseStore onThisMachine() {
        Path home = Path.of(System.getProperty("user.home", ""));
        FolderLeaseStore inHome = new FolderLeaseStore(home.resolve(".reknit").resolve("locks" + machineSuffix()));
        if (home.isAbsolute() && Files.isDirectory(home) && inHome.isUsable()) {
            return paired(inHome);
        }
        FolderLeaseStore temporary = temporary();
        environment.publish(RuntimeCode.LOCK_FOLDER_TEMPORARY.with(temporary));
        return temporary;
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

    /**
     * Pairs a lock store with the temporary folder, if that folder is usable. If it is read-only, no other process can
     * hold a lock there either, so no pairing is needed.
     */
    private static LeaseStore paired(LeaseStore main) {
        FolderLeaseStore temporary = temporary();
        return temporary.isUsable() ? new PairedLeaseStore(temporary, main) : main;
    }

    private static FolderLeaseStore temporary() {
        return new FolderLeaseStore(
                Path.of(System.getProperty("java.io.tmpdir"), "reknit-locks-" + System.getProperty("user.name")));
    }
}
