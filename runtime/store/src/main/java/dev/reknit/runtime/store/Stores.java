package dev.reknit.runtime.store;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Services;
import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.config.StorageKeys;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.ClosedOnShutdown;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.internal.Internal;
import dev.reknit.runtime.internal.Providers;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.lifecycle.StoreClosings;
import dev.reknit.runtime.time.SystemTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The stores of an environment, by name. Unless a store was bound to the name, it is opened on first use from
 * {@code reknit.store.<name>.…} ({@code docs/reference/configuration.md}). Later configuration changes do not affect
 * it. The application's stores stay open until shutdown. Thread-safe.
 */
public final class Stores implements AutoCloseable, ClosedOnShutdown {
    /** The name of the store that is used where none is named. */
    public static final String DEFAULT = "default";

    private static final String TYPE = "type";
    private static final String ON_FAILURE = "onFailure";
    private static final String JOIN = "joinTransactions";
    private static final String SKIP_ENTRIES = "skipEntries";
    private static final String ACCEPT_LOSS = "acceptLoss";
    private static final String BACKUP_TO = "backup.to";
    private static final String NEEDS_SHIPPING =
            "needs reknit-shipping. Add it to the dependencies, and keep its classes if a tool shrinks the jar";

    /** Null unless this JVM runs tests. */
    private static volatile @Nullable StoreRedirection defaultRedirection;

    private final Environment environment;
    private final UnusedSettings unusedSettings;

    // A name refers to one of three kinds of store, each with its own map: an ordinary store, one that several
    // processes share, or a replicated one.

    /**
     * The ordinary stores, which {@link #named} opens from the configuration or {@link #bind} supplies. The stores of
     * single objects of a shared store are registered here too, by {@link #add} and {@link #addMovable}.
     */
    private final Map<String, Store> ordinary = new LinkedHashMap<>();

    /** The results of {@link #shared(String, ClassLoader)}, by name; empty for a store that is not shared. */
    private final Map<String, Optional<SharedStore>> shared = new HashMap<>();

    /** The results of {@link #replicated(String, ClassLoader)}, by name; empty for a store that is not replicated. */
    private final Map<String, Optional<ReplicatedStore>> replicated = new HashMap<>();

    /** The setting {@code onFailure} of each shared store, which applies to the stores of its objects. */
    private final Map<String, OnFailure> sharedOnFailure = new ConcurrentHashMap<>();
    /** The setting {@code joinTransactions} of each store. */
    private final Map<String, Boolean> joinsByName = new ConcurrentHashMap<>();

    /** The names of the open stores that the application has bound. */
    private final Set<String> bound = new HashSet<>();

    /**
     * The names whose bound stores were shut down. These names must be bound again, because opening them from the
     * configuration would yield different, empty stores.
     */
    private final Set<String> toBindAgain = new HashSet<>();

    /** The names that had a configured type or folder when they were last opened within a container. */
    private final Set<String> locatedInHost = new HashSet<>();

    /** Set by {@link #redirect}; null unless a test has replaced the configured stores. */
    private volatile @Nullable StoreRedirection redirection;

    private final StoreClosings closings;

    private final List<Runnable> beforeClosing = new ArrayList<>();

    private final List<Runnable> atEnd = new ArrayList<>();

    /** The JVM's shutdown hook; null while none is registered. Only the system environment has one. */
    private @Nullable ExitHook hook;

    private Stores(Environment environment) {
        this.closings = StoreClosings.of(environment);
        this.environment = environment;
        this.unusedSettings = new UnusedSettings(environment);
    }

    /** The stores of an environment. */
    public static Stores of(Environment environment) {
        StoreClosings _ = StoreClosings.of(environment); // The factory of a part must not create another part.
        return environment.part(Stores.class, Stores::new);
    }

    // ---- ordinary stores

    /** As {@link #named(String, ClassLoader)}, without {@code reknit.properties} on any class path. */
    public Store named(String name) {
        return named(name, null);
    }

    /**
     * Returns the store with a name, opening it if necessary. A failed store is not reopened.
     *
     * @param loader whose {@code reknit.properties} counts, too, if this opens the store
     * @throws IllegalArgumentException if its configuration is invalid
     * @throws StoreException if it cannot be opened; the next call tries again
     */
    public synchronized Store named(String name, @Nullable ClassLoader loader) {
        Store known = ordinary.get(name);
        if (known != null) {
            return known;
        }
        Opening opening = prepareOpening(name, loader);
        checkHasNoPredecessor(opening);
        return register(name, openPrepared(name, opening));
    }

    /**
     * Opens a store as {@link #named(String, ClassLoader)} does, but never creates it.
     *
     * @return false if it does not exist
     * @hidden Internal; not part of the API.
     */
    public synchronized boolean openIfExists(String name, @Nullable ClassLoader loader) {
        if (!ordinary.containsKey(name)) {
            Opening opening = prepareOpening(name, loader);
            if (!opening.provider.exists(opening.settings)) {
                return false;
            }
            register(name, openPrepared(name, opening));
        }
        return true;
    }

    /**
     * Binds a store to a name. The store is closed with the other stores, by {@link #close}. Of the store's own
     * settings, only {@code onFailure} and {@code ship} apply; they are read from the {@code reknit.properties} that
     * the thread's context class loader finds.
     *
     * @throws IllegalStateException if a store of that name already exists, the stores are being closed, or the locks
     *     are in use and would move to the server of this store
     */
    public synchronized void bind(String name, Store store) {
        closings.checkNotClosing(name);
        if (ordinary.containsKey(name)) {
            throw new IllegalStateException(
                    "There is a store " + name + " already, in " + ordinary.get(name) + ". Bind before its first use.");
        }
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        StoreSettings settings = checkedSettings(name, providers(loader), loader);
        OnFailure onFailure = settings.choice(ON_FAILURE, OnFailure.FAIL);
        joinsByName.put(name, settings.flag(JOIN, true));
        LeaseRegistry.of(environment)
                .storeBound(name, store.files() instanceof RemoteFolder remote ? remote::openLocks : null);
        register(name, new NamedStore(name, decorated(store, settings), onFailure, environment));
        bound.add(name);
        toBindAgain.remove(name);
    }

    private Store register(String name, Store store) {
        assert Thread.holdsLock(this);
        ordinary.put(name, store);
        addHook();
        return store;
    }

    /** The stores that are open, by name. */
    public synchronized Map<String, Store> open() {
        return new LinkedHashMap<>(ordinary);
    }

    /**
     * Retains the log of an open store from a position on, until a backup has copied it.
     *
     * @hidden Internal; not part of the API.
     */
    public synchronized void keepLog(String name, long position) {
        if (ordinary.get(name) instanceof NamedStore store) {
            store.keepFrom(position);
        }
    }

    /**
     * Stops serving the workflows of one store, saves its durable objects, and closes it. Does nothing if there is none
     * of that name, or if it is shared or replicated. A later request opens the name from the configuration, even if it
     * was bound.
     */
    public void close(String name) {
        closings.closeOne(name, tasks -> {
            tasks.forEach(each -> runAndLogFailure(StoreCode.STORE_SHUTDOWN_TASK_FAILED, "store " + name, each));
            Store store;
            synchronized (this) {
                store = ordinary.get(name);
            }
            if (store != null) {
                runAndLogFailure(StoreCode.STORE_CLOSE_FAILED, "store " + name, store::close);
                synchronized (this) {
                    ordinary.remove(name, store);
                    bound.remove(name);
                }
            }
        });
    }

    // ---- shared and replicated stores

    /**
     * Returns the store with a name, if several processes share it.
     *
     * @return null if it is an ordinary store, as returned by {@link #named(String, ClassLoader)}
     * @throws IllegalArgumentException if its configuration is invalid
     * @throws StoreException if it cannot be opened; the next call tries again
     * @hidden Internal; not part of the API.
     */
    public synchronized @Nullable SharedStore shared(String name, @Nullable ClassLoader loader) {
        if (ordinary.containsKey(name)) {
            return null;
        }
        Optional<SharedStore> known = shared.get(name);
        if (known == null) {
            Map<String, StoreProvider> providers = providers(loader);
            StoreSettings settings = beginOpening(name, providers, loader);
            known = Optional.ofNullable(provider(providers, settings).share(settings));
            known.ifPresent(each -> validateWithoutDecorating(settings, each::close));
            if (known.isPresent() && !settings.textOfPart(BACKUP_TO).isEmpty()) {
                known.get().close();
                throw new IllegalArgumentException(StoreSettings.prefix(name) + BACKUP_TO + " has no effect on a shared"
                        + " store. Remove the backup properties, and back up its database or schedule reknit backup");
            }
            known.ifPresent(each -> addHook());
            shared.put(name, known);
        }
        return known.orElse(null);
    }

    /**
     * Returns the store with a name if it is replicated, and otherwise null. Throws as {@link #shared} does.
     *
     * @hidden Internal; not part of the API.
     */
    public synchronized @Nullable ReplicatedStore replicated(String name, @Nullable ClassLoader loader) {
        if (ordinary.containsKey(name)) {
            return null;
        }
        Optional<ReplicatedStore> known = replicated.get(name);
        if (known == null) {
            Map<String, StoreProvider> providers = providers(loader);
            StoreSettings settings = beginOpening(name, providers, loader);
            known = Optional.ofNullable(provider(providers, settings).replicate(settings));
            known.ifPresent(each -> validateWithoutDecorating(settings, each::close));
            if (known.isPresent() && settings.flag(JOIN, false)) {
                known.get().close();
                throw settings.refused(JOIN, "a cluster cannot commit with a database. Remove the property");
            }
            known.ifPresent(_ -> joinsByName.put(name, false));
            replicated.put(name, known); // No addHook: a replicated store registers its own shutdown hook.
        }
        return known.orElse(null);
    }

    /**
     * Registers the store of one object of a shared store. It is closed with the other stores, or by
     * {@link #close(String)}.
     *
     * @param name the name of the shared store, whose {@code onFailure} setting applies
     * @param objectStoreName the name under which the object's store is registered
     * @hidden Internal; not part of the API.
     */
    public Store add(String name, String objectStoreName, Store store, @Nullable ClassLoader loader) {
        OnFailure onFailure = sharedOnFailure.computeIfAbsent(
                name, _ -> settings(name, loader).choice(ON_FAILURE, OnFailure.FAIL));
        NamedStore named = new NamedStore(objectStoreName, store, onFailure, environment);
        synchronized (this) {
            return register(objectStoreName, named);
        }
    }

    /**
     * Registers the store of an object that moves between processes. It never continues in memory after a failure,
     * since a reload would discard those changes.
     *
     * @hidden Internal; not part of the API.
     */
    public synchronized Store addMovable(String objectStoreName, Store store) {
        return register(objectStoreName, movable(objectStoreName, store));
    }

    /**
     * Wraps a store like {@link #addMovable}, but does not register it. Used for a store that need not be closed.
     *
     * @hidden Internal; not part of the API.
     */
    public Store movable(String objectStoreName, Store store) {
        return new NamedStore(objectStoreName, store, OnFailure.FAIL, environment);
    }

    // ---- opening a store from its settings

    /** A store that is about to be opened, with valid settings. */
    private record Opening(StoreProvider provider, StoreSettings settings, OnFailure onFailure) {}

    /** Selects the provider, validates the settings, and lets the decorators prepare the opening. */
    private Opening prepareOpening(String name, @Nullable ClassLoader loader) {
        Map<String, StoreProvider> providers = providers(loader);
        StoreSettings settings = beginOpening(name, providers, loader);
        StoreProvider provider = provider(providers, settings);
        OnFailure onFailure = settings.choice(ON_FAILURE, OnFailure.FAIL);
        decorators(settings).forEach(each -> each.validate(settings));
        decorators(settings).forEach(each -> each.prepare(settings, environment));
        return new Opening(provider, settings, onFailure);
    }

    /** Keeps a store whose volume or database was lost from starting empty beside its backups or its site. */
    private void checkHasNoPredecessor(Opening opening) {
        StoreSettings settings = opening.settings;
        boolean hasBackups = !settings.textOfPart(BACKUP_TO).isEmpty();
        boolean hasCopies = hasBackups || !settings.textOfPart("ship.to").isEmpty();
        String location = hasCopies ? opening.provider.locationIfNew(settings) : null;
        if (location != null) {
            // The site comes first, since it has the later state.
            decorators(settings).forEach(each -> each.checkNew(settings, location));
            if (hasBackups) {
                Services.of(StoreLayout.JournalPruner.class).forEach(each -> each.checkNew(settings, location, this));
            }
        }
    }

    /** Opens a store. If that fails, {@code onFailure} may allow a read-only one, unless it is locked or damaged. */
    private Store openPrepared(String name, Opening opening) {
        StoreProvider provider = opening.provider;
        StoreSettings settings = opening.settings;
        OnFailure onFailure = opening.onFailure;
        try {
            return new NamedStore(name, decorated(provider.open(settings), settings), onFailure, environment);
        } catch (StoreLockedException | StoreCorruptException neverInMemory) {
            throw neverInMemory;
        } catch (StoreException why) {
            if (onFailure == OnFailure.FAIL) {
                throw why;
            }
            NamedStore readable = new NamedStore(name, provider.openToRead(settings, why), onFailure, environment);
            readable.reportIfFailed();
            return readable;
        }
    }

    /**
     * The first step for all three kinds of store. Checks that a name may be opened, notes whether it joins
     * transactions, and returns its settings.
     */
    private StoreSettings beginOpening(
            String name, Map<String, StoreProvider> providers, @Nullable ClassLoader loader) {
        closings.checkNotClosing(name);
        if (toBindAgain.contains(name)) {
            throw new IllegalStateException("Store " + name + " was bound by the application and closed by "
                    + "Reknit.shutdown(). Bind it again, or shut down after the last use of its objects.");
        }
        boolean wereWithdrawn = Host.areSettingsWithdrawn(); // A container may start while the settings are read.
        StoreSettings settings = checkedSettings(name, providers, loader);
        checkLocated(settings, wereWithdrawn || Host.areSettingsWithdrawn());
        if (redirection() == null) {
            unusedSettings.opening(name, loader);
        }
        boolean isReplicated = replicated.getOrDefault(name, Optional.empty()).isPresent();
        joinsByName.put(name, settings.flag(JOIN, !isReplicated));
        return settings;
    }

    /** Returns the settings of a store, unless one is misspelt, malformed or without effect. */
    private StoreSettings checkedSettings(
            String name, Map<String, StoreProvider> providers, @Nullable ClassLoader loader) {
        return StoreChecks.checked(
                name, environment.configuration(), providers, loader, () -> settings(name, providers, loader));
    }

    /** Keeps a thread that outlives its container from continuing in an empty store in the default folder. */
    private void checkLocated(StoreSettings settings, boolean areWithdrawn) {
        String name = settings.name();
        if (!settings.text(TYPE, "").isEmpty() || !settings.text("folder", "").isEmpty()) {
            if (Host.isAnyOpen()) {
                locatedInHost.add(name);
            }
        } else if (!areWithdrawn) {
            locatedInHost.remove(name);
        } else if (locatedInHost.contains(name)) {
            throw new IllegalStateException("Store " + name + " was closed with the application context that configured"
                    + " it. End this thread's work before the context closes, or set reknit.store." + name + ".folder");
        }
    }

    private static StoreProvider provider(Map<String, StoreProvider> providers, StoreSettings settings) {
        StoreProvider provider = providers.get(settings.text(TYPE, FolderStoreProvider.TYPE));
        if (provider == null) {
            boolean standby = settings.text(TYPE, "").equals("standby");
            throw settings.refused(
                    TYPE, standby ? NEEDS_SHIPPING : "allowed: " + String.join(", ", providers.keySet()));
        }
        return provider;
    }

    private static Map<String, StoreProvider> providers(@Nullable ClassLoader loader) {
        Map<String, StoreProvider> byType = new TreeMap<>();
        Services.of(StoreProvider.class, loader, "store.FolderStoreProvider")
                .forEach(each -> byType.putIfAbsent(each.type(), each));
        return byType;
    }

    // ---- decorators, which add a feature such as shipping to a store

    /** Applies the decorators. Closes the store if one of them rejects it. */
    private Store decorated(Store store, StoreSettings settings) {
        Store outermost = store;
        try {
            for (StoreDecorator each : decorators(settings)) {
                outermost = each.decorate(outermost, settings, environment);
            }
            return outermost;
        } catch (RuntimeException | Error refused) {
            outermost.close();
            throw refused;
        }
    }

    /**
     * Lets each decorator reject its settings for a shared or replicated store, which it cannot wrap. Closes the store
     * if one does.
     */
    private static void validateWithoutDecorating(StoreSettings settings, Runnable close) {
        try {
            decorators(settings).forEach(each -> each.passOver(settings));
        } catch (RuntimeException refused) {
            close.run();
            throw refused;
        }
    }

    /** Returns the decorators on the class path. Rejects shipping settings if the decorator for shipping is missing. */
    private static List<StoreDecorator> decorators(StoreSettings settings) {
        List<StoreDecorator> found = Services.of(StoreDecorator.class, settings.loader());
        List<String> shipping = Providers.bundled(StoreDecorator.class.getSimpleName());
        if (found.stream().noneMatch(each -> shipping.contains(each.getClass().getName()))) {
            for (String key : StorageKeys.OF_PARTS) {
                if (key.startsWith("ship.") && !settings.textOfPart(key).isEmpty()) {
                    // The message omits the value, which may contain a password.
                    throw new IllegalArgumentException(
                            "reknit.store." + settings.name() + "." + key + " " + NEEDS_SHIPPING);
                }
            }
        }
        return found;
    }

    // ---- settings

    /**
     * Returns the settings of the store itself.
     *
     * @hidden Internal; not part of the API.
     */
    public StoreSettings settings(String name, @Nullable ClassLoader loader) {
        return settings(name, providers(loader), loader);
    }

    private StoreSettings settings(String name, Map<String, StoreProvider> providers, @Nullable ClassLoader loader) {
        return new StoreSettings(name, "", words(providers), loader, useConfiguration(name, loader));
    }

    /**
     * Returns the settings of a part of a store: {@code reknit.store.<name>.<part>.<word>}.
     *
     * @param words the names of the part's settings
     * @param loader the class loader whose {@code reknit.properties} also applies
     * @hidden Internal; not part of the API.
     */
    public StoreSettings part(String name, String part, Set<String> words, @Nullable ClassLoader loader) {
        return new StoreSettings(name, part + ".", words, loader, useConfiguration(name, loader));
    }

    /**
     * Isolates the stores of a test from those of the application.
     *
     * @hidden Internal; not part of the API.
     */
    public void redirect(StoreRedirection test) {
        redirection = test;
    }

    /** Redirects the stores of the system environment from now on, unless {@link #redirect} applies to them. */
    static void redirectByDefault(StoreRedirection tests) {
        defaultRedirection = tests;
    }

    private @Nullable StoreRedirection redirection() {
        StoreRedirection own = redirection;
        if (own != null || environment != Environment.system()) {
            return own;
        }
        // A training run shares no classes. Only such a JVM is asked, since that loads the management classes.
        if (defaultRedirection == null
                && !System.getProperty("java.vm.info", "").contains("sharing")) {
            defaultRedirection = TrainingRun.redirection(environment);
        }
        return defaultRedirection;
    }

    /**
     * Returns the application's stores other than one.
     *
     * @hidden Internal; not part of the API.
     */
    public Neighbours neighbours(String name, @Nullable ClassLoader loader) {
        return new Neighbours(this, environment.configuration(), name, loader);
    }

    /** Returns the settings of a store without marking them as used. */
    StoreSettings unusedSettings(String name, @Nullable ClassLoader loader) {
        return new StoreSettings(name, "", words(loader), loader, configuration(name, loader));
    }

    StoreProvider provider(StoreSettings settings) {
        return provider(providers(settings.loader()), settings);
    }

    private Configuration useConfiguration(String name, @Nullable ClassLoader loader) {
        unusedSettings.used(name, loader);
        return configuration(name, loader);
    }

    /** Returns the configuration of a store, or else the part of it that a test may use. */
    private Configuration configuration(String name, @Nullable ClassLoader loader) {
        Configuration configured = environment.configuration();
        StoreRedirection test = redirection();
        if (test == null) {
            return configured;
        }
        Set<String> properties = StoreChecks.withParts(words(loader));
        return configured.only(test.apply(name, configured.named(StoreSettings.prefix(name), properties, loader)));
    }

    /**
     * Returns the names of the settings of all store types that a class loader can see.
     *
     * @hidden Internal; not part of the API.
     */
    public static Set<String> words(@Nullable ClassLoader loader) {
        return words(providers(loader));
    }

    static Set<String> words(Map<String, StoreProvider> providers) {
        TreeSet<String> words = new TreeSet<>(
                List.of(TYPE, ON_FAILURE, JOIN, SKIP_ENTRIES, ACCEPT_LOSS, "maxLogBytes", "cacheBytes", "cacheIdle"));
        providers.values().forEach(each -> words.addAll(each.words()));
        return words;
    }

    /**
     * Returns the journal positions in {@code reknit.store.<name>.skipEntries}, which recovery may skip.
     *
     * @param loader whose {@code reknit.properties} counts, too
     * @throws IllegalArgumentException if it is set to something else
     * @hidden Internal; not part of the API.
     */
    public Set<Long> givenUp(String name, @Nullable ClassLoader loader) {
        StoreSettings settings = settings(name, providers(loader), loader);
        Set<Long> positions = new HashSet<>();
        for (String each : settings.text(SKIP_ENTRIES, "").split(",", -1)) {
            try {
                if (!each.isBlank()) {
                    positions.add(Long.parseLong(each.strip()));
                }
            } catch (NumberFormatException e) {
                throw settings.refused(SKIP_ENTRIES, "allowed: a comma-separated list of journal positions");
            }
        }
        return positions;
    }

    /**
     * Returns the stored names of classes and fields in {@code reknit.store.<name>.acceptLoss}.
     *
     * @param loader whose {@code reknit.properties} counts, too
     * @hidden Internal; not part of the API.
     */
    public Set<String> acceptedLosses(String name, @Nullable ClassLoader loader) {
        // Not redirected, since the property also applies to a check or a test of a copy of the store.
        StoreSettings settings = new StoreSettings(name, "", words(loader), loader, environment.configuration());
        return Set.copyOf(List.of(settings.text(ACCEPT_LOSS, "").strip().split("\\s*,\\s*", -1)));
    }

    /**
     * Returns whether all calls on the objects of an open store join the surrounding transaction.
     *
     * @hidden Internal; not part of the API.
     */
    @Internal
    public boolean joinsTransactions(String name) {
        return joinsByName.getOrDefault(name, false);
    }

    // ---- closing
    // The stores end in one of three ways:
    // - close() runs the beforeClosing tasks, and closes all stores. A later request reopens a store;
    // - shutdown() does the same, but a bound name must be bound again before its next use;
    // - end(), which the JVM's shutdown hook calls, runs the atEnd tasks and Store.end(), and leaves the stores open.

    /**
     * Registers a task that runs each time before the stores are closed. Tasks run in the order of registration, and
     * their exceptions are logged.
     *
     * @hidden Internal; not part of the API.
     */
    public synchronized void beforeClosing(Runnable task) {
        beforeClosing.add(task);
    }

    /**
     * Registers a task that runs at shutdown. Its exceptions are logged.
     *
     * @hidden Internal; not part of the API.
     */
    public synchronized void atEnd(Runnable task) {
        atEnd.add(task);
    }

    /**
     * Adds a task that precedes all others when the stores close or the JVM exits. Idle objects are saved meanwhile.
     *
     * @hidden Internal; not part of the API.
     */
    public synchronized void drainFirst(Runnable task) {
        List<Runnable> first = List.of(closings::saveEarly, task);
        beforeClosing.addAll(0, first);
        atEnd.addAll(0, first);
    }

    /**
     * Closes all stores, even if some fail to close. Concurrent callers wait for one close. A later request for a name
     * reopens its store.
     */
    @Override
    public void close() {
        unusedSettings.report();
        closings.closeAll(() -> runIfInUse(beforeClosing), this::closeStores);
    }

    private void closeStores() {
        runIfInUse(closings.tasks());
        open().keySet().forEach(this::close);
        removeShared().forEach(each -> runAndLogFailure(StoreCode.STORE_CLOSE_FAILED, "shared store", each::close));
        removeReplicated()
                .forEach(each -> runAndLogFailure(StoreCode.STORE_CLOSE_FAILED, "replicated store", each::close));
        removeHook();
    }

    /**
     * Closes all stores, and rejects the names of bound ones until they are bound again.
     *
     * @hidden Internal; not part of the API.
     */
    @Override
    public void shutdown() {
        synchronized (this) {
            toBindAgain.addAll(bound);
        }
        close();
    }

    /**
     * Runs the shutdown tasks. The stores stay open until the process exits, since the JVM runs all shutdown hooks
     * concurrently, and a server's hook lets running requests finish.
     *
     * @hidden Internal; not part of the API.
     */
    public void end() {
        unusedSettings.report();
        runIfInUse(atEnd);
        open().forEach((name, store) -> runAndLogFailure(StoreCode.STORE_CLOSE_FAILED, "store " + name, store::end));
    }

    private void runIfInUse(List<Runnable> tasks) {
        tasksIfInUse(tasks).forEach(each -> runAndLogFailure(StoreCode.STORE_SHUTDOWN_TASK_FAILED, "stores", each));
    }

    /** Returns a copy of the tasks, or none if no ordinary or shared store is open. */
    private synchronized List<Runnable> tasksIfInUse(List<Runnable> registered) {
        return ordinary.isEmpty() && shared.values().stream().allMatch(Optional::isEmpty)
                ? List.of()
                : List.copyOf(registered);
    }

    private synchronized List<SharedStore> removeShared() {
        List<SharedStore> all =
                shared.values().stream().flatMap(Optional::stream).toList();
        shared.clear();
        sharedOnFailure.clear();
        return all;
    }

    private synchronized List<ReplicatedStore> removeReplicated() {
        List<ReplicatedStore> all =
                replicated.values().stream().flatMap(Optional::stream).toList();
        replicated.clear();
        return all;
    }

    private static void runAndLogFailure(StoreCode code, String where, Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            Environment.current().publish(code.at(where, e));
        }
    }

    private void addHook() {
        assert Thread.holdsLock(this);
        if (environment == Environment.system() && hook == null) {
            SystemTime.resume(); // A shutdown may have paused it, and the runtime is in use again.
            hook = ExitHook.add("reknit-end", this::end);
        }
    }

    /**
     * Removes the shutdown hook once no store is open. A registered hook would keep the class loader of a stopped
     * application alive.
     */
    private synchronized void removeHook() {
        if (hook != null && ordinary.isEmpty()) {
            hook.remove();
            hook = null;
        }
    }
}
