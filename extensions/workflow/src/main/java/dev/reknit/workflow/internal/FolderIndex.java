package dev.reknit.workflow.internal;

import dev.reknit.workflow.internal.operator.RunViews;
import dev.reknit.workflow.internal.store.RunReader;
import dev.reknit.workflow.internal.store.RunReader.Query;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.RunStore.Row;
import dev.reknit.workflow.internal.store.RunStore.SlowStep;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The operator's view of a folder store. This process is the store's only owner, so the slow steps, which have been
 * executing for a second or more, are kept only in memory.
 */
final class FolderIndex implements RunStore.Index {
    private final FolderRunStore store;
    private volatile Map<UUID, SlowStep> slow = Map.of();

    FolderIndex(FolderRunStore store) {
        this.store = store;
    }

    @Override
    public List<Row> search(Query query, int limit) {
        NavigableMap<RunReader.Run, Row> page = new TreeMap<>(query.order());
        for (RunShard each : store.shards) {
            store.read(each, shard -> {
                shard.forEach(run -> {
                    RunReader.Run view = RunViews.of(run);
                    // A full page takes only a run that sorts before its last one.
                    if (query.matches(view, shard.changed(run))
                            && (page.size() < limit || page.higherKey(view) != null)) {
                        page.put(view, row(shard, run));
                        if (page.size() > limit) {
                            page.pollLastEntry();
                        }
                    }
                });
                return true;
            });
        }
        // After the shards, so that a run that is being archived is not missed.
        store.archive.search(query, limit).forEach(each -> page.putIfAbsent(RunViews.of(each.run()), each));
        return page.values().stream().limit(limit).toList();
    }

    @Override
    public @Nullable Row find(String name, String key) {
        return store.read(
                        store.shard(key),
                        shard -> Optional.ofNullable(shard.get(FolderRunStore.mapKey(name, key)))
                                .map(run -> row(shard, run))
                                .or(() -> Optional.ofNullable(store.archive.find(shard, name, key))
                                        .map(ArchivedRun::row)))
                .orElse(null);
    }

    private Row row(RunShard shard, StoredRun run) {
        RunShard.Entry last = shard.last(run);
        boolean owned = store.isOwned(shard, run);
        SlowStep step = slow.get(run.id());
        return new Row(
                run,
                last == null ? null : last.toRecord(),
                owned ? "process " + ProcessHandle.current().pid() : "",
                owned && step != null && step.epoch() == run.epoch() ? step : null);
    }

    @Override
    public List<StoredRecord> records(StoredRun run) {
        return store.history(run);
    }

    @Override
    public void publish(Set<SlowStep> steps) {
        slow = steps.stream()
                .collect(Collectors.toMap(
                        SlowStep::run, each -> each, (one, other) -> one.epoch() > other.epoch() ? one : other));
    }
}
