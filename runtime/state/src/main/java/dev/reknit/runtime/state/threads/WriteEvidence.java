package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.FieldWriters;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.LogScope;
import dev.reknit.runtime.state.Touch;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import dev.reknit.runtime.state.copy.RestoreFailure;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Holds one thread's sources of evidence about who has written what, and passes each event to those that need it. */
public final class WriteEvidence implements ThreadWrites {
    // The values that are noted for each scope as it opens.
    private static final int SECTIONS = 0;
    private static final int HELD_LOCKS = 1;
    private static final int USE_TOKEN = 2;
    private static final int PER_SCOPE = 3;

    final UndoLog log;
    public final CallUses uses;
    public final LockSections sections;
    public final FieldWriters fieldWriters;
    public final LastWrites lastWrites = new LastWrites();

    /** The values of the array that was written last; null if they are not recorded. */
    @Nullable
    ElementWrites lastArray;

    private int[] atOpening = new int[2 * PER_SCOPE];

    /** Set during a rollback whose scope has released a lock or watched an object; otherwise null. */
    private @Nullable Separation separation;

    WriteEvidence(UndoLog log) {
        this.log = log;
        uses = new CallUses(log);
        sections = new LockSections(log);
        fieldWriters = new FieldWriters(log);
    }

    public static WriteEvidence of(UndoLog log) {
        return (WriteEvidence) log.threads;
    }

    @Override
    public void opening(int depth) {
        if (depth * PER_SCOPE == atOpening.length) {
            atOpening = Arrays.copyOf(atOpening, 2 * atOpening.length);
        }
        atOpening[depth * PER_SCOPE + SECTIONS] = sections.count();
        atOpening[depth * PER_SCOPE + HELD_LOCKS] = sections.heldCount();
        atOpening[depth * PER_SCOPE + USE_TOKEN] = uses.token();
    }

    /** Ends the methods that the innermost scope has announced, since it has caught an exception. */
    public void caught() {
        uses.returned(atOpening[(log.depth() - 1) * PER_SCOPE + USE_TOKEN]);
    }

    @Override
    public void ending(LogScope scope, @Nullable InstanceLock held) {
        sections.unlockFrom(atOpening[scope.depth * PER_SCOPE + HELD_LOCKS]);
        if (uses.owned != null) {
            uses.owned.ending(scope.depth);
        }
        sections.ending(scope, held);
    }

    @Override
    public void handedOver(int depth) {
        sections.limitPositions(atOpening[depth * PER_SCOPE + SECTIONS]);
    }

    @Override
    public void clear() {
        if (lastArray != null) { // With G1, even a store of null has a barrier.
            lastArray = null;
        }
        uses.clear();
        sections.clear();
        fieldWriters.clear();
        lastWrites.clear();
    }

    @Override
    public void logged(Undo undo) {
        lastWrites.logged(undo, log.endPosition());
    }

    @Override
    public boolean needsRepeatedWrites() {
        return sections.isRecorded();
    }

    @Override
    public void dropping() {
        lastWrites.dropping(log);
    }

    @Override
    public void copiedRoot(Object root, GraphSnapshot snapshot, int depth) {
        uses.watchIfShared(snapshot, log.scope(depth), /* holder= */ null, /* isRoot= */ true);
        uses.readWithoutBarrier(root);
    }

    @Override
    public void copied(GraphSnapshot snapshot, @Nullable Object holder, int depth) {
        uses.watchIfShared(snapshot, log.scope(depth), holder, /* isRoot= */ false);
    }

    @Override
    public void read(Object object, boolean hasUseBarriers, @Nullable Object holder) {
        uses.read(object, hasUseBarriers, holder);
    }

    @Override
    public OfArray newArray() {
        return new ArraySeparation(this);
    }

    /** Notes the value of the element that a woven object has just written. Returns that object's new turn. */
    long stored(Object writer, long turn) {
        if (lastArray == null) {
            return LastWrites.turnAfterWrite(turn);
        }
        long own = LastWrites.turnAfterLoggedWrite(turn);
        lastArray.written(writer, own, log.scopeEpoch());
        return own;
    }

    @Override
    public void rollBack(LogScope scope, List<RestoreFailure> failures, boolean handsOver) {
        if (!scope.reliesOnUseBarriers()) {
            uses.goBlind();
        }
        lastWrites.rollbackBegins();
        sections.unlockFrom(atOpening[scope.depth * PER_SCOPE + HELD_LOCKS]);
        int sectionsBefore = atOpening[scope.depth * PER_SCOPE + SECTIONS];
        List<LockSections.Section> released = sections.since(sectionsBefore);
        Separation needed = released.isEmpty() && !uses.isWatching() ? null : new Separation(scope, released);
        Separation enclosing = separation; // Application code may run, and fail, while a rollback is prepared.
        separation = needed;
        try {
            if (needed == null) {
                scope.undo(failures, handsOver);
            } else {
                needed.underLocks(() -> {
                    scope.undo(failures, handsOver);
                    sections.rolledBack(sectionsBefore, needed.keptSections);
                });
            }
        } finally {
            separation = enclosing;
        }
    }

    @Override
    public Set<Object> decide(List<RestoreFailure> failures, List<Touch> touched, Set<Object> spared) {
        if (separation == null) {
            return spared;
        }
        separation.decide(failures, touched);
        separation.copies().left.addAll(spared);
        return separation.copies().left;
    }

    @Override
    public boolean keeps(Undo undo, int position) {
        return (separation != null && separation.keptEntries.get(position))
                || (undo.hasCurrentValue && lastWrites.keepsLast(log));
    }

    @Override
    public void undoFields() {
        Tracked overwritten = fieldWriters.undo(/* inspects= */ false);
        if (overwritten != null) {
            log.rollback().conflict(overwritten, null);
        }
    }

    @Override
    public void restoreStamp() {
        fieldWriters.restoreStamp();
    }

    @Override
    public void restored() {
        if (separation != null) {
            separation.copies().restored();
        }
    }
}
