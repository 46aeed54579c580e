package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.event.StoreCode;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds and reports the <i>late</i> changes of one durable object: writes to untracked parts that the {@link WatchList}
 * has evicted or never had, and that calls therefore do not compare. A background comparison finds them, in steps, or
 * else a checkpoint. Both pass them to a {@link #reporter}, which warns the developer. Guarded by the object's
 * lock.
 */
final class LateChanges {
    /** The number of parts that a background comparison reads while calls wait. */
    private static final int PARTS_PER_STEP = 1 << 10;

    /** Where a comparison begins. Its first step then compares nothing, and gets the size of the table in return. */
    private static final int BEYOND_TABLE = Integer.MAX_VALUE;

    /** Limits the warnings, since each one searches the whole state. */
    private static final int MAX_REPORTS = 3;

    private final WatchList watchList;
    private final ObjectTable table;
    private final StateBinding binding;

    /** The position in the table below which the running background comparison continues; 0 if none is running. */
    private int uncomparedBelow;

    /** The number of calls of {@link #warn}, whether or not they have logged anything. */
    private int reports;

    LateChanges(WatchList watchList, ObjectTable table, StateBinding binding) {
        this.watchList = watchList;
        this.table = table;
        this.binding = binding;
    }

    // ---- the background comparison

    boolean isComparing() {
        return uncomparedBelow > 0;
    }

    /**
     * Begins or continues the background comparison, and returns whether more steps remain. The evicted parts are not
     * recorded, so the steps cover all untracked parts of the table, from its end downwards.
     */
    boolean compareStep(PendingChanges pending) {
        int end = isComparing() ? uncomparedBelow : BEYOND_TABLE;
        // This is the reporter() of this class, unless the state is so small that each call compares all parts.
        Consumer<Object> warnIfUnwatched = watchList.lateChangeReporter();
        // The fingerprint of a part that calls have changed may predate their change, and so cause a false report. That
        // normally only saves the part again. The next checkpoint has the part anyway, so it is skipped if saving it
        // is expensive, or if the report would make a replay or another copy of the object appear to differ.
        boolean isReplayedOrCopied = binding.mode().replaysCalls()
                || binding.object().isMovable()
                || binding.object().hasReplicas();
        Predicate<Object> skipped =
                part -> (isReplayedOrCopied || WatchList.isLarge(part)) && pending.isChangedSinceFile(part);
        uncomparedBelow = table.compareRange(Math.max(0, end - PARTS_PER_STEP), end, skipped, part -> {
            if (!mayHaveOutdatedFingerprint(part, pending)) {
                warnIfUnwatched.accept(part);
            }
            pending.foundOutside(part);
        });
        return isComparing();
    }

    /** A call that writes an element of an array only flags its fingerprint as outdated, to avoid reading the array. */
    private static boolean mayHaveOutdatedFingerprint(Object part, PendingChanges pending) {
        return pending.isChangedSinceFile(part) && part.getClass().isArray();
    }

    // ---- warnings

    /** Returns a consumer for the changed parts that one comparison finds. It warns about the unwatched ones. */
    Consumer<Object> reporter() {
        return reports == MAX_REPORTS ? _ -> {} : new Reporter();
    }

    private final class Reporter implements Consumer<Object> {
        /** The parts on the watch list. They are collected only when a change is found, which is rare. */
        private final Set<Object> watched = Collections.newSetFromMap(new IdentityHashMap<>());

        /** The count of the watch list's additions before {@link #watched} was collected. */
        private int additionsBefore;

        @Override
        public void accept(Object part) {
            CommitView state = CommitView.of(table.changeTracker());
            // A change is not late if a running call on another object uses the part, since that call will report it.
            if (reports == MAX_REPORTS || (state != null && state.parts().isUsedWithoutLock(part))) {
                return;
            }
            if (watched.isEmpty()) {
                additionsBefore = watchList.additions();
                watchList.collectWatched(watched);
            }
            // If another thread has obtained a part meanwhile, the set is incomplete and proves nothing.
            if (!watched.contains(part) && additionsBefore == watchList.additions()) {
                reports++;
                warn(part);
            }
        }
    }

    /** Warns, once for each durable class and class of part, if a search finds the part still in the state. */
    private void warn(Object part) {
        ObjectContext owner = binding.object();
        Object self = owner.object();
        if (self != null
                && table.reaches(self, part)
                && owner.store().isFirst(List.of(owner.type().type(), part.getClass()))) {
            owner.store()
                    .report(
                            StoreCode.CHANGE_DETECTED_LATE,
                            owner,
                            part.getClass().getTypeName());
        }
    }
}
