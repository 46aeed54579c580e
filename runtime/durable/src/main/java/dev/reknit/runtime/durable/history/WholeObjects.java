package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.history.ObjectHistory.Recipe;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.TransactionIndex;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reads all objects of a store as {@link WholeObject}s, to copy them to another kind of store. Changes nothing. */
public final class WholeObjects {
    private static final int BATCH_OBJECTS = 10_000;

    private WholeObjects() {}

    /**
     * Passes each object that exists to a consumer. Holds few of them in memory at a time. The caller must have
     * verified the store, since objects in damaged blocks are skipped.
     *
     * @throws StoreException if the journal of the store is still needed to determine an outcome or a state
     */
    public static void read(Store store, Consumer<WholeObject> to) {
        Set<Identity> removed = checkFinishedAndFindRemoved(store);
        Timeline timeline = ObjectImport.currentTimeline(store);
        List<Recipe> batch = new ArrayList<>();
        long bytes = 0;
        for (Iterator<Identity> all = timeline.identities(_ -> true).iterator(); all.hasNext(); ) {
            Identity identity = all.next();
            if (removed.contains(identity)) {
                continue;
            }
            // Include everything but undecided transactions, which count as committed at Long.MAX_VALUE.
            Recipe recipe = timeline.of(identity, Long.MAX_VALUE - 1, _ -> true);
            if (!recipe.isKnown()) {
                throw refused(identity + " in " + store + " needs a checkpoint that is missing. See: reknit verify");
            }
            batch.add(recipe);
            bytes += recipe.bytes();
            if (bytes > Timeline.BATCH_BYTES || batch.size() == BATCH_OBJECTS) {
                load(timeline, batch, to);
                bytes = 0;
            }
        }
        load(timeline, batch, to);
    }

    /**
     * Checks that no transaction is unfinished, and returns the objects whose committed removal a crash interrupted.
     */
    private static Set<Identity> checkFinishedAndFindRemoved(Store store) {
        AtomicBoolean isRunning = new AtomicBoolean();
        LogIndex log = new StoreIndex(store)
                .build(_ -> {}, JournalRecord.reader(record -> {
                    if (record instanceof JournalRecord.Run run) {
                        isRunning.set(run.isStart());
                    }
                }))
                .log();
        List<TransactionRecord> inDoubt = log.transactions().inDoubt();
        if (!inDoubt.isEmpty()) {
            throw refused("A call of " + inDoubt.get(0).method() + " is in doubt in " + store + ". Let the application"
                    + " load its objects and stop it cleanly, or resolve the call with: reknit in-doubt");
        }
        List<TransactionIndex.Decided> decided = log.transactions().decidedBefore(Long.MAX_VALUE);
        if (isRunning.get() && !decided.isEmpty()) {
            throw refused("The application of " + store + " has not shut down cleanly, so the store "
                    + decided.get(0).record().stores().get(0) + " may still need the outcome of a call of "
                    + decided.get(0).record().method() + ". Run the application, and stop it cleanly");
        }
        return log.pendingRemovals().stream().map(Identity::of).collect(Collectors.toSet());
    }

    private static void load(Timeline timeline, List<Recipe> batch, Consumer<WholeObject> to) {
        for (PastState each : batch.isEmpty() ? List.<PastState>of() : timeline.load(batch)) {
            if (each.clusterCalls() > 0) {
                throw refused(each.object().identity() + " has calls of a cluster that no process has executed. Let"
                        + " the application load it, and stop the application cleanly");
            }
            if (!each.isEmpty()) {
                to.accept(new WholeObject(each));
            }
        }
        batch.clear();
    }

    private static StoreException refused(String why) {
        return new StoreException("Nothing was copied. " + why, null);
    }
}
