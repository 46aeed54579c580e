package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/** Drops those entries of one {@link LogScope} that its rollback, or that of the enclosing scope, does not need. */
final class RedundantEntries {
    /** Redundant entries are dropped if that takes a scan of at most this many references per dropped reference. */
    private static final int MAX_SCAN_RATIO = 4;

    private final LogScope scope;
    private final UndoLog log;

    /**
     * The size, in references, of the nested scope's entries for objects that this scope had saved already. The log
     * adds to it, and the nested scope takes it in {@link #dropRedundantIfWorthwhile}.
     */
    private int redundantReferences;

    /** Whether the nested scope has entries for objects that this scope has {@linkplain NewObjects created}. */
    boolean hasEntriesOfNew;

    /** Null unless this scope has many entries. */
    private @Nullable RepeatedWrites repeatedWrites;

    RedundantEntries(LogScope scope) {
        this.scope = scope;
        this.log = scope.log;
    }

    /** Called when the scope has succeeded within another. */
    void handOver(LogScope outer, boolean hasCopies) {
        dropRedundantIfWorthwhile(outer.redundant, hasCopies);
        log.newObjects.handOver(scope, outer.redundant);
        dropRepeated(outer.redundant);
    }

    /**
     * Drops the entries that the enclosing scope makes redundant. If there are too few for the cost of the scan, they
     * stay until that scope ends; this keeps a deep recursion from taking quadratic time. The decision depends only on
     * this scope, so it is the same at any depth of nesting.
     *
     * @param hasCopies whether the scope has copies or array entries, whose redundancy is not counted
     */
    private void dropRedundantIfWorthwhile(RedundantEntries outer, boolean hasCopies) {
        int redundant = outer.redundantReferences;
        outer.redundantReferences = 0;
        if (hasCopies || (redundant > 0 && (long) redundant * MAX_SCAN_RATIO >= log.endPosition() - scope.start())) {
            dropRedundant();
        } else if (scope.depth > 1) {
            // The entries now belong to the enclosing scope, which will take the count from the scope around it.
            log.scope(scope.depth - 2).redundant.redundantReferences += redundant;
        }
    }

    /**
     * Drops the entries that repeat those of the enclosing scope. A larger scope is not scanned, so recursion stays
     * fast.
     */
    private void dropRepeated(RedundantEntries outer) {
        int size = log.endPosition() - scope.start();
        if (size == 0) {
            return;
        }
        RepeatedWrites repeated = size > scope.start() - outer.scope.start()
                ? null
                : outer.repeatedWrites(log.stampOf(scope.outerEpoch()), scope.start());
        outer.repeatedWrites = null; // It is out of date unless it has seen all these entries.
        if (repeated != null) {
            repeated.dropFrom(scope.start());
            outer.repeatedWrites = repeated;
            scope.entriesDropped();
        }
    }

    /** Returns null if the entries of this scope up to a position are few, or a stored hash may depend on them. */
    @Nullable
    RepeatedWrites repeatedWrites(long stamp, int position) {
        if (position - scope.start() <= RepeatedWrites.MIN_REFERENCES || log.newObjects.mayBeReplayed()) {
            return null;
        }
        if (repeatedWrites == null || repeatedWrites.stamp != stamp) {
            repeatedWrites = new RepeatedWrites(log, scope.start(), stamp);
        }
        return repeatedWrites;
    }

    /** Notes that a nested scope has added a redundant entry with this many references. */
    void savedAgain(int references) {
        redundantReferences += references;
    }

    /**
     * Drops the entries for which the enclosing scope has an older entry for the same location. So a long call with
     * many nested calls keeps one copy of the data that they all use.
     */
    void dropRedundant() {
        if (log.keepsRedundant) {
            return;
        }
        try {
            int endOfReferences = log.endPosition();
            int endOfNumbers = log.numbersDone();
            while (endOfReferences > scope.start()) {
                long start = log.read(endOfReferences, endOfNumbers); // Selects the entry for takeUndo and isRedundant.
                if (log.takeUndo().isRedundant(log, scope)) {
                    log.drop(start, endOfReferences);
                }
                endOfReferences = EntryStack.firstReference(start);
                endOfNumbers = EntryStack.firstNumber(start);
            }
            scope.entriesDropped();
            log.arrays().copyOverBudget(); // Copies the arrays whose element entries now outweigh a copy.
        } catch (VirtualMachineError exhausted) {
            log.keepsRedundant = true; // Keeping them is harmless.
        }
    }

    /** Called when the nested scope was rolled back, so that the entries which it has counted are gone. */
    void nestedRolledBack() {
        redundantReferences = 0;
    }

    void clear() {
        redundantReferences = 0;
        hasEntriesOfNew = false;
        if (repeatedWrites != null) {
            repeatedWrites = null;
        }
    }
}
