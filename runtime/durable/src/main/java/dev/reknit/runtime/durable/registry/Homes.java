package dev.reknit.runtime.durable.registry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.backup.BackupExtension;
import dev.reknit.runtime.durable.compaction.Compactor;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.format.StoredClasses;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.GracePeriod;
import dev.reknit.runtime.durable.lifecycle.LocalHome;
import dev.reknit.runtime.durable.lifecycle.ObjectAssembly;
import dev.reknit.runtime.durable.lifecycle.ObjectHome;
import dev.reknit.runtime.durable.lifecycle.OtherStores;
import dev.reknit.runtime.durable.lifecycle.StoreHome;
import dev.reknit.runtime.durable.monitor.StoreMonitor;
import dev.reknit.runtime.durable.replica.ReplicatedHome;
import dev.reknit.runtime.durable.shared.SharedClasses;
import dev.reknit.runtime.durable.shared.SharedHome;
import dev.reknit.runtime.durable.shared.VersionedStore;
import dev.reknit.runtime.store.Neighbours;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.SharedStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.lifecycle.StoreClosings;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens the {@link ObjectHome} of each configured store, and installs the store's extensions. A new kind of home or a
 * new {@link StoreExtension} plugs in here. Thread-safe.
 */
final class Homes implements OtherStores {
    private final Environment environment;
    private final Supplier<Stores> stores;
    private final ObjectAssembly assembly;
    /** Stops the background loads of the store with a name, which would reopen it. */
    private final Consumer<String> stopLoads;
    /** Other threads see a store only once its transactions in doubt are resolved. */
    @GuardedBy("this")
    private final Map<String, LocalHome> local = new HashMap<>();

    private final Map<String, SharedHome> shared = new ConcurrentHashMap<>();

    Homes(Environment environment, Supplier<Stores> stores, ObjectAssembly assembly, Consumer<String> stopLoads) {
        this.stopLoads = stopLoads;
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
        SharedHome known = shared.get(name);
        return known != null && known.isOf(store) ? known : openShared(name, loader);
    }

    private synchronized ObjectHome openShared(String name, @Nullable ClassLoader loader) {
        // Either this throws, or close() waits for this monitor, and finds the new home.
        StoreClosings.of(environment).checkNotClosing(name);
        SharedStore store = stores.get().shared(name, loader);
        if (store == null) {
            return local(name, loader);
        }
        StoreSettings settings = stores.get().settings(name, loader);
        return shared.computeIfAbsent(name, _ -> new SharedHome(settings, store, environment, this, assembly));
    }

    boolean isReplicated(DurableClass type) {
        return stores.get().replicated(type.store(), type.type().getClassLoader()) != null;
    }

    private synchronized LocalHome local(String name, @Nullable ClassLoader loader) {
        LocalHome known = local.get(name);
        if (known != null) {
            return known;
        }
        StoreClosings.of(environment).addWriter(name, () -> close(name, openedLocal(name)));
        Store store = stores.get().named(name, loader);
        DurableStore opened = DurableStore.open(name, store, environment, this, Compactor::new);
        LocalHome home = new LocalHome(opened, assembly);
        // Register the store first: a listener may use it, and a store that this one asks for an outcome may in turn
        // have to ask this one.
        local.put(name, home);
        try {
            StoreMonitor.install(opened);
            // A standby is not started: asking for the outcome of an undecided transaction would decide it, which
            // only the primary site may do.
            if (!store.isStandby()) {
                opened.resolveInDoubt(loader);
                BackupExtension.install(opened, loader);
                Compactor.of(opened).start(stores.get().settings(name, loader));
            }
        } catch (Throwable failure) {
            local.remove(name);
            opened.abandon();
            throw failure;
        }
        opened.announce(loader); // Publishes the event that the store is open.
        return home;
    }

    @Override
    public DurableStore open(String name, @Nullable ClassLoader loader) {
        return local(name, loader).store();
    }

    @Override
    public @Nullable DurableStore ifOpen(String name) {
        LocalHome home = openedLocal(name);
        return home == null ? null : home.store();
    }

    @Override
    public void inspect(String name, Neighbours neighbours, Consumer<StoredClasses> check) {
        DurableStore open = ifOpen(name);
        if (open != null) {
            check.accept(open.context().contents());
        } else if (neighbours.shared(name) instanceof VersionedStore versioned) {
            check.accept(new SharedClasses(versioned));
        } else {
            neighbours.read(name, files -> check.accept(SharedClasses.index(files)));
        }
    }

    private synchronized @Nullable LocalHome openedLocal(String name) {
        return local.get(name);
    }

    /** Returns the local or shared home with a name; null if it is not open. */
    synchronized @Nullable StoreHome opened(String name) {
        StoreHome home = local.containsKey(name) ? local.get(name) : shared.get(name);
        return home == null || home.isClosed() ? null : home;
    }

    List<DurableStore> openStores() {
        return all().values().stream().flatMap(StoreHome::stores).toList();
    }

    /** Returns the open homes by name. The shared ones come first, since closing them may need a local one. */
    private synchronized Map<String, StoreHome> all() {
        Map<String, StoreHome> all = new LinkedHashMap<>(shared);
        all.putAll(local);
        return all;
    }

    /** Lets the running calls end before any home is closed, since a call may use several stores. */
    void drain() {
        GracePeriod grace = new GracePeriod();
        all().forEach((name, home) -> {
            stopLoads.accept(name);
            home.beginDrain(grace);
        });
        all().values().forEach(home -> home.drain(grace));
    }

    void close() {
        all().forEach(this::close);
    }

    /** Closes a home, which stays registered meanwhile, so that requests reach its writer. */
    private void close(String name, @Nullable StoreHome home) {
        if (home == null) {
            return;
        }
        try {
            home.close();
        } finally {
            synchronized (this) {
                local.remove(name, home);
                shared.remove(name, home);
            }
            stopLoads.accept(name);
        }
    }
}
