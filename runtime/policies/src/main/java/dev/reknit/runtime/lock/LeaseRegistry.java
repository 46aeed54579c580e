package dev.reknit.runtime.lock;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Services;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.config.TestSettings;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.internal.KeyedLockNames;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.Locations;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The locks and leaderships of an environment. Opens the {@link LeaseStore} that the properties under
 * {@code reknit.locks} select when it is first needed. A test keeps its locks in memory unless it has
 * configured a store itself. Thread-safe.
 */
public final class LeaseRegistry implements AutoCloseable {
    private static final String PREFIX = "reknit.locks.";
    private static final String TYPE = "type";
    private static final String FOLDER = "folder";

    private final Environment environment;

    /** Chooses the lock store if none is configured; its choice can depend on the object stores that are bound. */
    private final DefaultLocation defaultLocation;

    /**
     * The locks by name, held weakly. Each lock references its own key, and is itself referenced by its holder and its
     * waiters, so only idle locks are garbage collected.
     */
    private final Map<String, WeakReference<NamedLock>> locks = new WeakHashMap<>();

    private final Map<String, Leadership> leaderships = new ConcurrentHashMap<>();

    /**
     * The highest tokens passed to {@link #goOnAbove}, by {@link KeyedLockNames#tokenName}: all keyed locks share one
     * entry.
     */
    private final Map<String, Long> highestSeenTokens = new ConcurrentHashMap<>();

    private final Set<TransactionWatch> watches = new CopyOnWriteArraySet<>();
    private final StoresInUse inUse = new StoresInUse();
    private volatile @Nullable LeaseStore store;

    /**
     * Whether the lock store was supplied through {@link #use}. If so, the configured store must not replace it after
     * it is closed, because other processes do not acquire their locks in the configured store.
     */
    private boolean wasSupplied;

    /**
     * The hook that runs at JVM exit. It is registered only while the lock store is open, so that the application can
     * be unloaded after the store is closed.
     */
    private @Nullable ExitHook exitHook;

    /** Set by {@link #isolate}; null outside of tests. */
    private volatile @Nullable Predicate<Setting> isOfTest;

    private LeaseRegistry(Environment environment) {
        this.environment = environment;
        this.defaultLocation = new DefaultLocation(environment);
    }

    /** Returns the registry of an environment. */
    public static LeaseRegistry of(Environment environment) {
        return environment.part(LeaseRegistry.class, LeaseRegistry::new);
    }

    /**
     * Uses a lock store instead of the configured one, and closes it with this registry.
     *
     * @throws IllegalStateException if there is one already
     */
    public synchronized void use(LeaseStore other) {
        if (store != null) {
            throw new IllegalStateException(
                    "A lock store is already in use. Set it before the first call that needs one");
        }
        store = other;
        defaultLocation.closed();
        wasSupplied = true;
    }

    /**
     * Keeps a test from using the application's lock store.
     *
     * @param isOwn tests whether the test, and not the application, has made a setting
     * @hidden Internal; not part of the API.
     */
    public void isolate(Predicate<Setting> isOwn) {
        isOfTest = isOwn;
    }

    /**
     * Opens the lock store now, so that a missing or wrong setting fails the start of the application.
     *
     * @hidden Internal; not part of the API.
     */
    public synchronized void prepare(@Nullable ClassLoader loader) {
        try {
            LeaseStore _ = store(loader);
        } catch (RefusedCallException | IllegalArgumentException misconfigured) {
            throw misconfigured;
        } catch (RuntimeException unavailable) {
            // The first call tries again, and reports the outage.
        }
    }

    /**
     * Registers a kind of transaction, so that a lock acquired in one is held until it ends. Idempotent.
     *
     * @hidden Internal; not part of the API.
     */
    public void watch(TransactionWatch transactions) {
        watches.add(transactions);
    }

    /**
     * Records that the application has bound an object store, because by default locks are kept on the server of such a
     * store. Never blocks.
     *
     * @param locks opens a lock store on the object store's server; null for a local store
     * @throws IllegalStateException if the locks are in use, and would have to move to that server
     * @hidden Internal; not part of the API.
     */
    public void storeBound(String name, @Nullable Function<Map<String, String>, LeaseStore> locks) {
        defaultLocation.storeBound(name, locks);
    }

    StoresInUse storesInUse() {
        return inUse;
    }

    Set<TransactionWatch> watches() {
        return watches;
    }

    /**
     * Ensures that future fencing tokens of a lease exceed the given token, which an object store has seen and which
     * may come from another lock store.
     *
     * @hidden Internal; not part of the API.
     */
    public void goOnAbove(String lease, long token) {
        highestSeenTokens.merge(lease, token, Math::max);
    }

    /** Returns the highest token that was passed to {@link #goOnAbove}; 0 if there is none. */
    long highestSeenToken(String lease) {
        return highestSeenTokens.getOrDefault(KeyedLockNames.tokenName(lease), 0L);
    }

    /** Returns whether {@link #lock} need not open the store. Never blocks. */
    boolean isOpen() {
        return store != null;
    }

    /** Returns whether the store is open, and answers without I/O. Never blocks. */
    boolean isInMemory() {
        return store instanceof MemoryLeaseStore;
    }

    synchronized NamedLock lock(String name, @Nullable ClassLoader loader) {
        String lease = "lock " + name;
        WeakReference<NamedLock> entry = locks.get(lease);
        NamedLock known = entry == null ? null : entry.get();
        if (known == null) {
            known = new NamedLock(lease, store(loader), environment);
            locks.remove(lease); // Remove the entry first, because put would keep the old, weakly held key object.
            locks.put(lease, new WeakReference<>(known));
        }
        return known;
    }

    Leadership leadership(String name, @Nullable ClassLoader loader) {
        Leadership known = leaderships.get(name);
        return known != null ? known : newLeadership(name, loader);
    }

    private synchronized Leadership newLeadership(String name, @Nullable ClassLoader loader) {
        Leadership known = leaderships.get(name);
        if (known == null) {
            known = new Leadership("leader " + name, store(loader), environment);
            leaderships.put(name, known);
        }
        return known;
    }

    private LeaseStore store(@Nullable ClassLoader loader) {
        LeaseStore known = store;
        if (known == null) {
            known = open(loader);
            store = known;
            if (!(known instanceof MemoryLeaseStore)) {
                environment.publish(RuntimeCode.LOCK_STORE_OPENED.with(known));
            }
        }
        if (environment == Environment.system() && exitHook == null) {
            exitHook = ExitHook.add("reknit-leases", this::resignAll);
        }
        return known;
    }

    /**
     * Returns the properties under {@code reknit.locks} of all lock store types that a class loader sees.
     *
     * @hidden Internal; not part of the API.
     */
    public static Set<String> words(@Nullable ClassLoader loader) {
        Set<String> words = new TreeSet<>(List.of(TYPE, FOLDER));
        Services.of(LeaseStoreProvider.class, loader).forEach(each -> words.addAll(each.words()));
        return words;
    }

    /** Opens the store that the settings select: the default one, a folder, or that of a provider. */
    private LeaseStore open(@Nullable ClassLoader loader) {
        if (wasSupplied) {
            throw new IllegalStateException("The lock store that was passed to LeaseRegistry.use is closed. "
                    + "Pass a new one, or call Reknit.shutdown() after the last call that needs a lock");
        }
        environment.configuration().checkKeys("the lock store", PREFIX, words(loader), loader);
        Map<String, LeaseStoreProvider> providers = new TreeMap<>();
        Services.of(LeaseStoreProvider.class, loader).forEach(each -> providers.putIfAbsent(each.type(), each));
        Map<String, Setting> configured = environment.configuration().named(PREFIX, words(loader), loader);
        boolean isInPlainTest = isOfTest == null && environment == Environment.system() && TestSettings.areRunning();
        Predicate<Setting> isOwn = isInPlainTest ? TestSettings::isOfRunningTest : isOfTest;
        if (isOwn != null) {
            configured = TestSettings.of(configured, isOwn);
            // The type folder alone would select the application's locks in the home folder.
            if (!TestSettings.hasLocation(configured)) {
                return new MemoryLeaseStore(environment.clock());
            }
        }
        Setting type = configured.get(TYPE);
        Setting folder = configured.get(FOLDER);
        if (type == null) {
            refuseSettingsThatNeedType(configured, providers.keySet());
        }
        Map<String, String> settings = new HashMap<>();
        configured.forEach(
                (property, setting) -> settings.put(property, setting.value().strip()));
        if (type == null && folder == null && environment == Environment.system()) {
            return defaultLocation.open(providers, settings, loader);
        }
        if (type == null || type.value().strip().equals(FOLDER)) {
            return ofThisMachine(folder, /* isAskedFor= */ type != null);
        }
        LeaseStoreProvider provider = providers.get(type.value().strip());
        if (provider == null) {
            throw new SettingException(
                    type,
                    "allowed: " + FOLDER + (providers.isEmpty() ? "" : ", ") + String.join(", ", providers.keySet()));
        }
        LeaseStore opened = provider.open(settings, loader);
        return opened != null ? opened : ofThisMachine(folder, /* isAskedFor= */ false);
    }

    /** Without a type, only the folder and the length of the lease have a meaning. */
    private static void refuseSettingsThatNeedType(Map<String, Setting> configured, Set<String> types) {
        configured.forEach((property, setting) -> {
            if (!property.equals(FOLDER) && !property.equals("lease")) {
                throw new SettingException(
                        setting, "has no effect without " + PREFIX + TYPE + ". Set that to one of " + types);
            }
        });
    }

    /**
     * Returns a store in the configured folder, or else in the default one. Without a configured folder, a test
     * environment gets a store in memory, unless the type {@code folder} was asked for.
     */
    private LeaseStore ofThisMachine(@Nullable Setting folder, boolean isAskedFor) {
        if (folder != null) {
            try {
                return new FolderLeaseStore(Locations.path(folder.value().strip()));
            } catch (LocationException e) {
                throw new SettingException(folder, e.reason());
            }
        }
        return isAskedFor || (environment == Environment.system() && isOfTest == null)
                ? DefaultLocation.onThisMachine()
                : new MemoryLeaseStore(environment.clock());
    }

    /** Resigns all leaderships. Each is released as soon as no call runs under it. */
    private synchronized void resignAll() {
        for (Leadership each : leaderships.values()) {
            try {
                each.close();
            } catch (RuntimeException expires) {
                // If the release fails, the lease simply expires.
            }
        }
    }

    /**
     * Gives up leaderships and closes the store. Running calls keep their leases, and the store stays open until they
     * have ended. A configured store is reopened when it is needed again.
     */
    @Override
    public synchronized void close() {
        if (exitHook != null) {
            exitHook.remove();
            exitHook = null;
        }
        resignAll();
        defaultLocation.closed();
        leaderships.clear();
        locks.clear();
        if (store != null) {
            inUse.close(store);
            store = null;
        }
    }
}
