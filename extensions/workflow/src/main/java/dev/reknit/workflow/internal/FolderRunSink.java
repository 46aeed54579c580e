package dev.reknit.workflow.internal;

import dev.reknit.workflow.internal.store.RunStore;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Writes the runs and messages of a copied store into a folder store that has no runs yet. Not thread-safe.
 */
final class FolderRunSink implements RunStore.Sink {
    /** The number of runs or messages of one shard that commit together. */
    private static final int BATCH = 100;

    private final String store;
    private final Map<RunShard, List<Runnable>> pending = new IdentityHashMap<>();

    /** Opened by the first write, so that a store without workflows gets no shards. */
    private @Nullable FolderRunStore runs;

    FolderRunSink(String store) {
        this.store = store;
    }

    @Override
    public void add(StoredRun run, List<StoredRecord> history) {
        RunShard shard = runs().shard(run.key());
        List<RunShard.Entry> entries = history.stream().map(RunShard.Entry::of).toList();
        add(shard, () -> {
            entries.forEach(each -> shard.append(run.id(), each));
            runs().put(shard, run, /* owned= */ false);
        });
    }

    @Override
    public void add(RunStore.Message message) {
        RunShard shard = runs().shard(message.key());
        RunShard.Letter letter = RunShard.Letter.of(message);
        String id = FolderRunStore.mapKey(message.name(), message.key());
        add(shard, () -> {
            runs().archive.restore(shard, message.name(), message.key());
            shard.addLetter(id, letter);
        });
    }

    private void add(RunShard shard, Runnable change) {
        List<Runnable> changes = pending.computeIfAbsent(shard, _ -> new ArrayList<>());
        changes.add(change);
        if (changes.size() == BATCH) {
            commit(shard, changes);
        }
    }

    private void commit(RunShard shard, List<Runnable> changes) {
        shard.change(() -> changes.forEach(Runnable::run));
        changes.clear();
        runs().archive();
    }

    @Override
    public void finish(boolean paused) {
        pending.forEach(this::commit);
        if (paused) {
            runs().setPaused(true);
        }
        if (runs != null) {
            runs.close();
        }
    }

    private FolderRunStore runs() {
        if (runs == null) {
            runs = new FolderRunStore(store);
        }
        return runs;
    }
}
