package dev.reknit.runtime.durable.restore;

import dev.reknit.Durability;
import dev.reknit.runtime.durable.BackupSchedule;
import dev.reknit.runtime.durable.RestorePoint;
import dev.reknit.runtime.durable.RestorePoints;
import dev.reknit.runtime.durable.backup.BackupExtension;
import dev.reknit.runtime.durable.backup.StoreRestore;
import dev.reknit.runtime.durable.context.ObjectState;
import dev.reknit.runtime.durable.history.Archive;
import dev.reknit.runtime.durable.history.ArchiveSearch;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.durable.history.ObjectHistory.Recipe;
import dev.reknit.runtime.durable.history.ObjectImport;
import dev.reknit.runtime.durable.history.PastState;
import dev.reknit.runtime.durable.history.Timeline;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.time.Nanos;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Restores a live object, and the objects that have shared transactions with it since (its <i>partners</i>), to an
 * earlier moment. Runs on the checkpoint writer's thread, so that no file is created or deleted meanwhile.
 *
 * <p>{@link #run} locks the objects, finds their earlier states in the store or its backups, and applies those in one
 * transaction. The set of partners is certain only while all are locked, so it starts over whenever the search finds
 * more. A {@link Recipe} says which checkpoints and records make up an earlier state.
 */
public final class LiveRestore {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LOCK_WAIT_MILLIS = 50;

    private final DurableObject target;
    private final DurableStore store;
    private final Moment moment;

    /** The time that {@link #lockKnown} has spent in vain. */
    private long waitedNanos;

    /** The target, and the partners that have been found so far. */
    private final Map<Identity, Alive> known = new LinkedHashMap<>();

    /**
     * Holds an object strongly, so that it is not garbage collected during the restore. {@code exposed} is the instance
     * that the application uses: the object itself, or the proxy of its replicas.
     */
    private record Alive(DurableObject durable, Object exposed) {}

    public LiveRestore(DurableObject target, Moment moment) {
        this.target = target;
        this.store = target.store();
        this.moment = moment;
        known.put(
                target.identity(),
                new Alive(target, Objects.requireNonNull(target.context().proxy())));
    }

    /** Restores the objects; null if calls keep one of them busy, so that the writer should do other tasks first. */
    public RestorePoints.@Nullable Restored run() {
        while (true) {
            List<DurableObject> locked = lockKnown();
            if (locked == null) {
                return null;
            }
            try {
                for (DurableObject each : locked) {
                    checkIsBeingSaved(each);
                    store.storage().awaitDurable(each.log().last());
                }
                List<PastState> states = findStates();
                // If the search has added partners, they are not locked yet, so start over.
                if (known.size() == locked.size()) {
                    return apply(states);
                }
            } finally {
                locked.forEach(each -> each.lock().changed());
                locked.forEach(each -> each.lock().unlock());
            }
        }
    }

    private void checkIsBeingSaved(DurableObject durable) {
        if (durable.context().state() != ObjectState.READY || store.storage().failure() != null) {
            throw Timeline.refused(
                    target,
                    durable + " is not being saved: it was released or not recovered, or its store has"
                            + " failed or is closed");
        }
    }

    /**
     * Locks all known objects. Waits for a lock only while holding no other, since a transaction may lock the objects
     * in any order. Returns null after a short time.
     */
    private @Nullable List<DurableObject> lockKnown() {
        List<DurableObject> order =
                new ArrayList<>(known.values().stream().map(Alive::durable).toList());
        long turnBegun = System.nanoTime();
        while (System.nanoTime() - turnBegun < TURN_NANOS) {
            int taken = 0;
            while (taken < order.size() && tryLock(order.get(taken), taken == 0 ? LOCK_WAIT_MILLIS : 0)) {
                taken++;
            }
            if (taken == order.size()) {
                return order;
            }
            order.subList(0, taken).forEach(each -> each.lock().unlock());
            Collections.rotate(order, -taken); // Wait for the busy object first next time.
        }
        waitedNanos += System.nanoTime() - turnBegun;
        if (waitedNanos < TIMEOUT_NANOS) {
            return null;
        }
        throw Timeline.refused(
                target,
                "calls have kept " + order.get(0) + " busy for " + Nanos.text(TIMEOUT_NANOS)
                        + ". Try again when they have finished");
    }

    private static boolean tryLock(DurableObject durable, long millis) {
        try {
            if (!durable.lock().tryLock(millis, TimeUnit.MILLISECONDS)) {
                return false;
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            return false;
        }
        if (durable.context().isSettled()) { // No enclosing call on another object can still roll it back.
            return true;
        }
        durable.lock().unlock();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        return false;
    }

    /** Finds the earlier states in the store, or else in its backups. Adds new partners to {@link #known}. */
    private List<PastState> findStates() {
        Identity identity = target.identity();
        Timeline ofStore = new Timeline(List.of(store.storage()), moment, Set.of(), /* backupEnd= */ 0, identity)
                .includingPartnersOf(identity);
        BackupSchedule schedule = BackupExtension.scheduleOf(store.context());
        if (schedule == null || hasAll(ofStore)) {
            return load(ofStore, ofStore.withPartners(identity));
        }
        // The store lacks a state. Extend its timeline by the backups, if they have an archive for the moment.
        return schedule.using(backups -> {
            String source =
                    backups.sourceOf(Objects.requireNonNull(store.storage().files()));
            ArchiveSearch search = new ArchiveSearch(backups, source, moment, schedule.keys());
            try (Archive archive = search.before(store.storage(), /* historyName= */ null)) {
                Timeline all = archive == null
                        ? ofStore
                        : archive.timeline(store.storage(), identity).includingPartnersOf(identity);
                return load(all, all.withPartners(identity));
            } catch (IOException e) {
                throw StoreException.on("Cannot read the backups in " + backups, e);
            }
        });
    }

    private boolean hasAll(Timeline ofStore) {
        try {
            return ofStore.withPartners(target.identity()).stream().allMatch(this::isRestorable);
        } catch (StoreException refused) {
            return false; // The backups may know the partners; if not, the exception is thrown again.
        }
    }

    /** Returns whether all checkpoints and records that make up an earlier state (its recipe) are available. */
    private boolean isRestorable(Recipe recipe) {
        boolean needsExactPosition =
                !moment.isTime() && recipe.object().identity().equals(target.identity());
        return recipe.hasCheckpoint()
                && recipe.isKnown()
                && recipe.isCertain()
                && (!needsExactPosition || recipe.position() == moment.position());
    }

    /** Reads the states of the recipes, the first of which is the target's. Adds the partners to {@link #known}. */
    private List<PastState> load(Timeline timeline, List<Recipe> recipes) {
        if (!isRestorable(recipes.get(0))) {
            throw Timeline.refused(
                    target,
                    "it has no checkpoint for " + moment.time()
                            + ". RestorePoints.of lists its restore points; retain more with @Checkpointed(keep)"
                            + " or backup.every");
        }
        List<Identity> absent = new ArrayList<>();
        for (Recipe each : recipes) {
            Identity identity = each.object().identity();
            if (!isRestorable(each)) {
                throw Timeline.refused(
                        target,
                        "its partner " + identity + " has no checkpoint before their transaction at position "
                                + (each.last() + 1)
                                + ". Choose a later moment, or stop the application and use reknit restore");
            }
            DurableObject durable = store.liveObjects().alive(identity);
            Object self = durable == null ? null : durable.context().proxy();
            if (durable == null || self == null) {
                absent.add(identity);
            } else {
                known.putIfAbsent(identity, new Alive(durable, self));
            }
        }
        if (!absent.isEmpty()) {
            throw Timeline.refused(
                    target,
                    "its transaction partners must be restored with it. Construct them first, and keep them: "
                            + StoreRestore.some(absent));
        }
        return timeline.load(recipes);
    }

    /**
     * Gives the locked objects their earlier states. One journal record commits all of them; after a failure before
     * that record, all are rolled back.
     */
    private RestorePoints.Restored apply(List<PastState> states) {
        List<Identity> identities =
                states.stream().map(each -> each.object().identity()).toList();
        List<RestoredObject> objects = identities.stream()
                .map(each -> new RestoredObject(
                        Objects.requireNonNull(known.get(each)).durable()))
                .toList();
        objects.forEach(RestoredObject::savePresent);
        RestorePoint undo = new RestorePoint(Instant.now(), target.log().last());
        long position;
        try {
            for (int i = 0; i < states.size(); i++) {
                objects.get(i).become(states.get(i));
            }
            TransactionRecord transaction = ObjectImport.restoring(
                    objects.stream().map(RestoredObject::prepare).toList());
            position = store.storage().append(RecordType.TRANSACTION, transaction::write, Durability.ASYNC);
            store.index().transaction(position, transaction);
        } catch (RuntimeException | Error failure) {
            objects.forEach(each -> each.rollBack(failure));
            throw new StoreException(target + " was not restored: " + failure.getMessage(), failure);
        }
        objects.forEach(RestoredObject::keep);
        store.storage().awaitDurable(position);
        store.report(StoreCode.RESTORE_COMPLETED, store, moment.time(), StoreRestore.some(identities), undo);
        return new RestorePoints.Restored(identities, undo);
    }
}
