package dev.reknit.workflow.internal;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.internal.TransactionFailures;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.history.UnreadMessages;
import dev.reknit.workflow.internal.operator.RunViews;
import dev.reknit.workflow.internal.store.CallingThread;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.StepUnit;
import dev.reknit.workflow.internal.store.WorkflowCode;
import dev.reknit.workflow.internal.values.Misuses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Holds runs in a few durable objects, the shards, of a store that one process owns. In-memory queues record when each
 * run is due. They may have stale entries, so each entry is checked under the lock of its shard.
 *
 * <p>A transaction keeps each shard that it touches locked until its commit. So that an application's transaction
 * delays no other run, its new runs and messages wait in {@link Staging}, which calls {@code insert} just before the
 * commit.
 *
 * <p>The hash of a run's key selects the shard that has its row, records and messages. A run passes through these
 * steps:
 *
 * <ol>
 *   <li>{@code put} stores the row. It either names this {@code session} as the owner, or queues the run unless that
 *       is blocked. A changed row may leave an old entry behind that is due, and is then stale.
 *   <li>A claim removes due entries, and {@code tryClaim} decides by the current row. If all were stale, it takes
 *       more.
 *   <li>The owner's writes pass {@code requireOwned}, and {@link #release} queues the run again.
 *   <li>An ended run waits in its own queue, until it moves to the {@link RunArchive} or {@link #purge} deletes it.
 * </ol>
 *
 * <p>Each claim or reset raises the row's <em>epoch</em>, which rejects the writes of a former owner. The row's
 * <em>reason</em> is a text that an owner leaves for the next one, such as the topic for which the run waits.
 *
 * <p>After a restart, the session is new. So no run has an owner, and the constructor fills the queues from the rows.
 *
 * <p>Two things prevent claims. An operator may pause the whole store, which shard 0 saves. And the unfinished runs of
 * a restored backup are held, because they may repeat steps, while new runs execute. {@code setPaused(false)} ends
 * both.
 *
 * @hidden Internal; not part of the API.
 */
public final class FolderRunStore implements RunStore {
    static final int SHARDS = 16;

    /** The key in {@link #queues} of the ended runs, which are due when their retention expires. */
    private static final String ENDED_QUEUE = "";

    /** Identifies this opening of the store as the owner of runs, so that ownership ends with the process. */
    private final UUID session = UUID.randomUUID();

    final Environment environment = Environment.current();
    private final String storeName;
    private final FolderInbox inbox = new FolderInbox(this, ConcurrentHashMap.newKeySet());
    private final FolderIndex index = new FolderIndex(this);
    private final Outages outages = new Outages();
    final Staging staging = new Staging(this::insert, inbox::insert, outages);
    final List<RunShard> shards = new ArrayList<>();
    final RunArchive archive;

    /** The queues of unowned runs by workflow, and one further queue for the runs that have ended. */
    private final Map<String, RunQueue> queues = new ConcurrentHashMap<>();

    /** For each execution that reads messages, the feed to which {@link FolderInbox} reports the new ones. */
    final Map<FolderFeed.Claim, FolderFeed> feeds = new ConcurrentHashMap<>();

    /**
     * By workflow version, a <em>mark</em> that lists the patches in the code of this process. A claim puts it before
     * the run's reason, from which later owners learn which code may have begun a step.
     */
    private final Map<String, String> patchMarks = new ConcurrentHashMap<>();

    /** How far a test has moved {@link #now} ahead of the clock; set by {@link #putAhead}. */
    private volatile LongSupplier testOffsetMillis = () -> 0;

    /** A copy of the flag that shard 0 saves, so that a claim need not read that shard. */
    private volatile boolean paused;

    /** False once no run from a backup waits for an operator, so that the shards need not be asked. */
    private volatile boolean mayHaveRestored = true;

    /** Recovers the runs of a named store. */
    public FolderRunStore(String store) {
        storeName = store;
        archive = new RunArchive(this, store);
        try {
            for (int i = 0; i < SHARDS; i++) {
                shards.add(new RunShard(store, i));
            }
            forEachRun(this::enqueue);
            endedQueue().forEach(each -> archive.noteEnded(shard(each.key()), /* payloadBytes= */ 0));
            archive.isUsed = shards.stream()
                    .anyMatch(each -> !read(each, RunShard::archivedCounts).isEmpty());
            paused = shards.get(0).isPaused();
            holdRunsIfRestored(store);
            if (hasRestored()) {
                environment.publish(WorkflowCode.WORKFLOW_STORE_RESTORED.with(store));
            }
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    /** On the first opening after a restore, holds the unfinished runs until an operator releases them. */
    private void holdRunsIfRestored(String store) {
        RestoreGuard guard = new RestoreGuard(Stores.of(environment).named(store));
        if (guard.isRestored()) {
            for (RunShard each : shards) {
                if (read(each, RunShard::hasUnfinished)) {
                    each.holdUnfinished();
                }
            }
            guard.markHandled();
        }
    }

    /** Returns a sink that copies runs into a named store of the current environment, which has none yet. */
    public static Sink sink(String store) {
        return new FolderRunSink(store);
    }

    // ---- Access to the shards

    /** Returns the key of a run in the maps of its shard. Successive runs with the same name and key share it. */
    static String mapKey(String name, String key) {
        return name.length() + ":" + name + key;
    }

    private static String mapKey(StoredRun run) {
        return mapKey(run.name(), run.key());
    }

    RunShard shard(String key) {
        return shards.get(Math.floorMod(key.hashCode(), SHARDS));
    }

    /**
     * Changes a shard atomically. Shards must be locked in ascending order, so this first inserts the runs and messages
     * that the transaction has staged for this shard and the lower ones.
     */
    <T> T change(RunShard shard, Function<RunShard, T> work) {
        staging.insertUpTo(shard.number);
        AtomicReference<T> result = new AtomicReference<>();
        try {
            shard.change(() -> {
                T value = work.apply(shard);
                withoutUndoLog(() -> result.set(value));
            });
        } catch (RuntimeException failure) {
            throw outages.note(failure);
        }
        return Objects.requireNonNull(result.get());
    }

    /** Reads a shard on this thread. A transaction keeps the shard locked until its commit. */
    <T> T readHere(RunShard shard, Function<RunShard, T> work) {
        AtomicReference<T> result = new AtomicReference<>();
        try {
            shard.read(() -> withoutUndoLog(() -> result.set(work.apply(shard))));
        } catch (RuntimeException failure) {
            throw outages.note(failure);
        }
        return Objects.requireNonNull(result.get());
    }

    /** Runs work that changes no shard. A write to any other object would count as a change, and cause a checkpoint. */
    static void withoutUndoLog(Runnable work) {
        UndoLog undoLog = UndoLog.pause();
        try {
            work.run();
        } finally {
            UndoLog.resume(undoLog);
        }
    }

    /**
     * Reads a shard. In a transaction the read runs on another thread, because this thread would keep the shard locked
     * until the commit.
     */
    <T> T read(RunShard shard, Function<RunShard, T> work) {
        if (AtomicUnit.current() == null || InstanceLock.of(shard).isHeldByCurrentThread()) {
            return readHere(shard, work);
        }
        try {
            return IoThread.await(IoThread.begin(() -> {
                try (var _ = CallingThread.bind(environment)) {
                    return read(shard, work);
                }
            }));
        } catch (IOException failure) {
            throw StoreException.on("Cannot read the runs", failure);
        }
    }

    private void forEachRun(Consumer<StoredRun> action) {
        for (RunShard each : shards) {
            List<StoredRun> runs = new ArrayList<>();
            read(each, shard -> {
                shard.forEach(runs::add);
                return true;
            });
            runs.forEach(action);
        }
    }

    // ---- Queues and rows

    private RunQueue queue(String name) {
        return queues.computeIfAbsent(name, _ -> new RunQueue());
    }

    NavigableSet<StoredRun> endedQueue() {
        return queue(ENDED_QUEUE).entries;
    }

    private RunQueue queueOf(StoredRun run) {
        return queue(run.isActive() ? run.workflow() : ENDED_QUEUE);
    }

    private void enqueue(StoredRun run) {
        if (run.state() != RunState.BLOCKED) {
            queueOf(run).add(run);
        }
    }

    /** Drops the entry of a row that is being changed or deleted. A claim or purge would drop it only once it is due. */
    private void dequeueAfterCommit(@Nullable StoredRun old) {
        if (old != null && old.due() > now()) {
            CallingThread.afterTransaction(() -> {
                StoredRun current = find(old.name(), old.key());
                if (current == null || RunQueue.BY_DUE.compare(current, old) != 0) { // A rollback keeps the entry.
                    queueOf(old).remove(old);
                }
            });
        }
    }

    /** Stores a row: as owned by this session, or else without an owner and queued. */
    StoredRun put(RunShard shard, StoredRun run, boolean owned) {
        dequeueAfterCommit(shard.get(mapKey(run)));
        shard.put(mapKey(run), run, owned ? session : null);
        if (!owned) {
            enqueue(run);
        }
        if (run.state().hasEnded()) {
            archive.noteEnded(shard, shard.payloadBytes(run));
        }
        return run;
    }

    /** Makes a waiting run due. */
    void wake(RunShard shard, StoredRun run) {
        put(shard, run.withDue(Math.min(run.due(), now())), /* owned= */ false);
    }

    @Override
    public void bringForward(long dueBy, long millis) {
        long now = now();
        forEachRun(listed -> {
            if (!listed.state().hasEnded() && listed.due() > now && listed.due() <= dueBy) {
                StoredRun moved = listed.withDue(Math.min(now, listed.due() - millis));
                change(
                        shard(listed.key()),
                        shard -> listed.equals(reread(shard, listed))
                                ? put(shard, moved, isOwned(shard, listed))
                                : listed);
            }
        });
    }

    boolean isOwned(RunShard shard, StoredRun run) {
        return shard.isOwned(run, session);
    }

    /** Rereads a run; null if it was deleted or archived, or another run has taken its key. */
    static @Nullable StoredRun reread(RunShard shard, StoredRun run) {
        StoredRun current = shard.get(mapKey(run));
        return current != null && current.id().equals(run.id()) ? current : null;
    }

    private StoredRun requireOwned(RunShard shard, StoredRun run) {
        StoredRun current = reread(shard, run);
        if (current == null || current.epoch() != run.epoch() || !shard.isOwned(run, session)) {
            throw new FencedException(run);
        }
        return current;
    }

    @Override
    public void putAhead(LongSupplier millis) {
        testOffsetMillis = millis;
    }

    @Override
    public long now() {
        return environment.clock().instant().toEpochMilli() + testOffsetMillis.getAsLong();
    }

    // ---- Starting runs, and the writes of their owner

    @Override
    public StoredRun begin(StoredRun run, StoredRecord start) {
        return stage(new StagingSlot.Start(run, RunShard.Entry.of(start), null));
    }

    @Override
    public StoredRun replace(StoredRun ended, StoredRun run, StoredRecord start) {
        return stage(new StagingSlot.Start(run, RunShard.Entry.of(start), ended));
    }

    /** Hands a new run to {@link Staging}, and returns the run that has the key, which may be an earlier one. */
    private StoredRun stage(StagingSlot.Start start) {
        StoredRun run = start.run();
        RunShard shard = shard(run.key());
        String mapKey = mapKey(run);
        // The application's transaction may last long, so find reads without keeping the shard locked. Otherwise the
        // staging commits at once, and readHere saves the switch to another thread.
        Supplier<@Nullable StoredRun> existing = CallingThread.inOwnTransaction()
                ? () -> find(run.name(), run.key())
                : () -> readHere(shard, locked -> archive.row(locked, run.name(), run.key()))
                        .orElse(null);
        StoredRun found = staging.start(mapKey, shard.number, start, existing);
        if (found.cancelled()
                && !found.state().hasEnded()
                && InstanceLock.of(shard).isHeldByCurrentThread()) {
            throw Misuses.stillCancelling(found); // The run cannot end before this transaction does.
        }
        return found;
    }

    /** Writes a staged run to its shard, after removing the ended run that it replaces, if any. */
    private void insert(StagingSlot.Start start) {
        StoredRun run = start.run();
        RunShard shard = shard(run.key());
        StoredRun replaced = start.replaced();
        if (replaced != null) {
            archive.restore(shard, run.name(), run.key());
            // An ended run is due once it has expired. Its unread messages are then reported, as a purge would do.
            List<Message> lost = replaced.due() <= now() ? shard.unread(mapKey(run), replaced.id()) : List.of();
            boolean isRemoved = remove(shard, replaced, /* dueBy= */ Long.MAX_VALUE);
            if (isRemoved) {
                CallingThread.afterTransaction(() -> UnreadMessages.reportExpired(lost, environment));
            } else if (shard.get(mapKey(run)) != null) {
                throw new RefusedCallException("The run " + run.key() + " of " + run.name()
                        + " was retried while another one was started with its key. Repeat the call");
            }
        }
        shard.append(run.id(), start.entry());
        put(shard, run, /* owned= */ run.state() == RunState.RUNNING);
    }

    @Override
    public void markClaims(String workflow, String mark) {
        patchMarks.compute(workflow, (_, before) -> mark.isEmpty() ? null : mark);
    }

    @Override
    public boolean record(StoredRun run, StoredRecord record, RunState state) {
        return record(run, record, state, "");
    }

    @Override
    public boolean record(StoredRun run, StoredRecord record, RunState state, String reason) {
        return change(shard(run.key()), shard -> append(shard, requireOwned(shard, run), record, state, reason));
    }

    @Override
    public Insertion recordIfFree(StoredRun run, StoredRecord record, String reason) {
        return change(shard(run.key()), shard -> {
            StoredRun current = requireOwned(shard, run);
            return Objects.requireNonNull(shard.last(run)).index() >= record.index()
                    ? Insertion.INDEX_TAKEN
                    : Insertion.into(append(shard, current, record, RunState.RUNNING, reason));
        });
    }

    private boolean append(RunShard shard, StoredRun current, StoredRecord record, RunState state, String reason) {
        shard.append(current.id(), RunShard.Entry.of(record));
        // A record is progress, so it resets the count of claims. The row is rewritten only if it changes.
        if (current.state() != state
                || current.claims() != 0
                || !current.reason().equals(reason)) {
            put(
                    shard,
                    current.changed(state, current.due(), current.epoch(), /* claims= */ 0, reason),
                    /* owned= */ true);
        }
        return current.cancelled();
    }

    @Override
    public void release(StoredRun run, RunState state, long due, String reason, @Nullable StoredRecord last) {
        change(shard(run.key()), shard -> {
            StoredRun current = requireOwned(shard, run);
            if (last != null) {
                shard.append(run.id(), RunShard.Entry.of(last));
            }
            // A cancellation or message that arrived while the run had an owner has not made it due, so do that now. If
            // the run waits for a message, its reason names the topic.
            boolean wakes = state == RunState.WAITING
                    && (current.cancelled() || shard.hasUnreceived(mapKey(run), run.id(), reason));
            long next = wakes ? now() : due;
            return put(
                    shard, current.changed(state, next, current.epoch(), /* claims= */ 0, reason), /* owned= */ false);
        });
    }

    @Override
    public void together(Runnable writes) {
        try {
            new StepUnit().run(Executors.callable(writes));
        } catch (Exception failure) {
            throw CallingThread.<RuntimeException>rethrow(outages.note(failure));
        }
    }

    @Override
    public void truncate(StoredRun run, int version, int records, Set<UUID> retired) {
        long now = now();
        change(shard(run.key()), shard -> {
            StoredRun current = requireOwned(shard, run);
            shard.truncate(run.id(), records);
            // Of each obsolete message (stored as a "letter"), only the id remains, to reject duplicates.
            retired.forEach(
                    each -> shard.retireLetter(run.name(), run.key(), each, now, now + StoredRun.limit(run.keep())));
            return put(shard, current.withVersion(version), /* owned= */ true);
        });
    }

    // ---- Claims

    @Override
    public List<StoredRun> claim(Set<String> workflows, int limit, boolean oneSuspect) {
        return claim(workflows, limit, each -> each.due(now(), limit, oneSuspect));
    }

    @Override
    public List<StoredRun> claim(Set<String> workflows, String tenant, int limit, boolean oneSuspect) {
        return claim(workflows, limit, each -> each.due(tenant, now(), limit, oneSuspect));
    }

    @Override
    public List<String> dueTenants(Set<String> workflows, String after, int limit) {
        return RunStore.inCyclicOrder(
                workflows.stream().flatMap(each -> queue(each).dueTenants(after, now(), limit).stream()), after, limit);
    }

    private List<StoredRun> claim(Set<String> workflows, int limit, Function<RunQueue, List<StoredRun>> due) {
        List<StoredRun> claimed = new ArrayList<>();
        while (!paused && claimed.isEmpty()) {
            List<StoredRun> next = candidates(workflows, limit, due);
            if (next.isEmpty()) {
                break;
            }
            next.forEach(each -> queue(each.workflow()).remove(each));
            try {
                claimed.addAll(claimAll(next));
            } catch (RuntimeException failure) {
                next.forEach(this::enqueue);
                throw failure;
            }
        }
        return claimed;
    }

    /** Returns the queue entries that have been due the longest, in the locking order of their shards. */
    private List<StoredRun> candidates(Set<String> workflows, int limit, Function<RunQueue, List<StoredRun>> due) {
        return RunQueue.oldestOfAll(workflows.stream().map(this::queue).map(due), limit)
                .sorted(Comparator.comparingInt(each -> shard(each.key()).number))
                .toList();
    }

    /** Claims the given runs in a single commit. */
    private List<StoredRun> claimAll(List<StoredRun> candidates) {
        return change(
                // The outer change only provides the transaction, which the change of each shard joins.
                shard(candidates.get(0).key()),
                first -> candidates.stream()
                        .flatMap(each ->
                                change(shard(each.key()), shard -> tryClaim(shard, reread(shard, each))).stream())
                        .toList());
    }

    @Override
    public @Nullable StoredRun claim(String name, String key) {
        return paused
                ? null
                : change(shard(key), shard -> tryClaim(shard, shard.get(mapKey(name, key))))
                        .orElse(null);
    }

    /** Makes this session the owner of a run, if that is active, unowned, due, and not held after a restore. */
    private Optional<StoredRun> tryClaim(RunShard shard, @Nullable StoredRun run) {
        if (run == null || !run.isActive() || shard.isOwned(run, session) || shard.isRestored(run)) {
            return Optional.empty();
        }
        if (run.due() > now()) {
            enqueue(run); // The clock may have gone back.
            return Optional.empty();
        }
        RunState state = run.state() == RunState.WAITING ? RunState.RUNNING : run.state();
        String patchMark = patchMarks.getOrDefault(run.workflow(), "");
        String reason = patchMark + run.reason();
        return Optional.of(put(
                shard, run.changed(state, run.due(), run.epoch() + 1, run.claims() + 1, reason), /* owned= */ true));
    }

    @Override
    public List<StoredRun> owned() {
        List<StoredRun> owned = new ArrayList<>();
        long now = now();
        for (RunShard each : shards) {
            read(each, shard -> {
                shard.forEach(run -> {
                    if (shard.isOwned(run, session)) {
                        owned.add(run);
                    } else if (run.isActive() && run.due() <= now && !shard.isRestored(run)) {
                        enqueue(run); // An error during a claim or release may have lost its entry.
                    }
                });
                return true;
            });
        }
        return owned;
    }

    @Override
    public long nextDue(Set<String> workflows) {
        long now = now();
        return workflows.stream()
                .flatMap(each -> queue(each).entries.stream().filter(run -> run.due() > now).findFirst().stream())
                .mapToLong(StoredRun::due)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    // ---- Queries

    @Override
    public @Nullable StoredRun find(String name, String key) {
        StagingSlot.Start staged = staging.find(mapKey(name, key));
        if (staged != null) {
            return staged.run();
        }
        return read(shard(key), shard -> archive.row(shard, name, key)).orElse(null);
    }

    @Override
    public @Nullable StoredRecord start(StoredRun run) {
        StagingSlot.Start staged = staging.find(mapKey(run));
        return staged != null
                ? staged.entry().toRecord()
                : read(
                                shard(run.key()),
                                shard -> Optional.ofNullable(shard.start(run))
                                        .or(() -> archive.history(shard, run).map(history -> history.get(0))))
                        .orElse(null);
    }

    @Override
    public List<StoredRecord> history(StoredRun run) {
        List<StoredRecord> history = new ArrayList<>();
        read(
                shard(run.key()),
                shard -> history.addAll(archive.history(shard, run).orElseGet(() -> shard.history(run))));
        return history;
    }

    @Override
    public List<StoredRun> list(
            @Nullable String name, @Nullable RunState state, String afterName, String afterKey, int limit) {
        return index.search(RunViews.queryAfter(name, state, afterName, afterKey), limit).stream()
                .map(Row::run)
                .toList();
    }

    @Override
    public List<Count> counts() {
        List<Count> counts = new ArrayList<>();
        for (RunShard each : shards) {
            read(each, shard -> {
                shard.forEach(run -> counts.add(RunViews.count(RunViews.of(run))));
                return counts.addAll(shard.archivedCounts());
            });
        }
        return RunViews.sum(counts.stream());
    }

    @Override
    public Inbox inbox() {
        return inbox;
    }

    @Override
    public Index index() {
        return index;
    }

    // ---- Actions of operators, and purging

    @Override
    public boolean cancel(StoredRun expected) {
        return change(shard(expected.key()), shard -> {
            StoredRun run = reread(shard, expected);
            if (run == null || run.state().hasEnded()) {
                return false;
            }
            long due = run.state() == RunState.WAITING ? now() : run.due();
            put(shard, run.cancelledAt(due), shard.isOwned(run, session));
            return true;
        });
    }

    @Override
    public boolean reset(StoredRun expected, RunState state, long due, String reason, int records) {
        return change(shard(expected.key()), shard -> {
            archive.restore(shard, expected.name(), expected.key());
            StoredRun run = reread(shard, expected);
            if (run == null || run.epoch() != expected.epoch() || run.state() != expected.state()) {
                return false;
            }
            shard.truncate(run.id(), records);
            put(shard, run.changed(state, due, run.epoch() + 1, /* claims= */ 0, reason), /* owned= */ false);
            return true;
        });
    }

    @Override
    public void append(StoredRun run, StoredRecord record) {
        change(shard(run.key()), shard -> {
            shard.append(run.id(), RunShard.Entry.of(record));
            return true;
        });
    }

    @Override
    public boolean isOutage(Throwable failure) {
        return outages.haveCaused(failure);
    }

    @Override
    public boolean isReachedBy(TransactionFailures.Source source) {
        return source.holds(Stores.of(environment).named(storeName).files());
    }

    @Override
    public boolean delete(StoredRun run) {
        return change(shard(run.key()), shard -> {
            archive.restore(shard, run.name(), run.key());
            return remove(shard, run, /* dueBy= */ Long.MAX_VALUE);
        });
    }

    /** Removes a run if it has ended and is due no later than {@code dueBy}. Returns whether it did. */
    private boolean remove(RunShard shard, StoredRun expected, long dueBy) {
        StoredRun run = reread(shard, expected);
        if (run == null || !run.state().hasEnded() || run.due() > dueBy) {
            return false;
        }
        dequeueAfterCommit(run);
        shard.remove(mapKey(run), run.id());
        return true;
    }

    @Override
    public List<StoredRun> expiringParents(long dueBy, int limit) {
        restoreExpired(limit);
        return endedQueue().stream()
                .takeWhile(each -> each.due() <= dueBy)
                .limit(limit)
                .filter(each -> each.state() != RunState.DONE)
                .toList();
    }

    @Override
    public boolean archive() {
        return archive.moveBatch();
    }

    /** Sets the heap space at which the ended runs of a shard are archived. For tests. */
    public void archiveAt(long bytes) {
        archive.maxEndedBytes = bytes;
    }

    /** Restores expired runs until the queue has enough for a purge, and returns the first due entries. */
    private List<StoredRun> restoreExpired(int limit) {
        boolean hasMore = true;
        while (hasMore
                && queue(ENDED_QUEUE).due(now(), limit, /* withSuspects= */ true).stream()
                                .count()
                        < limit) {
            hasMore = archive.restoreExpired();
        }
        return queue(ENDED_QUEUE).due(now(), limit, /* withSuspects= */ true);
    }

    @Override
    public int purge(int limit) {
        int purged = 0;
        // Stale entries, such as those of deleted runs, do not count towards the limit.
        for (List<StoredRun> due = restoreExpired(limit); !due.isEmpty(); due = restoreExpired(limit - purged)) {
            Map<RunShard, List<StoredRun>> byShard =
                    due.stream().collect(Collectors.groupingBy(each -> shard(each.key())));
            for (Map.Entry<RunShard, List<StoredRun>> batch : byShard.entrySet()) {
                List<Message> lost = new ArrayList<>();
                purged += change(batch.getKey(), shard -> removeExpired(shard, batch.getValue(), lost));
                UnreadMessages.reportExpired(lost, environment);
                batch.getValue().forEach(endedQueue()::remove);
            }
        }
        return purged;
    }

    /** Returns how many runs it has removed, and adds their unread messages to a list. */
    private int removeExpired(RunShard shard, List<StoredRun> runs, List<Message> lost) {
        int removed = 0;
        for (StoredRun each : runs) {
            List<Message> unread = shard.unread(mapKey(each), each.id());
            boolean isRemoved = remove(shard, each, /* dueBy= */ each.due());
            if (isRemoved) {
                removed++;
                lost.addAll(unread);
            }
        }
        return removed;
    }

    @Override
    public synchronized void setPaused(boolean value) {
        shards.get(0).setPaused(value);
        if (!value && hasRestored()) {
            for (RunShard each : shards) {
                if (read(each, RunShard::hasRestored)) {
                    each.releaseRestored();
                }
            }
            // Queue the runs again, because a claim drops the queue entry of a restored run that has not been released
            // yet.
            forEachRun(this::enqueue);
        }
        paused = value;
    }

    private boolean hasRestored() {
        if (mayHaveRestored && shards.stream().noneMatch(each -> read(each, RunShard::hasRestored))) {
            mayHaveRestored = false;
        }
        return mayHaveRestored;
    }

    @Override
    public boolean isPaused() {
        return paused || hasRestored();
    }

    @Override
    public void close() {
        archive.isClosed = true;
        shards.forEach(Checkpoints::release);
    }
}
