package dev.reknit.runtime.durable.compaction;

import dev.reknit.runtime.durable.changes.BetweenCalls;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.StoreExtension;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.NestedRecoveries;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.Pack;
import dev.reknit.runtime.durable.pack.PackErasure;
import dev.reknit.runtime.durable.pack.Packs;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the journal of a store is compacted into {@linkplain dev.reknit.runtime.durable packs}, and switches the
 * store to the new packs. It also erases deleted objects from the packs. Thread-safe; the work is done by the thread
 * that writes checkpoints, while calls continue.
 *
 * <p>A crash is harmless at each step: the pack becomes durable, a journal record announces it, the merged packs are
 * deleted, and the journal is pruned.
 *
 * <p>The store's callbacks {@linkplain #request request} a compaction if the journal is too long, the indexes take too
 * much memory, or removed objects occupy half of the store. In a compaction, {@link CompactionPoint} chooses how much
 * of the journal to replace, {@link Compaction} writes the pack, {@link #install} switches new readers to it, and
 * {@link #cleanUp} waits for the earlier readers before it deletes their files.
 *
 * <p>In this class, the <i>log</i> is the journal. A <i>removed</i> object has a tombstone, but its bytes stay until a
 * compaction. A <i>deleted</i> object must be erased from the packs at once. The store's {@code contents()} say where
 * each object is. They consist of the current packs ({@code leases().current()}), the journal's index ({@code log()},
 * which the store also offers as {@code index()}), and that of the files ({@code checkpointIndex()}).
 */
public final class Compactor implements StoreExtension {
    private static final long DEFAULT_LOG_BYTES = 64 << 20;
    private static final long MIN_LOG_BYTES = 1 << 10;

    /** Removed objects trigger no compaction while they occupy fewer bytes than this. */
    private static final long MIN_REMOVED_BYTES = 4 << 20;

    /** The journal's index may gain one object for this many bytes of the heap before it is compacted. */
    private static final long HEAP_BYTES_PER_CHANGED_OBJECT = 4 << 10;

    /** The longest wait for a running compaction, or for the readers of replaced packs. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final DurableStore store;

    /** Completes when the requested compaction ends; null if there is none. Further requests are ignored meanwhile. */
    private final AtomicReference<@Nullable CompletableFuture<@Nullable Void>> running = new AtomicReference<>();

    /** The deletions that are outstanding since the last switch of packs. Confined to the checkpoint writer. */
    private final List<Runnable> pendingCleanup = new ArrayList<>();

    private final RemovedBytes removedBytes;

    /** The access to the store's files; null while compaction is not enabled. */
    private volatile @Nullable DirectAccess access;

    /** The configured size of the journal that triggers a compaction; 0 if it is not configured. */
    private volatile long maxLogBytes;

    /** Whether {@link #request} is ignored: during shutdown, and in a tool that compacts only once. */
    private volatile boolean stopped;

    /** The growth of the journal's index, in objects, that triggers a compaction: about a tenth of the heap. */
    private volatile long maxChangedObjects = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CHANGED_OBJECT;

    /**
     * The position from which recovery needs the journal. Checkpoints and packs advance it. Earlier records may stay
     * for backups and shipping, and do not count towards the size of the journal.
     */
    private volatile long neededFrom;

    /**
     * The size of the journal's index after the last attempt to compact. Only growth beyond it triggers the next one,
     * because compaction cannot drop the objects that are in memory.
     */
    private volatile int lastIndexSize;

    /** The number of objects that had checkpoint files after that attempt. */
    private volatile int lastFileOwners;

    public Compactor(DurableStore store) {
        this.store = store;
        this.removedBytes = new RemovedBytes(store.contents());
    }

    /** Returns the compactor of a store that was opened with one. */
    public static Compactor of(DurableStore store) {
        return Objects.requireNonNull(store.context().extension(Compactor.class));
    }

    /** Enables compaction, if the store supports it. The store's in-doubt atomic calls have already been resolved. */
    public void start(StoreSettings settings) {
        maxLogBytes = settings.bytes("maxLogBytes", MIN_LOG_BYTES, 0);
        DirectAccess direct = store.contents().access();
        if (direct == null) {
            return;
        }
        Packs packs = store.contents().leases().current();
        neededFrom = packs.position() + 1;
        access = direct;
        direct.onNewSegment(this::requestIfJournalIsLarge);
        for (Pack each : packs.all()) {
            if (each.indexDamage() != null) {
                store.report(StoreCode.PACK_INDEX_REBUILT, store, each.indexDamage());
            }
            if (each.needsNewIndex()) {
                request();
            }
        }
        removedBytes.countTombstones();
        requestIfManyBytesAreRemoved();
        requestIfJournalIsLarge();
        requestIfIndexIsLarge();
    }

    @Override
    public boolean boundsJournal() {
        return isEnabled();
    }

    public boolean isEnabled() {
        return access != null;
    }

    /** Overrides the limit that follows from the size of the heap. For tests. */
    public void maxChangedObjects(long max) {
        maxChangedObjects = max;
    }

    // ---- triggers

    /** Notes that checkpoint files have replaced the journal before a position. */
    @Override
    public void pruning(long position) {
        neededFrom = position;
    }

    /**
     * Starts a compaction if the journal exceeds the configured limit. If none is configured, the journal must exceed
     * both the default and the size of all checkpoint files.
     */
    private void requestIfJournalIsLarge() {
        long bytes = Objects.requireNonNull(access).logBytesFrom(neededFrom);
        boolean isLarge = maxLogBytes != 0
                ? bytes > maxLogBytes
                : bytes > DEFAULT_LOG_BYTES && bytes > store.checkpointIndex().bytes();
        if (isLarge) {
            request();
        }
    }

    @Override
    public void removing(Identity identity) {
        if (isEnabled()) {
            removedBytes.add(identity);
        }
    }

    /** Called after a removal, whose bytes {@link #removing} has counted. */
    @Override
    public void removed() {
        requestIfManyBytesAreRemoved();
    }

    private void requestIfManyBytesAreRemoved() {
        if (isEnabled()
                && hasTooManyRemovedBytes()
                && !store.isClosed()
                && store.storage().failure() == null) {
            request();
        }
    }

    private boolean hasTooManyRemovedBytes() {
        return removedBytes.areHalfOfTheStore(
                Objects.requireNonNull(access).logBytesFrom(neededFrom),
                maxLogBytes == 0 ? MIN_REMOVED_BYTES : Math.min(MIN_REMOVED_BYTES, maxLogBytes));
    }

    @Override
    public void checkpointed() {
        requestIfIndexIsLarge();
    }

    /**
     * Called before the checkpoint files of an object are deleted. If the journal was pruned beyond the packs, only
     * such files account for the records in between. So this method compacts first; otherwise those records would look
     * lost.
     */
    @Override
    public void removingFiles() {
        if (store.storage().first() > store.contents().leases().current().position() + 1) {
            compact();
        }
    }

    /** Starts a compaction if the indexes take too much memory. */
    private void requestIfIndexIsLarge() {
        if (isEnabled() && (indexGrowth() > maxChangedObjects || hasManyFileOwners())) {
            request();
        }
    }

    /** Returns the number of objects that the journal's index has gained since the last attempt to compact. */
    private int indexGrowth() {
        return store.index().size() - lastIndexSize;
    }

    /**
     * Returns whether the objects with checkpoint files have doubled since the last attempt, beyond the tolerated
     * number.
     */
    private boolean hasManyFileOwners() {
        return store.checkpointIndex().objects() > 2 * lastFileOwners + Compaction.MAX_FILE_OWNERS;
    }

    /**
     * Delays a thread that is about to add to the index, if compaction has fallen behind. A thread within a call waits
     * only after the call has ended, because compaction may need the call's locks.
     *
     * @param call the undo log of the thread's outermost call; null if there is none
     */
    @Override
    public void beforeIndexGrows(@Nullable UndoLog call) {
        requestIfIndexIsLarge();
        if (!isBehind() || NestedRecoveries.isActive()) {
            return;
        }
        if (call == null) {
            awaitRunning();
        } else {
            // Queue the wait twice, so that it runs after the tasks that the rest of the call adds. Those tasks may
            // release locks.
            call.afterwards(() -> call.afterwards(() -> beforeIndexGrows(null)));
        }
    }

    /** Returns whether the index has grown by twice the amount that triggers a compaction. */
    private boolean isBehind() {
        return indexGrowth() > 2 * maxChangedObjects;
    }

    /** Submits a compaction to the checkpoint writer, unless one is pending or running. */
    private void request() {
        CompletableFuture<@Nullable Void> compaction = new CompletableFuture<>();
        if (!stopped && running.compareAndSet(null, compaction)) {
            try {
                var _ = store.submit(this::compact).whenComplete((done, failure) -> {
                    running.set(null);
                    compaction.complete(null);
                    if (failure != null && store.storage().failure() == null) {
                        store.report(StoreCode.COMPACTION_FAILED, store, failure.getCause());
                    }
                    // Check again, because an object that was removed during this compaction could not start another
                    // compaction.
                    requestIfManyBytesAreRemoved();
                });
            } catch (Error notRequested) {
                running.set(null);
                compaction.complete(null);
                throw notRequested;
            }
        }
    }

    /**
     * Waits for a running compaction to finish, so that short-lived programs also compact their stores, and prevents
     * further compactions.
     */
    @Override
    public void stopping() {
        stopped = true;
        awaitRunning();
    }

    private void awaitRunning() {
        CompletableFuture<@Nullable Void> compaction = running.get();
        if (compaction != null && !store.writer().isThisThread()) {
            compaction
                    .copy()
                    .completeOnTimeout(null, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }
    }

    // ---- compacting

    /** Compacts the journal, unless a running call prevents that. Must be called by the checkpoint writer. */
    public void compact() {
        compact(Compaction.MAX_FILE_OWNERS);
    }

    /**
     * Compacts the store. If more than {@code maxFileOwners} objects have checkpoint files, the files of small,
     * unloaded objects move into the pack.
     */
    public void compact(int maxFileOwners) {
        CompactionPoint point = new CompactionPoint(store);
        DurableObject busy = runCompaction(point, maxFileOwners, /* isFull= */ false) ? null : point.busy();
        if (busy != null && !store.writer().isPostponed(busy.context())) {
            // Waits like a checkpoint, so that a call which hangs is reported.
            ObjectContext object = busy.context();
            var _ = store.writer()
                    .submit(object, () -> BetweenCalls.runAhead(object, BetweenCalls.WAIT_NANOS, () -> true));
        }
    }

    /** As {@link #compactFully}, for a tool that has not {@linkplain #start started} automatic compactions. */
    public void compactOnce() {
        stopped = true;
        access = store.contents().access();
        long _ = compactFully();
    }

    /**
     * Merges the journal and all packs into one pack, and waits for that.
     *
     * @return the number of bytes by which the store's files have shrunk; 0 if they have not
     * @throws IllegalStateException if the store cannot be compacted, or running calls prevent it
     */
    public long compactFully() {
        if (!isEnabled()) {
            throw new IllegalStateException(
                    "Store " + store + " is not compacted: it is read-only, or has no journal in files");
        }
        long before = bytes();
        CheckpointWriter.join(store.submit(() -> {
            store.storage().checkAvailable();
            // Append a record, so that the compaction has a new position even if nothing was written since the last
            // compaction.
            long _ = store.contents().leases().current().announce(store.storage());
            CompactionPoint point = new CompactionPoint(store);
            if (!runCompaction(point, Compaction.MAX_FILE_OWNERS, /* isFull= */ true)) {
                DurableObject busy = point.busy();
                String call = busy == null ? "" : ": " + busy.lock().runningCall() + " on " + busy;
                throw new IllegalStateException("Store " + store
                        + " was not compacted, because calls did not end in time" + call + ". Try again");
            }
        }));
        return Math.max(0, before - bytes());
    }

    private long bytes() {
        Folder files = store.storage().files();
        try {
            return files == null ? 0 : StoreFiles.bytes(files);
        } catch (IOException e) {
            throw StoreException.on("Cannot measure the store in " + files, e);
        }
    }

    /**
     * Runs one compaction, and returns whether it has written a pack. {@code isFull} means that
     * {@link #compactFully} has asked for it, so all packs are merged.
     */
    private boolean runCompaction(CompactionPoint point, int maxFileOwners, boolean isFull) {
        DirectAccess direct = access;
        if (direct == null || store.isClosed() || store.storage().failure() != null) {
            return false;
        }
        boolean mergesAll = isFull || hasTooManyRemovedBytes();
        removedBytes.compacting(mergesAll);
        try {
            store.finishDeletions();
            cleanUp();
            long position = point.choose();
            if (position > store.contents().leases().current().position()) {
                Compaction compaction = new Compaction(store, direct, position);
                Packs written = compaction.write(maxFileOwners, mergesAll);
                pendingCleanup.addAll(compaction.cleanup());
                install(written);
                removedBytes.countRemovedMeanwhile(written.all().get(0));
                return true;
            }
            return false;
        } finally {
            lastIndexSize = store.index().size();
            lastFileOwners = store.checkpointIndex().objects();
        }
    }

    // ---- erasing deleted objects

    /**
     * Rewrites the packs so that they contain no trace of the given removed objects. Must be called by the checkpoint
     * writer.
     */
    @Override
    public void erase(Set<Identity> identities) {
        cleanUp();
        Packs before = store.contents().leases().current();
        // The packs also record which identity each id in the journal stands for. Those entries are erased too.
        Map<Long, Identity> names = new HashMap<>(before.names(store.storage()));
        if (hasTraceOf(before, identities)) {
            names.values().removeAll(identities);
            install(PackErasure.rewrite(store.storage(), before, identities, names, store.contents()::open));
        }
    }

    private boolean hasTraceOf(Packs packs, Set<Identity> identities) {
        return !Collections.disjoint(packs.names(store.storage()).values(), identities)
                || identities.stream().anyMatch(packs::mayHave);
    }

    /** Rejects a deletion that would have to rewrite a damaged pack. Must be called by the checkpoint writer. */
    @Override
    public void checkErasable(Set<Identity> identities) {
        Packs packs = store.contents().leases().current();
        if (!hasTraceOf(packs, identities)) {
            return;
        }
        for (Pack each : packs.all()) {
            if (!each.findDamagedBlocks().isEmpty()) {
                store.context().reportDamagedPacks();
                throw new StoreException(
                        "Nothing was deleted: " + Snapshot.file(each.snapshot().number()) + " in " + store.storage()
                                + " is damaged, and the deletion has to rewrite it. Stop the application, run"
                                + " reknit repair --from with its backups or its site, and delete again.",
                        each.blockDamage());
            }
        }
    }

    // ---- switching to new packs

    /** Makes the packs current for new readers, and deletes those that they replace. */
    private void install(Packs packs) {
        StoreIndex contents = store.contents();
        store.context().reportDamagedPacks();
        List<Snapshot> replaced = new ArrayList<>(contents.leases().current().snapshots());
        replaced.removeAll(packs.snapshots());
        contents.leases().install(packs);
        neededFrom = packs.position() + 1;
        pendingCleanup.add(() -> replaced.forEach(contents::discard));
        cleanUp();
    }

    /** Deletes the files that the current packs have replaced. If that fails, the next compaction tries again. */
    private void cleanUp() {
        if (pendingCleanup.isEmpty()) {
            return;
        }
        StoreIndex contents = store.contents();
        Packs packs = contents.leases().current();
        // Record the newest pack in the journal, so that a later reader notices if it is missing.
        long _ = packs.announce(store.storage());
        if (!contents.leases().awaitOutdatedReaders(TIMEOUT)) {
            throw new StoreException(
                    "The old packs of store " + store
                            + " cannot be deleted yet: an object has been recovering for over " + TIMEOUT.toSeconds()
                            + " s.",
                    null);
        }
        pendingCleanup.forEach(Runnable::run);
        contents.log().discardUpTo(packs.position(), named -> store.isLive(Identity.of(named)));
        store.prunePacked(packs.position() + 1);
        pendingCleanup.clear();
    }
}
