package dev.reknit.runtime.durable.registry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.backup.BackupExtension;
import dev.reknit.runtime.durable.compaction.Compactor;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.LocalHome;
import dev.reknit.runtime.durable.lifecycle.ObjectAssembly;
import dev.reknit.runtime.durable.lifecycle.ObjectHome;
import dev.reknit.runtime.durable.lifecycle.OtherStores;
import dev.reknit.runtime.durable.lifecycle.StoreHome;
import dev.reknit.runtime.durable.monitor.StoreMonitor;
import dev.reknit.runtime.durable.replica.ReplicatedHome;
import dev.reknit.runtime.durable.shared.SharedHome;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.SharedStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens the {@link ObjectHome} of each configured store, and installs the store's extensions. A new kind of home or a
 * new {@link StoreExtension} plugs in here. Thread-safe.
 */
final class Homes implements OtherStores {
    private final Environment environment;
    private final Supplier<Stores> stores;
    private final ObjectAssembly assembly;
    /** Other threads see a store only once its transactions in doubt are resolved. */
    @GuardedBy("this")
    private final Map<String, LocalHome> local = new HashMap<>();

    private final Map<String, SharedHome> shared = new ConcurrentHashMap<>();

    Homes(Environment environment, Supplier<Stores> stores, ObjectAssembly assembly) {
        this.environment = environment;
        this.stores = stores;
        this.assembly = assembly;
    }

    /** Returns the home of a class's objects, and opens it if necessary. */
    ObjectHome of(DurableClass type) {
        String name = type.store();
        ClassLoader loader = type.type().getClassLoader();
        ReplicatedStore replicated = stores.get().replicated(name, loader);
        if (replicated != null) {
            return new ReplicatedHome(replicated, environment, assembly);
        }
        SharedStore store = stores.get().shared(name, loader);
        if (store == null) {
            return local(name, loader);
        }
        return shared.compute(
                name,
                (same, known) -> known != null && known.isOf(store)
                        ? known
                        : new SharedHome(name, store, environment, this, assembly));
    }

    boolean isReplicated(DurableClass type) {
        return stores.get().replicated(type.store(), type.type().getClassLoader()) != null;
    }

    private synchronized LocalHome local(String name, @Nullable ClassLoader loader) {
        Store store = stores.get().named(name, loader);
        LocalHome known = local.get(name);
        if (known == null || known.store().context().storage() != store) {
            DurableStore opened = DurableStore.open(name, store, environment, this, Compactor::new);
            StoreMonitor.install(opened);
            opened.announce(loader); // Publishes the event that the store is open.
            known = new LocalHome(opened, assembly);
            // Register the store first: a store that this one asks for an outcome may in turn have to ask this one.
            // A standby is not started: asking for the outcome of an undecided transaction would decide it, which
            // only the primary site may do.
            local.put(name, known);
            if (!store.isStandby()) {
                start(opened, loader);
            }
        }
        return known;
    }

    @GuardedBy("this")
    private void start(DurableStore opened, @Nullable ClassLoader loader) {
        String name = opened.toString();
        try {
            opened.resolveInDoubt(loader);
            BackupExtension.install(opened, loader);
            Compactor.of(opened).start(stores.get().settings(name, loader));
        } catch (Throwable failure) {
            local.remove(name);
            throw failure;
        }
    }

    @Override
    public DurableStore open(String name, @Nullable ClassLoader loader) {
        return local(name, loader).store();
    }

    @Override
    public synchronized @Nullable DurableStore ifOpen(String name) {
        LocalHome home = local.get(name);
        return home == null ? null : home.store();
    }

    /** Returns the local or shared home with a name; null if it is not open. */
    synchronized @Nullable StoreHome opened(String name) {
        StoreHome home = local.containsKey(name) ? local.get(name) : shared.get(name);
        return home == null || home.isClosed() ? null : home;
    }

    synchronized List<DurableStore> openStores() {
        return Stream.<StoreHome>concat(local.values().stream(), shared.values().stream())
                .flatMap(StoreHome::stores)
                .toList();
    }

    void close() {
        shared.values().forEach(SharedHome::close);
        List<LocalHome> closing;
        synchronized (this) {
            closing = new ArrayList<>(local.values());
            local.clear();
        }
        closing.forEach(LocalHome::close);
    }
}
