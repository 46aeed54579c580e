package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.write.ObjectTable;

/** Finds the changed untracked parts of a state before a checkpoint file is written. The caller holds its lock. */
record FileComparison(ObjectTable table, PendingChanges pending, WatchList watchList) {
    /** Adds the untracked parts that differ from their fingerprints to the pending changes. */
    void compareUntracked(boolean logsFirst) {
        if (table.compares()) { // The state has untracked parts.
            table.takeOutdated(
                    array -> { // Arrays without a valid fingerprint count as changed.
                        pending.changed().changed(array);
                        pending.markFileStale();
                    });
        }
        boolean writesWholeState = pending.isFileStale() && !pending.changed().isKnown();
        if (!writesWholeState || table.comparesLittle()) { // Skips a comparison that is both useless and expensive.
            table.compare(
                    each -> willBeWritten(each, logsFirst),
                    watchList.lateChangeReporter().andThen(pending.found));
        }
    }

    /** Returns whether a checkpoint is certain to be made and to contain a part, which then needs no comparison. */
    private boolean willBeWritten(Object part, boolean logsFirst) {
        if (!pending.isFileStale() || !pending.changed().isKnown()) {
            return false;
        }
        // The record before a file omits the parts that are in the journal already, so those still need a comparison.
        boolean isChanged = logsFirst ? pending.changed().has(part) : pending.isChangedSinceFile(part);
        return isChanged || pending.onlyInFile().has(part);
    }
}
