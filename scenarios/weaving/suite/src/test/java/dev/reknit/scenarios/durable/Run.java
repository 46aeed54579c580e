package dev.reknit.scenarios.durable;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;

/** A simulated run of the application: a separate environment, with a store that outlives it. */
public final class Run implements AutoCloseable {
    private static final FolderStoreSettings SETTINGS =
            FolderStoreSettings.DEFAULTS.withLog(LogSettings.DEFAULTS.withSegmentBytes(1 << 19));

    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private final RecordedEvents events = new RecordedEvents();
    private final Environment.Binding binding;
    private final FolderStore store;

    private Run(FolderStore store, Store used) {
        this.store = store;
        environment.add(events);
        binding = environment.bind();
        Stores.of(environment).bind(Stores.DEFAULT, used);
    }

    /** Starts a run with its store in a folder. */
    public static Run in(Path folder) {
        FolderStore store = FolderStore.open(folder, SETTINGS);
        return new Run(store, store);
    }

    /** The same, with a task that runs whenever a checkpoint has been captured and is about to be written. */
    static Run in(Path folder, Runnable beforeWriting) {
        FolderStore store = FolderStore.open(folder, SETTINGS);
        Store used = (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(), new Class<?>[] {Store.class}, (self, method, given) -> {
                    if (method.getName().equals("writeSnapshot")) {
                        beforeWriting.run();
                    }
                    return method.invoke(store, given);
                });
        return new Run(store, used);
    }

    <E extends Event> List<E> events(Class<E> type) {
        return events.of(type);
    }

    /** Ends it. */
    public void end(End how) {
        if (how == End.KILLED) {
            store.close();
        } else {
            Stores.of(environment).close();
        }
        binding.close();
    }

    @Override
    public void close() {
        end(End.CLEANLY);
    }
}
