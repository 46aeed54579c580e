package dev.reknit.cli.copy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.compaction.Compactor;
import dev.reknit.runtime.durable.history.WholeObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.OtherStores;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.workflow.internal.FolderRunStore;
import dev.reknit.workflow.internal.store.RunStore;
import java.util.function.Consumer;

/** Writes objects and runs into the empty folder of a new store. Not thread-safe. */
final class UnsharedWriter implements AutoCloseable {
    /** The journal is compacted after this many objects, which bounds the index that its readers keep in memory. */
    private static final int OBJECTS_PER_COMPACTION = 100_000;

    private static final String NAME = "copy";

    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private final Store store;
    private long objects;
    private long last;

    UnsharedWriter(Folder folder, FolderStoreSettings settings) {
        store = FolderStore.open(folder, settings);
    }

    void add(WholeObject object) {
        last = object.appendTo(store);
        if (++objects % OBJECTS_PER_COMPACTION == 0) {
            compact();
        }
    }

    private void compact() {
        store.awaitDurable(last);
        DurableStore opened = DurableStore.open(NAME, store, environment, OtherStores.NONE, Compactor::new);
        try {
            Compactor.of(opened).compactOnce();
        } finally {
            opened.close();
        }
    }

    /** Runs a task that writes the runs, after the last object. */
    void writeRuns(Consumer<RunStore.Sink> task) {
        if (objects % OBJECTS_PER_COMPACTION != 0) {
            compact();
        }
        try (Environment.Binding bound = environment.bind()) {
            Stores stores = Stores.of(environment);
            stores.bind(NAME, store);
            try {
                task.accept(FolderRunStore.sink(NAME));
            } finally {
                stores.close();
            }
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
