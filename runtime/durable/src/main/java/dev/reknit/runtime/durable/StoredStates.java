package dev.reknit.runtime.durable;

import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.durable.format.RecoveryRule;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.history.Moment;
import dev.reknit.runtime.durable.history.ObjectHistory;
import dev.reknit.runtime.durable.history.ObjectHistory.Recipe;
import dev.reknit.runtime.durable.history.PastState;
import dev.reknit.runtime.durable.history.Timeline;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.compare.StateTree;
import dev.reknit.runtime.encoding.stored.GraphMerge;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the acknowledged states of a store's objects as of a time or position, without the application's classes.
 * Changes nothing in the store. Not thread-safe.
 *
 * <p>The {@link Timeline} gives each object a {@link Recipe}, which lists the files and records of its state, and loads
 * them as a {@link PastState}.
 *
 * @hidden Internal; not part of the API.
 */
public final class StoredStates {
    /** The highest position to include, since the timeline places undecided commits at {@code Long.MAX_VALUE}. */
    private static final long BEFORE_UNDECIDED = Long.MAX_VALUE - 1;

    private final Instant time;
    private final Timeline timeline;
    private final long last; // The last journal position to include.

    /**
     * The state of one object.
     *
     * @param tree null if nothing but commands had been saved, or if the state is not retained
     * @param root the number of the object in the tree
     * @param position of the last record whose effect is in the tree
     * @param checkpoint the number of the newest file that was read; 0 for none
     * @param commits how many commits of the log were applied after that file
     * @param pendingCommands how many later calls only the application can replay
     * @param isRetained false if the state needs a file or journal records that are gone
     */
    public record StoredState(
            Identity identity,
            @Nullable StateTree tree,
            long root,
            long position,
            long checkpoint,
            long commits,
            long pendingCommands,
            boolean isRetained) {}

    /**
     * Indexes a store.
     *
     * @param time {@link Instant#MAX} to go by the position
     * @param position {@link Long#MAX_VALUE} to go by the time
     */
    public StoredStates(Store store, Instant time, long position) {
        this(store, time, position, /* only= */ null);
    }

    /**
     * Indexes a store. If {@code only} is not null, only that object is indexed and may be read, which saves memory.
     */
    public StoredStates(Store store, Instant time, long position, @Nullable Identity only) {
        this.time = time;
        this.timeline = only == null && position == Long.MAX_VALUE && time.equals(Instant.MAX)
                ? Timeline.ofPresent(store)
                : new Timeline(List.of(store), new Moment(time, position), Set.of(), 0, only);
        // If the moment reaches the end of the log, do not stop there: a damaged log may end before the newest file.
        boolean endsWithinLog = timeline.last() < store.durable();
        this.last = endsWithinLog ? timeline.last() : Math.min(position, BEFORE_UNDECIDED);
    }

    /**
     * Passes the states of the given objects to a consumer, in the given order. Holds only a few states in memory at a
     * time.
     *
     * @throws dev.reknit.runtime.store.StoreException if a file that a state needs is damaged
     */
    public void read(List<Identity> identities, Consumer<StoredState> to) {
        loadInBatches(identities, (identity, recipe, past) -> to.accept(decode(identity, recipe, past)));
    }

    /**
     * Checks that the records of some objects add up to complete states. Cheaper than {@link #read}.
     *
     * @param unreadable receives each object that has no such state, with the reason
     */
    public void check(List<Identity> identities, BiConsumer<Identity, String> unreadable) {
        loadInBatches(identities, (identity, recipe, past) -> {
            CheckpointHeader header = past.header();
            if (!recipe.isKnown()) {
                unreadable.accept(identity, "Its state needs a checkpoint that is missing");
            } else if (header != null) {
                try {
                    GraphMerge graph = new GraphMerge();
                    readValues(past, graph::record);
                    graph.keep(header.root()); // Throws if a reachable part is missing or corrupt.
                } catch (StateReadException damaged) {
                    unreadable.accept(identity, String.valueOf(damaged.getMessage()));
                }
            }
        });
    }

    private interface StateConsumer {
        void accept(Identity identity, Recipe recipe, PastState past);
    }

    private void loadInBatches(List<Identity> identities, StateConsumer to) {
        Map<Identity, Recipe> batch = new LinkedHashMap<>();
        long bytes = 0;
        for (Identity each : identities) {
            Recipe recipe = recipe(each);
            batch.put(each, recipe);
            bytes += recipe.bytes();
            if (bytes > Timeline.BATCH_BYTES) {
                loadBatch(batch, to);
                batch.clear();
                bytes = 0;
            }
        }
        if (!batch.isEmpty()) {
            loadBatch(batch, to);
        }
    }

    /**
     * Returns the objects that have a redo record whose base is missing, each with the position of that record. Skips
     * those that depend on a damaged pack.
     */
    public Map<Identity, Long> gaps() {
        Map<Identity, Long> gaps = new LinkedHashMap<>();
        timeline.identities(packed -> !packed.records().isEmpty()).forEachOrdered(each -> {
            try {
                addGap(recipe(each), gaps);
            } catch (StoreCorruptException damaged) {
                // The verification of the packs reports the damage.
            }
        });
        return gaps;
    }

    /**
     * Returns the objects that two writers have changed since the last compaction, each with the position of a commit
     * that ignores an earlier one.
     */
    public Map<Identity, Long> forks() {
        Map<Identity, Long> forks = new LinkedHashMap<>();
        for (ObjectHistory each : timeline.objects()) {
            long position = each.forkAfter(timeline.packedUpTo());
            if (position != 0) {
                forks.put(each.identity(), position);
            }
        }
        return forks;
    }

    /**
     * Follows the logged states of an object, and notes the first redo record whose base was not reached. Only a redo
     * record, which occupies one position, is reported; a longer logged checkpoint is just skipped.
     */
    private static void addGap(Recipe recipe, Map<Identity, Long> gaps) {
        long reached = recipe.base().position();
        for (ObjectHistory.Logged each : recipe.logged()) {
            if (RecoveryRule.Step.of(each.base(), reached) != RecoveryRule.Step.GAP) {
                reached = each.last();
            } else if (each.first() == each.last()) {
                gaps.putIfAbsent(recipe.object().identity(), each.last());
            }
        }
    }

    /** Selects the checkpoint and the journal records that make up an object's state at the requested moment. */
    private Recipe recipe(Identity identity) {
        return timeline.of(identity, last, file -> !file.created().isAfter(time));
    }

    private void loadBatch(Map<Identity, Recipe> batch, StateConsumer to) {
        Map<ObjectHistory, PastState> loaded = new HashMap<>();
        timeline.load(List.copyOf(batch.values())).forEach(each -> loaded.put(each.object(), each));
        batch.forEach(
                (identity, recipe) -> to.accept(identity, recipe, Objects.requireNonNull(loaded.get(recipe.object()))));
    }

    private static StoredState decode(Identity identity, Recipe recipe, PastState past) {
        CheckpointHeader header = past.header();
        if (header == null || !recipe.isKnown()) {
            return new StoredState(
                    identity,
                    /* tree= */ null,
                    /* root= */ 0,
                    /* position= */ 0,
                    /* checkpoint= */ 0,
                    /* commits= */ 0,
                    pendingCommands(past),
                    recipe.isKnown());
        }
        StateTree tree = new StateTree();
        readValues(past, tree::record);
        StoredCheckpoint file = recipe.base().file();
        return new StoredState(
                identity,
                tree,
                header.root(),
                recipe.position(),
                file == null ? 0 : file.number(),
                recipe.logged().size(),
                pendingCommands(past) + past.clusterCalls(), // A cluster's calls are stored with a state.
                /* isRetained= */ true);
    }

    private static void readValues(PastState past, EncodedRecords.Taker to) {
        past.values((type, bytes) -> {
            if (type != EncodedRecords.CLUSTER_CALL) {
                to.take(type, bytes);
            }
        });
    }

    /** Counts the commands after the saved state, except those that an abort record has cancelled. */
    private static long pendingCommands(PastState past) {
        Set<Long> calls = new HashSet<>();
        past.calls(JournalRecord.reader(record -> {
            if (record instanceof JournalRecord.Call) {
                calls.add(record.position());
            } else if (record instanceof JournalRecord.Abort abort) {
                calls.remove(abort.target());
            }
        }));
        return calls.size();
    }
}
