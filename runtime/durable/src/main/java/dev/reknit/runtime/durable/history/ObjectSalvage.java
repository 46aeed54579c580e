package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.format.RecoveryRule;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.Store;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Restores each object of a store that has lost files or records to the last state that the remaining data proves.
 * Objects that have lost nothing are not touched. For one use, on a store whose remaining files are intact and that no
 * application has open. The salvage is not atomic, so the caller must stage its writes.
 *
 * <p>An object's history breaks where a commit builds on a missing state, or where the hash of its commands jumps
 * across lost records. The object is rewritten with its state before the break. A transaction after the break cannot be
 * kept for that object, so the other objects of the transaction are also rolled back to before it, transitively.
 *
 * <p>{@link #run} plans everything before it writes: {@link #checkStates} finds the breaks among the saved states,
 * {@link #checkCalls} those among the commands after them, and {@link #rollBackPartners} spreads them to other objects.
 * Each step may replace an object's planned state by an earlier one. A state is planned as a <i>recipe</i>, which lists
 * a base and the redo records or logged checkpoints (<i>logged states</i>) to apply to it. The recipe's
 * {@code position()} is that of the last of these, and its commands go on from there up to {@code last()}.
 */
public final class ObjectSalvage {
    private static final int STATES_PER_BATCH = 200;

    /**
     * The bits of a command's hash that depend only on the chain of commands. The other bits may be combined with a
     * hash of the values that the command wrote.
     */
    private static final long CHAINED_BITS = (1 << 24) - 1;

    /** The position of the break in a history that has none. */
    private static final long UNBROKEN = Long.MAX_VALUE;

    private final Store store;
    private final Timeline timeline;

    /** The destroyed ranges of the journal that no pack replaces, from the first position of each to its last. */
    private final NavigableMap<Long, Long> lostRecords;

    /** The states to write, by object; null for an object of which nothing usable is left. */
    private final Map<Identity, ObjectHistory.@Nullable Recipe> plannedStates = new TreeMap<>(Identity.ORDER);

    /**
     * The objects that are affected by lost records, each with the last position that is still valid for it. Only these
     * cause a rollback of partners; a break that is due to a missing file does not.
     */
    private final Map<ObjectHistory, Long> validUpTo = new HashMap<>();

    /** See {@link Result#losses}. */
    private final NavigableMap<Identity, String> losses = new TreeMap<>(Identity.ORDER);

    /**
     * The result of a salvage.
     *
     * @param losses describes the loss of each object that continues from an older state, as the end of a sentence
     * @param lost the objects of which nothing usable is left. The caller removes them
     */
    public record Result(NavigableMap<Identity, String> losses, List<Identity> lost) {}

    private ObjectSalvage(Store store) {
        this.store = store;
        this.timeline = ObjectImport.currentTimeline(store);
        this.lostRecords = new TreeMap<>(timeline.lostRecords());
        lostRecords.values().removeIf(each -> each <= timeline.packedUpTo());
    }

    /**
     * Salvages the objects of a store.
     *
     * @param unrecoverable the objects for which recovery finds no base
     * @param missingFiles the objects that miss a checkpoint file
     */
    public static Result run(Store store, Set<Identity> unrecoverable, Set<Identity> missingFiles) {
        ObjectSalvage salvage = new ObjectSalvage(store);
        List<ObjectHistory.Recipe> withCommandsToCheck = new ArrayList<>();
        // An object that only a pack has needs no check if its entry is a whole state without records.
        salvage.timeline
                .identities(each -> !each.records().isEmpty() || !each.isSelfContained())
                .forEachOrdered(each -> salvage.checkStates(
                        each, unrecoverable.contains(each), missingFiles.contains(each), withCommandsToCheck));
        salvage.forEachState(withCommandsToCheck, salvage::checkCalls);
        salvage.rollBackPartners();
        return salvage.write();
    }

    /**
     * Decides whether to rewrite an object. Adds it to {@code withCommandsToCheck} if its commands must be checked too.
     */
    private void checkStates(
            Identity identity,
            boolean isUnrecoverable,
            boolean missesFile,
            List<ObjectHistory.Recipe> withCommandsToCheck) {
        ObjectHistory.Recipe recipe = recipeAt(identity, timeline.last());
        boolean isSuspect = isUnrecoverable || missesFile;
        ObjectHistory.Recipe usable = cutAtBreak(recipe, isSuspect);
        boolean hasBreak = usable.last() < recipe.last();
        if (hasBreak) {
            planRewrite(usable, "loses its changes from position " + (usable.last() + 1) + " to " + recipe.position());
        } else if (isUnrecoverable) {
            plannedStates.put(identity, recipe); // All of the recipe is usable, but recovery needs a new base.
        }
        // Without a break, the object may still lack changes that only a missing file had.
        if (isSuspect && !(recipe.isKnown() && recipe.isCertain())) {
            losses.putIfAbsent(
                    identity, "continues from an older checkpoint, and may lose changes that are not in the journal");
        }
        if (plannedStates.containsKey(identity) && !canRebuild(identity, usable)) {
            plannedStates.put(identity, null); // The object is lost.
        } else if (recipe.object().hasCalls() && isLostUpTo(usable.position(), usable.last())) {
            withCommandsToCheck.add(usable); // The lost records may have been commands after the saved state.
        }
    }

    /** Returns whether a saved state precedes the break, or the journal can rebuild the object from its creation. */
    private boolean canRebuild(Identity identity, ObjectHistory.Recipe usable) {
        return usable.hasCheckpoint() || recipeAt(identity, usable.last()).isKnown();
    }

    private ObjectHistory.Recipe recipeAt(Identity identity, long last) {
        return timeline.of(identity, last, anyFile -> true);
    }

    /**
     * Returns the part of a recipe before its first logged state that is incomplete or lacks its base. If lost records
     * are the cause, notes the break in {@link #validUpTo}.
     *
     * @param isSuspect whether the object is already known to have lost data, so that every gap is a break
     */
    private ObjectHistory.Recipe cutAtBreak(ObjectHistory.Recipe recipe, boolean isSuspect) {
        // The position of the state that the base and the logged states so far yield.
        long reached = recipe.base().hasState()
                ? recipe.base().position()
                : recipe.object().lastRemovalUpTo(recipe.last());
        for (int i = 0; i < recipe.logged().size(); i++) {
            ObjectHistory.Logged each = recipe.logged().get(i);
            boolean isGap = RecoveryRule.Step.of(each.base(), reached) == RecoveryRule.Step.GAP;
            boolean missesRecords =
                    isLostBetween(each.first(), each.last()) || (isGap && isLostUpTo(reached, each.base()));
            if (missesRecords) {
                validUpTo.put(recipe.object(), each.first() - 1);
            }
            // Recovery skips a logged state whose base is missing, unless it is a commit.
            if (missesRecords || (isGap && (isCommit(each) || isSuspect))) {
                // If the full state at the start is itself incomplete, fall back on the states before it.
                if (i == 0 && each.base() == 0) {
                    return cutAtBreak(recipeAt(recipe.object().identity(), each.first() - 1), /* isSuspect= */ true);
                }
                return recipe.upTo(/* states= */ i, reached, /* until= */ each.first() - 1);
            }
            if (!isGap) {
                reached = each.last();
            }
        }
        return recipe;
    }

    /** Returns whether a logged state holds the changes of a call, as opposed to being a mere checkpoint. */
    private static boolean isCommit(ObjectHistory.Logged state) {
        boolean isRedoRecord = state.first() == state.last();
        boolean isCommittedByLaterRecord = state.committedAt() != state.last();
        return isRedoRecord || isCommittedByLaterRecord;
    }

    /** Returns whether a record after one position, up to and including another, was destroyed. */
    private boolean isLostUpTo(long after, long last) {
        return isLostBetween(after, last + 1);
    }

    /** Returns whether a record strictly between two positions was destroyed. */
    private boolean isLostBetween(long after, long before) {
        Map.Entry<Long, Long> range = lostRecords.lowerEntry(before);
        return range != null && range.getValue() > after;
    }

    /** Plans a rewrite if lost records break the chain of an object's commands after its saved state. */
    private void checkCalls(ObjectHistory.Recipe recipe, PastState state) {
        CheckpointHeader header = state.header();
        CallChain chain = new CallChain(recipe.position(), header == null ? 0 : header.hash());
        state.calls(JournalRecord.reader(chain::add));
        if (chain.brokenAt != UNBROKEN) {
            validUpTo.put(recipe.object(), chain.brokenAt - 1);
            planRewrite(
                    recipe.upTo(recipe.logged().size(), recipe.position(), chain.brokenAt - 1),
                    "loses its calls from position " + chain.brokenAt + " to " + chain.position);
        }
    }

    /** Follows the commands of one object. Each command contains the hash of the preceding commands. */
    private final class CallChain {
        private long position;
        private long hash;

        /** Whether a declaration was read. Commands cannot be replayed without one. */
        private boolean isDeclared;

        private long brokenAt = UNBROKEN;

        CallChain(long position, long hash) {
            this.position = position;
            this.hash = hash;
        }

        void add(JournalRecord record) {
            isDeclared |= record instanceof JournalRecord.Declared;
            if (record instanceof JournalRecord.Call call) {
                boolean follows = isDeclared && ((call.hashBefore() ^ hash) & CHAINED_BITS) == 0;
                // A mismatch is a break only if records were lost since the previous command.
                if (!follows && isLostBetween(position, call.position())) {
                    brokenAt = Math.min(brokenAt, call.position());
                }
                position = call.position();
                hash = call.hashAfter();
            }
        }
    }

    private void planRewrite(ObjectHistory.Recipe usable, String loss) {
        plannedStates.put(usable.object().identity(), usable);
        losses.put(usable.object().identity(), loss);
    }

    /**
     * Rolls back the other objects of the transactions that cannot be kept. One pass over the journal suffices, since a
     * rollback starts at the transaction that causes it.
     */
    private void rollBackPartners() {
        if (validUpTo.isEmpty()) {
            return;
        }
        timeline.forEachTransaction(Collections.min(validUpTo.values()), (position, objects) -> {
            // A transaction is kept unless it follows the break of one of its objects.
            if (objects.stream().noneMatch(each -> isBrokenBefore(each, position))) {
                return;
            }
            for (ObjectHistory each : objects) {
                // An object that was removed since stays removed.
                if (!isBrokenBefore(each, position) && !each.isRemovedAfter(position)) {
                    rollBackBefore(each, position);
                }
            }
        });
    }

    private boolean isBrokenBefore(ObjectHistory object, long position) {
        return validUpTo.getOrDefault(object, UNBROKEN) < position;
    }

    /** Plans an object's state from before a transaction, if that state is known. */
    private void rollBackBefore(ObjectHistory object, long position) {
        ObjectHistory.Recipe before = recipeAt(object.identity(), position - 1);
        if (before.isKnown()) {
            validUpTo.put(object, position - 1);
            planRewrite(
                    before,
                    "loses its changes from position " + position + " on, where it shared a transaction that is lost");
        }
    }

    private Result write() {
        List<Identity> lost = new ArrayList<>();
        List<ObjectHistory.Recipe> recipes = new ArrayList<>();
        plannedStates.forEach((identity, recipe) -> {
            if (recipe == null) {
                lost.add(identity);
            } else {
                recipes.add(recipe);
            }
        });
        forEachState(recipes, (recipe, state) -> {
            if (state.isEmpty()) {
                lost.add(recipe.object().identity());
            } else {
                ObjectImport.recreate(store, state);
            }
        });
        if (!recipes.isEmpty()) {
            ObjectImport.deleteObsolete(store);
        }
        lost.sort(Identity.ORDER);
        lost.forEach(losses::remove);
        return new Result(losses, lost);
    }

    private void forEachState(List<ObjectHistory.Recipe> recipes, BiConsumer<ObjectHistory.Recipe, PastState> to) {
        for (int from = 0; from < recipes.size(); from += STATES_PER_BATCH) {
            List<ObjectHistory.Recipe> batch = recipes.subList(from, Math.min(recipes.size(), from + STATES_PER_BATCH));
            List<PastState> states = timeline.load(batch);
            for (int i = 0; i < batch.size(); i++) {
                to.accept(batch.get(i), states.get(i));
            }
        }
    }
}
