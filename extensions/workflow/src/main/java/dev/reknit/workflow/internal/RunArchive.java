package dev.reknit.workflow.internal;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.DurableGate;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.durable.registry.KeyedObjects;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.workflow.internal.ArchivedRun.Line;
import dev.reknit.workflow.internal.RunShard.Entry;
import dev.reknit.workflow.internal.RunShard.Letter;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves the ended runs of a folder store from their shards into the {@linkplain ArchiveReader archive}, and back.
 * Cells are keyed objects, which the store packs and unloads, so an archived run takes no heap. Thread-safe.
 *
 * <p>Each move is one transaction under the lock of the run's shard, so a run is always in exactly one of the two
 * places. An archived run never changes: a retry, a late message, a deletion and the purge first {@link #restore} it.
 */
final class RunArchive extends ArchiveReader {
    /** The estimated heap space of a run in its shard, without its payloads. */
    private static final long RUN_BYTES = 2048;

    private static final int MAX_BATCH_RUNS = 100;
    private static final long MAX_BATCH_BYTES = 1 << 20;

    /** How long the purge skips the timers that lead to damage, before it reports them again. */
    private static final long DAMAGE_MILLIS = 600_000;

    private final FolderRunStore store;
    private final String storeName;

    /** For each shard, the estimated heap space of the runs that have ended since its last move. */
    private final AtomicLongArray endedBytes = new AtomicLongArray(FolderRunStore.SHARDS);

    /** The heap space at which a shard's ended runs move. Many runs share the commit and the page of a move. */
    volatile long maxEndedBytes = 128 << 10;

    /** False while the store has no cells, so that a small store loads no class for them. */
    volatile boolean isUsed;

    volatile boolean isClosed;
    private volatile @Nullable KeyedObjects cells;

    /** Until {@link #skippedUntil}, the purge skips the timers up to this key. */
    private volatile String lastSkipped = TIMER;

    private volatile long skippedUntil;

    RunArchive(FolderRunStore store, String storeName) {
        this.store = store;
        this.storeName = storeName;
    }

    /** Returns the run that a locked shard has archived under a key; null if there is none. */
    @Nullable
    ArchivedRun find(RunShard shard, String name, String key) {
        return isUsed && shard.get(FolderRunStore.mapKey(name, key)) == null ? find(name, key) : null;
    }

    /** Returns the run with a key, from its locked shard or from the archive. */
    Optional<StoredRun> row(RunShard shard, String name, String key) {
        ArchivedRun archived = find(shard, name, key);
        return Optional.ofNullable(archived != null ? archived.run() : shard.get(FolderRunStore.mapKey(name, key)));
    }

    /** Returns the records of a run if its locked shard has archived it. */
    Optional<List<StoredRecord>> history(RunShard shard, StoredRun run) {
        return Optional.ofNullable(find(shard, run.name(), run.key()))
                .filter(each -> each.run().id().equals(run.id()))
                .map(ArchivedRun::history);
    }

    // ---- Into the archive

    void noteEnded(RunShard shard, long payloadBytes) {
        endedBytes.addAndGet(shard.number, RUN_BYTES + payloadBytes);
    }

    /** Implements {@link RunStore#archive}. */
    boolean moveBatch() {
        for (int i = 0; i < FolderRunStore.SHARDS; i++) {
            long bytes = endedBytes.get(i);
            // One thread takes the batch. If it fails, the next attempt follows after as many further runs.
            if (bytes >= maxEndedBytes && endedBytes.compareAndSet(i, bytes, 0)) {
                isUsed = true;
                move(store.shards.get(i));
                return true;
            }
        }
        return false;
    }

    private void move(RunShard shard) {
        List<StoredRun> queued = store.endedQueue().stream()
                .filter(each -> store.shard(each.key()).number == shard.number)
                .limit(MAX_BATCH_RUNS)
                .toList();
        int handled = 0;
        try {
            // Dequeue first, because a run that is restored right after the commit gets an equal entry.
            queued.forEach(store.endedQueue()::remove);
            handled = store.change(shard, locked -> moveFirst(shard, queued));
        } finally {
            store.endedQueue().addAll(queued.subList(handled, queued.size()));
        }
        if (handled == MAX_BATCH_RUNS || handled < queued.size()) {
            endedBytes.addAndGet(shard.number, maxEndedBytes);
        }
    }

    /** Moves the runs of the first queue entries, and returns how many entries it has handled. */
    private int moveFirst(RunShard shard, List<StoredRun> queued) {
        long latest = 0;
        for (StoredRun each : queued) {
            latest = Math.max(latest, Math.max(each.created(), shard.changed(each)));
        }
        String page = keyAt(PAGE, Long.MAX_VALUE - latest, UUID.randomUUID());
        List<Line> lines = new ArrayList<>();
        int handled = 0;
        for (long bytes = 0; handled < queued.size() && bytes < MAX_BATCH_BYTES; handled++) {
            StoredRun run = FolderRunStore.reread(shard, queued.get(handled));
            if (run != null && run.state().hasEnded()) { // Otherwise the entry is stale.
                String id = FolderRunStore.mapKey(run.name(), run.key());
                String value = unlogged(() -> {
                    ArchivedRun archived = new ArchivedRun(run, page, shard.history(run), shard.wholeMessages(id));
                    lines.add(
                            new Line(run, shard.changed(run), !archived.unread().isEmpty()));
                    return archived.encode();
                });
                set(cellOf(run.name(), run.key()), value);
                shard.evict(id, run.id());
                shard.countArchived(labelOf(run), 1);
                bytes += value.length();
            }
        }
        set(page, unlogged(() -> Line.encode(lines)));
        setTimer(shard, page, lines);
        return handled;
    }

    private void setTimer(RunShard shard, String page, List<Line> lines) {
        lines.stream()
                .filter(each -> each.run().due() - each.changed() < StoredRun.UNTIL_DELETED)
                .mapToLong(each -> each.run().due())
                .min()
                .ifPresent(due -> set(keyAt(TIMER, due, page), Integer.toString(shard.number)));
    }

    // ---- Back into the shard

    /** If the run with a key is archived, returns it to its shard, in the transaction of this thread. */
    void restore(RunShard shard, String name, String key) {
        shard.change(() -> {
            ArchivedRun found = find(shard, name, key);
            if (found != null) {
                List<Line> _ = restore(shard, found.page(), found.run()::equals);
                noteEnded(shard, 0);
            }
        });
    }

    /**
     * Restores the runs of a page that have expired, for the purge. Returns false if no timer is due. A damaged page is
     * reported and skipped, so that the other runs still expire.
     */
    boolean restoreExpired() {
        long now = store.now();
        String timer = "";
        try {
            timer = String.join("", keys(now < skippedUntil ? lastSkipped : TIMER, 1));
            return restoreIfDue(timer, now);
        } catch (RuntimeException failure) {
            if (!RunStore.isDamage(failure)) {
                throw failure;
            }
            boolean isSkipping = now < skippedUntil;
            if (!isSkipping) {
                skippedUntil = now + DAMAGE_MILLIS;
                store.environment.publish(WorkflowCode.WORKFLOW_STORE_FAILED.with(storeName, failure), failure);
            }
            if (timer.isEmpty()) { // The timers cannot be listed.
                lastSkipped = isSkipping ? lastSkipped : TIMER;
                return false;
            }
            lastSkipped = timer;
            return true;
        }
    }

    private boolean restoreIfDue(String timer, long now) {
        String number = timer.isEmpty() || timeIn(timer) > now ? "" : get(timer);
        if (number.isEmpty()) {
            return false;
        }
        String page = timer.substring(timer.indexOf(PAGE));
        return store.change(store.shards.get(Integer.parseInt(number)), shard -> {
            setTimer(shard, page, restore(shard, page, run -> run.due() <= now));
            set(timer, "");
            return true;
        });
    }

    /** Restores some runs of a page, and returns the remaining lines. */
    private List<Line> restore(RunShard shard, String page, Predicate<StoredRun> condition) {
        List<Line> remaining = new ArrayList<>();
        for (Line line : Line.decode(get(page))) {
            StoredRun run = line.run();
            if (!condition.test(run)) {
                remaining.add(line);
                continue;
            }
            String id = FolderRunStore.mapKey(run.name(), run.key());
            ArchivedRun archived = Objects.requireNonNull(find(run.name(), run.key()));
            archived.history().forEach(each -> shard.append(run.id(), Entry.of(each)));
            archived.messages().forEach(each -> shard.addLetter(id, Letter.of(each)));
            shard.put(id, run, /* owner= */ null);
            shard.countArchived(labelOf(run), -1);
            store.endedQueue().add(run);
            set(cellOf(run.name(), run.key()), "");
        }
        set(page, unlogged(() -> Line.encode(remaining)));
        return remaining;
    }

    /** Computes a value without the undo log, which would take each temporary array for a possible change. */
    private static String unlogged(Supplier<String> work) {
        UndoLog undoLog = UndoLog.pause();
        try {
            return work.get();
        } finally {
            UndoLog.resume(undoLog);
        }
    }

    // ---- Cells

    @Override
    protected List<String> keys(String after, int limit) {
        return isUsed ? cells().keys(after, limit) : List.of();
    }

    @Override
    protected Stream<String> values(List<String> keys) {
        return keys.stream().map(this::get);
    }

    private String get(String key) {
        return cells().get(key, /* factory= */ null, /* creates= */ false) instanceof ArchiveCell cell
                ? ArchiveCell.valueOf(cell)
                : "";
    }

    /** Sets a cell, or removes it if the value is empty. */
    private void set(String key, String value) {
        if (cells().get(key, /* factory= */ null, /* creates= */ !value.isEmpty()) instanceof ArchiveCell cell) {
            cell.set(value);
            if (value.isEmpty()) {
                cells().remove(key);
            }
        }
    }

    private KeyedObjects cells() {
        if (isClosed) { // Loading a cell would open the store again.
            throw new StoreException("The store " + storeName + " is closed. Serve its workflows again", null);
        }
        KeyedObjects known = cells;
        return known != null ? known : openCells();
    }

    private synchronized KeyedObjects openCells() {
        KeyedObjects known = cells;
        if (known == null) {
            known = Durables.of(store.environment)
                    .uncached(DurableGate.type(ArchiveCell.class).in(storeName));
            known.register(key -> {
                Environment.Binding binding = store.environment.bind(); // The caller may have another one.
                try (binding) {
                    return new ArchiveCell(storeName, key.toString());
                }
            });
            cells = known;
        }
        return known;
    }
}
