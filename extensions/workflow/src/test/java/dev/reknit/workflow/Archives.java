package dev.reknit.workflow;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.internal.FolderRunStore;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.store.RunStore;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;

/** Opens a folder store without an engine, and fills it with ended runs. */
final class Archives {
    static final long NEVER = Long.MAX_VALUE / 2;

    private Archives() {}

    /** Runs work as a process of its own, which archives only when the work asks for that. */
    static void open(Folder folder, Consumer<FolderRunStore> work) {
        VirtualTime time = VirtualTime.manual();
        Environment environment = new Environment(time, time, null);
        LogSettings log = LogSettings.DEFAULTS.withSegmentBytes(64 << 10).withAsyncDelay(Duration.ofMinutes(1));
        try (Environment.Binding here = environment.bind();
                Stores stores = Stores.of(environment)) {
            stores.bind(
                    "default",
                    FolderStore.open(ForwardingFolder.borrow(folder), FolderStoreSettings.DEFAULTS.withLog(log)));
            FolderRunStore store = new FolderRunStore("default");
            store.archiveAt(1);
            work.accept(store);
        }
    }

    /** Stores a run that has started at a time, and ended 5 ms later. */
    static void end(RunStore store, String name, String key, RunState state, long created, long due) {
        UUID id = UUID.nameUUIDFromBytes((name + created).getBytes(StandardCharsets.UTF_8));
        StoredRun run = store.begin(
                new StoredRun(name, key, id, 1, RunState.RUNNING, created, created, 7, 1, 0, false, ""),
                new StoredRecord(0, 0, Kind.START, "", created, 0, "", new byte[] {0, -1, ' '}));
        store.release(
                run, state, due, "why", new StoredRecord(1, 0, Kind.END, "", created + 5, 0, "", new byte[] {42}));
    }

    static void archiveAll(RunStore store) {
        while (store.archive()) {
            // Each call moves one batch.
        }
    }
}
