package dev.reknit.runtime.durable.lifecycle;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.Durability;
import dev.reknit.LockTimeoutException;
import dev.reknit.Recover;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.checkpoint.CheckpointReason;
import dev.reknit.runtime.durable.commit.TwoPhaseCommits;
import dev.reknit.runtime.durable.context.CheckpointWriter;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.durable.context.StoreExtension;
import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.format.CheckpointIndex;
import dev.reknit.runtime.durable.format.FormerNameResolver;
import dev.reknit.runtime.durable.format.MissingCheckpoint;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.metrics.StoreMeters;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.IoThread;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFailedException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.store.lifecycle.SoleWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An open store with its live durable objects. It admits new objects, resolves transactions in doubt, completes
 * deletions and removals, prunes the journal, and saves the objects when it is closed. Thread-safe.
 *
 * <p>A local store goes through these steps:
 *
 * <ol>
 *   <li>{@link #open} indexes the files and the journal, and {@link #announce} reports the opening.
 *   <li>{@link #resolveInDoubt} completes the two-phase commits that a crash has interrupted.
 *   <li>{@link #admit} recovers each object at the end of its constructor.
 *   <li>The journal is shortened by {@link #pruneJournal} after checkpoints or, once the store has packs, by {@link
 *       #prunePacked} after compactions. Both first <i>carry</i> the old records that are still needed, which means to
 *       append them again.
 *   <li>{@link #end} saves the objects when the JVM exits, and {@link #close} when the store is closed.
 * </ol>
 *
 * <p>A <i>deletion</i> erases an object from all files, whereas a <i>removal</i> only appends a tombstone. A
 * transaction's removal is <i>pending</i> from its commit until that tombstone is appended. In a shared store, each
 * object has an instance of this class to itself ({@link #openForOneObject}).
 */
public final class DurableStore {
    /**
     * Limits how often the journal is pruned, since pruning visits every indexed object. With n indexed objects, the
     * journal is pruned once per n / OBJECTS_PER_CHECKPOINT checkpoints.
     */
    private static final int OBJECTS_PER_CHECKPOINT = 64;

    /** The state and services that the store shares with its objects. */
    private final StoreContext context;

    private final String name;
    /** The underlying storage: the journal and the files. */
    private final Store store;

    private final Environment environment;

    /** Knows where each stored object is. The next four fields are its components. */
    private final StoreIndex storeIndex;

    /** The journal records of each object. */
    private final LogIndex logIndex;

    /** The checkpoint files that exist. */
    private final CheckpointIndex checkpointIndex;

    /** The journal's record of the checkpoint files and deletions. */
    private final CheckpointDirectory checkpointDirectory;

    private final FormerNameResolver resolver;
    private final OtherStores otherStores;

    /** The transactions that this store shares with other stores or databases. */
    private final TwoPhaseCommits twoPhaseCommits;

    /** Keeps the failure and repair statistics of guarded methods and pools in the journal. */
    private final LoggedLifetimes lifetimes;

    /** The live object of each identity. */
    private final LiveObjects liveObjects;

    /** Reports stored objects whose class is no longer a durable class of the application. */
    private final UnclaimedNames unclaimed;

    private final CheckpointWriter writer;
    /** Keeps objects with a pending removal reachable, so that their identities stay claimed. */
    private final Map<DurableObject, Object> awaitingTombstones = new ConcurrentHashMap<>();

    /** Counts the threads between {@link #enter} and {@link #leave}, whose objects may have no claim yet. */
    private final AtomicInteger users = new AtomicInteger();

    /** The time that indexing the store's objects took. */
    private long loadNanos;

    /** The checkpoints since the journal was last pruned. Confined to the checkpoint writer. */
    private int unprunedCheckpoints;

    /** Set from {@link #beginDrain} until {@link #close}. */
    @GuardedBy("this")
    private @Nullable FinalSaves draining;

    private DurableStore(String name, Function<DurableStore, StoreContext> creation, OtherStores otherStores) {
        this.context = creation.apply(this);
        this.otherStores = otherStores;
        this.name = name;
        this.store = context.storage();
        this.environment = context.environment();
        this.writer = context.writer();
        this.storeIndex = context.contents();
        this.logIndex = storeIndex.log();
        this.checkpointIndex = storeIndex.files();
        this.checkpointDirectory = storeIndex.directory();
        this.resolver = storeIndex.resolver();
        this.liveObjects = new LiveObjects(resolver);
        this.unclaimed = new UnclaimedNames(environment, store, storeIndex, otherStores);
        this.twoPhaseCommits = new TwoPhaseCommits(name, store, logIndex);
        this.lifetimes = new LoggedLifetimes(store, environment);
    }

    // ---- opening

    /**
     * Opens a store that belongs to this process: builds its index, and completes interrupted deletions.
     *
     * @param packs creates the extension that manages the store's packs, which a deletion has to rewrite
     * @throws StoreException if the store cannot be read
     * @throws IllegalStateException if another instance writes to it
     */
    public static DurableStore open(
            String name,
            Store store,
            Environment environment,
            OtherStores otherStores,
            Function<DurableStore, StoreExtension> packs) {
        SoleWriter.acquire(name, store);
        try {
            DurableStore opened = new DurableStore(
                    name,
                    self -> new StoreContext(
                            name,
                            store,
                            environment,
                            new CheckpointWriter(name),
                            self.createMeters(name, store, environment),
                            /* ofOneObject= */ false),
                    otherStores);
            opened.context.extend(packs.apply(opened));
            opened.load();
            return opened;
        } catch (Throwable failure) {
            SoleWriter.release(store);
            throw failure;
        }
    }

    /** Opens the store of {@linkplain StoreContext#isOfOneObject one object}, which has no packs. */
    public static DurableStore openForOneObject(StoreContext context, OtherStores otherStores) {
        DurableStore opened = new DurableStore(context.toString(), self -> context, otherStores);
        opened.load();
        return opened;
    }

    /** Called from the constructor, before the fields are set. */
    private StoreContext.Monitoring createMeters(String name, Store store, Environment environment) {
        return new StoreContext.Monitoring(new StoreMeters(
                environment.metrics(),
                name,
                // The gauges: failed, in an outage, live objects, and changes since their checkpoints.
                () -> !isClosed() && !store.isStandby() && store.failure() != null ? 1 : 0,
                () -> !isClosed() && store.outage() != null ? 1 : 0,
                () -> isClosed() ? 0 : durables().size(),
                () -> isClosed() ? 0 : changesSinceCheckpoints()));
    }

    private long changesSinceCheckpoints() {
        return durables().stream()
                .mapToLong(each -> each.context().metrics().changes())
                .sum();
    }

    /** Builds the index, checks that no file is missing, and completes what an earlier run has left unfinished. */
    private void load() {
        long start = environment.clock().nanoTime();
        buildIndex();
        checkFiles();
        if (!store.isStandby()) { // The remaining steps write.
            recordOpening();
            tryFinishDeletions();
        }
        loadNanos = environment.clock().nanoTime() - start;
    }

    /** Builds the index, the failure history and the lifetimes in one pass over the files and the journal. */
    private void buildIndex() {
        storeIndex.build(
                file -> context.failureHistory().take(file.header(), file.position()), (position, type, data) -> {
                    context.failureHistory().read(position, type, data.duplicate());
                    lifetimes.read(position, type, data);
                });
    }

    /** Throws if a pack is missing. Damaged or missing checkpoint files are only reported. */
    private void checkFiles() {
        List<Flaw> missingPacks = storeIndex.finder().missing();
        if (!missingPacks.isEmpty()) {
            throw new StoreCorruptException(store.toString(), missingPacks.get(0));
        }
        storeIndex
                .damaged()
                .forEach((number, why) -> environment.publish(new CheckpointEvent.Damaged(name, number, number, why)));
        storeIndex.missingCheckpoints().forEach(this::reportMissing);
    }

    private void reportMissing(MissingCheckpoint missing) {
        StoreCorruptException why = new StoreCorruptException(store.toString(), missing.flaw());
        environment.publish(new CheckpointEvent.Damaged(name, missing.newest(), missing.number(), why));
    }

    /** Appends the files that the journal does not list, the start of this run, and the number of the newest pack. */
    private void recordOpening() {
        checkpointDirectory.complete(store, checkpointIndex);
        // The store of a single object records no run, so that loading and releasing the object write nothing.
        if (!context.isOfOneObject()) {
            context.failureHistory().begin(store);
        }
        boolean hasPacks = storeIndex.finder().isAny();
        if (hasPacks) { // A later reader must notice if the newest pack is missing.
            long _ = storeIndex.leases().current().announce(store);
        }
    }

    /** Reports that the application has opened the store, and the stored classes that it has not woven. */
    public void announce(@Nullable ClassLoader loader) {
        unclaimed.reportUnwoven(loader);
        lifetimes.begin();
        if (environment.wants(StoreEvent.Opened.class)) {
            environment.publish(new StoreEvent.Opened(
                    name, store.toString(), checkpointIndex.objects(), logIndex.entries(), loadNanos));
        }
    }

    /**
     * Asks the deciding stores for the outcomes of the transactions that this store has only prepared.
     *
     * @throws StoreException if one of them cannot be opened
     */
    public void resolveInDoubt(@Nullable ClassLoader loader) {
        twoPhaseCommits.resolveAndForget(other -> openDecidingStore(other, loader));
        completeRemovals();
    }

    /**
     * As {@link #resolveInDoubt}, but for a store that does not commit the outcomes. The deciders therefore have to
     * keep the outcomes.
     */
    public void resolveInDoubtInMemory(@Nullable ClassLoader loader) {
        twoPhaseCommits.resolve(other -> openDecidingStore(other, loader));
    }

    private @Nullable StoreContext openDecidingStore(String name, @Nullable ClassLoader loader) {
        return Stores.of(context.environment()).openIfExists(name, loader)
                ? otherStores.open(name, loader).context()
                : null;
    }

    // ---- admitting and checkpointing objects

    /** Lets the extensions delay a thread that is about to add an object or a tombstone to the index. */
    void throttle() {
        context.extensions().forEach(each -> each.beforeIndexGrows(Activation.outermostLog()));
    }

    /**
     * Gives a new object its identity, its stored state and an open journal.
     *
     * @param claim claims the identity; its result has the same meaning as the result of this method
     * @return the identity of a conflicting live object; null if the object was admitted
     */
    public @Nullable Identity admit(
            DurableObject durable, NewObject object, Function<DurableObject, @Nullable Identity> claim) {
        DurableClass type = object.type();
        InstanceLock lock = durable.context().lock();
        lock.lock(); // Lock first, so that a thread which finds the claim can wait for the recovery.
        try {
            Identity conflict = claim.apply(durable);
            context.checkOpen(object.identity()); // After the claim, so that a later close finds the object.
            if (conflict != null) {
                return conflict;
            }
            // A running checkpoint of the object's predecessor could delete files that recovery reads.
            writer.awaitClosedObjects();
            durable.listen(resolver.begin(object.identity(), type.formerNames()));
            unclaimed.claim(type);
            if (object.replicas() != null) {
                object.replicas().accept(durable);
            }
            // An object waits for a manual recovery only if there is something to recover.
            if (type.recover() == Recover.AUTO || !context.hasAnythingOf(object.identity())) {
                NestedRecoveries.recover(durable, object.self());
            } else {
                durable.context().rejectCallsUntilRecovered();
            }
            durable.context().extensions().forEach(ObjectExtension::constructorReturned);
            return null;
        } catch (Throwable failure) {
            liveObjects.leave(durable);
            throw failure;
        } finally {
            lock.unlock();
        }
    }

    /** Records the former names of a recovered object, before any further record of it is written. */
    void recordFormerNames(ObjectContext object, List<String> formerNames) {
        CheckpointDirectory.Entry entry = checkpointDirectory.find(object.identity());
        boolean areRecorded =
                entry == null ? formerNames.isEmpty() : entry.formerNames().containsAll(formerNames);
        if (!areRecorded) {
            CheckpointDirectory.Entry before = resolver.entry(object.identity());
            long number = before == null ? object.log().number() : before.number();
            long _ = checkpointDirectory.enter(
                    store, object.identity(), new CheckpointDirectory.Entry(number, formerNames, List.of()));
        }
    }

    /**
     * Checkpoints the objects that have changed, and waits until the checkpoints are written. Returns the number of
     * objects that were ready.
     */
    public static int checkpointAll(List<DurableObject> durables) {
        List<CompletableFuture<@Nullable Void>> requested = new ArrayList<>();
        for (DurableObject each : durables) {
            if (each.context().isReady()) {
                requested.add(each.checkpointer().request(CheckpointReason.ASKED, /* evenIfUnchanged= */ false));
            }
        }
        RuntimeException failure = null;
        for (CompletableFuture<@Nullable Void> each : requested) {
            try {
                CheckpointWriter.join(each);
            } catch (RuntimeException one) {
                if (failure == null) {
                    failure = one;
                } else if (failure != one) {
                    failure.addSuppressed(one);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
        return requested.size();
    }

    // ---- deletions

    /**
     * Deletes objects permanently, and waits until that is complete.
     *
     * @throws StoreException if the deletion fails; if it had begun, the objects are gone, and the next opening of the
     *     store completes it
     */
    public void delete(Collection<Identity> identities) {
        List<String> unreadable = store.unreadable();
        if (!unreadable.isEmpty()) {
            throw new StoreException(
                    "Nothing was deleted: " + store + " contains " + String.join(", ", unreadable)
                            + ", which cannot be read and may hold data of the object. Delete them, or move them"
                            + " away",
                    null);
        }
        // Let the extensions reject the deletion before anything is changed.
        CheckpointWriter.join(
                submit(() -> context.extensions().forEach(each -> each.checkErasable(Set.copyOf(identities)))));
        List<DurableObject> alive = liveObjects.reserve(identities); // Blocks new claims until claims.free.
        CompletableFuture<@Nullable Void> deleted;
        try {
            context.checkOpen(identities);
            alive.forEach(DurableObject::delete);
            deleted = submit(() -> {
                Deletion deletion = new Deletion(this);
                try {
                    deletion.begin(identities);
                } finally {
                    // The claims are freed only now, even if the calling thread has stopped waiting.
                    liveObjects.free(identities);
                }
                deletion.end();
            });
        } catch (Throwable notBegun) {
            liveObjects.free(identities);
            throw notBegun;
        }
        CheckpointWriter.join(deleted);
    }

    /**
     * Completes deletions that an earlier run has begun. After a failure the objects are still gone, and the next
     * opening tries again.
     */
    private void tryFinishDeletions() {
        try {
            finishDeletions();
        } catch (StoreException failure) {
            environment.publish(StoreCode.STORE_PURGE_FAILED.at(store, name, failure));
        }
    }

    /** Deletes obsolete files, and completes the erasures that were interrupted. */
    public void finishDeletions() {
        Deletion deletion = new Deletion(this);
        checkpointDirectory.unfinished().forEach(deletion::resume);
        deletion.end();
    }

    // ---- removals

    /** Keeps an object that a transaction has removed, until the journal has its removal record (tombstone). */
    void retainUntilTombstone(DurableObject removed) {
        Object self = removed.context().proxy();
        if (self != null) {
            awaitingTombstones.put(removed, self);
        }
        // The transaction was in doubt, so its own thread no longer waits to append the tombstone.
        if (UndoLog.isOutside()) {
            IoThread.executor().execute(this::tryCompleteRemovals);
        }
    }

    /**
     * Appends the tombstones of the objects whose removals were committed by transactions. The commit record decides
     * the removal, so after a crash before the tombstone, the next opening of the store appends it.
     */
    private void completeRemovals() {
        pendingRemovals().forEach(this::completeRemovalOf);
    }

    /**
     * Completes the pending removals if possible. After a failure, the next request for the object or for the keys
     * tries again.
     */
    void tryCompleteRemovals() {
        try {
            completeRemovals();
        } catch (StoreException | CheckpointDeadlockException | LockTimeoutException postponed) {
            // The transaction has committed, and the store reports its own failure.
        }
    }

    void completeRemovalOf(Identity identity) {
        if (!store.isStandby() && isRemovalPending(identity)) {
            new Removal(this, List.of(identity)).complete();
            awaitingTombstones
                    .keySet()
                    .removeIf(each -> !logIndex.isRemovalPending(each.log().number()));
        }
    }

    boolean isRemovalPending(Identity identity) {
        return pendingRemovals().contains(identity);
    }

    private List<Identity> pendingRemovals() {
        var pending = logIndex.pendingRemovals();
        return pending.isEmpty()
                ? List.of()
                : pending.stream().map(Identity::of).toList();
    }

    // ---- the checkpoint writer and pruning

    /** Runs a task on the thread that writes checkpoints. */
    public CompletableFuture<@Nullable Void> submit(Runnable task) {
        return writer.submit(task);
    }

    public CheckpointWriter writer() {
        return writer;
    }

    /** Prunes the journal that checkpoint files have replaced. Called by the checkpoint writer. */
    void pruneJournal() {
        boolean hasPacks = !storeIndex.leases().current().all().isEmpty();
        if (hasPacks) {
            return; // Only prunePacked may prune such a journal.
        }
        unprunedCheckpoints++;
        if (unprunedCheckpoints * OBJECTS_PER_CHECKPOINT < logIndex.size() + checkpointIndex.objects()) {
            return;
        }
        unprunedCheckpoints = 0;
        storeIndex.deleteObsolete();
        long needed = checkpointIndex.neededFrom(logIndex, settled());
        context.extensions().forEach(each -> each.pruning(needed));
        twoPhaseCommits.carry(needed, this::contextIfOpen);
        lifetimes.carry(needed);
        // The directory either carries its entries, or lowers the limit to keep them.
        store.prune(checkpointDirectory.carriedBefore(store, needed));
    }

    /** Prunes the log that packs have replaced, after appending again the records that belong to no object. */
    public void prunePacked(long before) {
        storeIndex.deleteObsolete();
        twoPhaseCommits.carry(before, this::contextIfOpen);
        lifetimes.carry(before);
        checkpointDirectory.carryPast(store, before);
        context.failureHistory().carry(store); // Checkpoint files repeat this history, but packs do not.
        store.prune(before);
    }

    private @Nullable StoreContext contextIfOpen(String other) {
        DurableStore open = otherStores.ifOpen(other);
        return open == null ? null : open.context();
    }

    /** Returns whether the object with an identity, or its successor under a new name, is in memory. */
    public boolean isLive(Identity identity) {
        Identity successor = resolver.successor(identity);
        return liveObjects.alive(identity) != null || (successor != null && liveObjects.alive(successor) != null);
    }

    /**
     * Returns the journal position before which all records are durable and indexed. The durable position is read
     * first, because a writer marks its log as unsettled before it appends a record.
     */
    public long settled() {
        long limit = store.durable() + 1;
        for (DurableObject each : liveObjects.all()) {
            long from = each.log().unsettledFrom(); // 0 unless the object is appending a record.
            limit = from == 0 ? limit : Math.min(limit, from);
        }
        return limit;
    }

    // ---- shutdown

    /**
     * Checkpoints the changed objects of some stores when the JVM exits. The objects stay open, since calls may
     * continue until the process exits.
     */
    public static void end(List<DurableStore> stores) {
        GracePeriod grace = new GracePeriod();
        List<FinalSaves> begun =
                stores.stream().map(each -> each.beginEnd(grace)).toList();
        for (int i = 0; i < stores.size(); i++) {
            stores.get(i).end(begun.get(i));
        }
    }

    private synchronized FinalSaves beginEnd(GracePeriod grace) {
        FinalSaves saves = new FinalSaves(context, grace);
        if (!isClosed()) {
            context.extensions().forEach(StoreExtension::stopping);
            context.markEnding();
            saves.begin(durables());
        }
        return saves;
    }

    private synchronized void end(FinalSaves saves) {
        if (!isClosed()) {
            saves.finish();
            if (draining == null) {
                context.setStopDeadline(null); // No thread waits for the checkpoints of later changes.
            }
            try {
                endRun(Durability.SYNC); // This also makes all earlier records durable.
            } catch (StoreFailedException reported) {
                return;
            }
            context.extensions().forEach(StoreExtension::exited);
        }
    }

    /** Begins a close: requests checkpoints of the changed objects. Objects can still be loaded and changed. */
    public synchronized void beginDrain(GracePeriod grace) {
        if (draining == null && !isClosed()) {
            FinalSaves saves = new FinalSaves(context, grace);
            draining = saves;
            context.markDraining();
            context.extensions().forEach(StoreExtension::stopping);
            saves.begin(durables());
        }
    }

    /** As {@link #beginDrain}, and waits for the checkpoints and the running calls. */
    public synchronized void drain(GracePeriod grace) {
        beginDrain(grace);
        if (draining != null) {
            draining.drain(this::durables);
        }
    }

    /** Saves and closes the objects, and detaches from the store, which is about to be closed. Idempotent. */
    public synchronized void close() {
        drain(new GracePeriod());
        FinalSaves saves = draining;
        draining = null;
        if (saves != null) {
            context.markClosed();
            saves.close(durables());
            writer.shutdown();
            try { // Only from here on can no object write.
                endRun(Durability.ASYNC);
                context.extensions().forEach(StoreExtension::closed);
            } finally {
                SoleWriter.release(store);
            }
        }
    }

    /** Detaches from a store whose start has failed before any object was admitted, so that it can be tried again. */
    public void abandon() {
        context.markClosed();
        SoleWriter.release(store);
    }

    /** Records that this run of the application has ended cleanly. */
    private void endRun(Durability durability) {
        if (!context.isOfOneObject() && store.failure() == null) {
            lifetimes.end();
            context.failureHistory().end(store, durability);
        }
    }

    // ---- queries and accessors

    /** Publishes an event about this store, with one value for each field of the code. */
    public void report(StoreCode code, @Nullable Object... values) {
        context.report(code, values);
    }

    public boolean isClosed() {
        return context.isClosed();
    }

    /** Registers a user, which prevents the store from being closed as unused until {@link #leave}. */
    public DurableStore enter() {
        users.incrementAndGet();
        return this;
    }

    /** Undoes {@link #enter}. */
    public void leave() {
        users.decrementAndGet();
    }

    /** Returns whether no object of this store is referenced or being created. */
    public boolean isUnused() {
        return users.get() == 0
                && durables().stream().allMatch(each -> each.context().isGone());
    }

    /** Returns the objects that are in memory. */
    public List<DurableObject> durables() {
        return liveObjects.all();
    }

    /** Returns all objects that have a saved state. */
    public Set<Identity> identities() {
        return new HashSet<>(storeIndex.after(new Identity("", null), Integer.MAX_VALUE, _ -> true));
    }

    public StoreContext context() {
        return context;
    }

    /** Returns the index of all stored objects: in files, in packs and in the journal. */
    public StoreIndex contents() {
        return storeIndex;
    }

    public LiveObjects liveObjects() {
        return liveObjects;
    }

    public Store storage() {
        return store;
    }

    public Environment environment() {
        return environment;
    }

    /** Returns the index of the journal alone. */
    public LogIndex index() {
        return logIndex;
    }

    public CheckpointIndex checkpointIndex() {
        return checkpointIndex;
    }

    CheckpointDirectory directory() {
        return checkpointDirectory;
    }

    FormerNameResolver resolver() {
        return resolver;
    }

    @Override
    public String toString() {
        return name;
    }
}
