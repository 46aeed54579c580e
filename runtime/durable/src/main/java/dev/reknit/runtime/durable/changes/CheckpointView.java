package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.ObjectTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@link UnsavedState} of an object as a checkpoint sees it. The steps are {@link #findChanges},
 * {@link #takeForFile}, {@link #beginFile} and {@link #encodeFile}. Calls continue while the file is written;
 * {@link #fileWritten} or {@link #fileFailed} follows. An <i>audit</i> compares even the tracked parts, to find writes
 * by reflection. Guarded by the object's lock, unless stated otherwise.
 */
public interface CheckpointView {
    /** Returns whether {@link #findChanges} may find any changes, other than by an audit. Called by any thread. */
    boolean mayHaveChanged();

    /**
     * Audits a state that is not known to have changed, and returns whether it has to be saved after all. Called by any
     * thread; does not wait for a long call.
     *
     * @param last whether the object is released afterwards
     */
    boolean auditFindsChanges(boolean last);

    /** Compares the parts on the {@link WatchList} while the object is idle, and notifies the listener of changes. */
    void compareWhileIdle();

    /** Continues the comparison of the parts that the watch list has evicted. Returns whether more steps remain. */
    boolean compareEvictedStep();

    /**
     * Leaves those evicted parts to checkpoints, so that calls no longer keep the object reachable for a comparison.
     * Needs no lock.
     */
    void forgetEvicted();

    /**
     * Runs all detection mechanisms to find the changes since the last checkpoint file, and returns whether there are
     * any.
     *
     * @param last whether the object is released afterwards
     * @param logsFirst whether the changes are committed to the journal before the file is encoded
     */
    boolean findChanges(boolean last, boolean logsFirst);

    /** Returns the changes since the last file, and starts to collect those for the file after this one. */
    ChangedParts takeForFile();

    /** Begins the encoding of a file, with the whole state or with changes. */
    EncodedCheckpoint beginFile(boolean whole);

    /**
     * Encodes a file that was begun.
     *
     * @param changes the changes that were taken for the file; null for the whole state
     * @param base the position of the file that the changes build on; 0 for the whole state
     * @param inJournal whether the journal has the same state
     */
    void encodeFile(EncodedCheckpoint file, Object self, @Nullable ChangedParts changes, long base, boolean inJournal);

    /** Notes that the file is durable. Called without the lock, by the thread that writes checkpoints. */
    void fileWritten(long position);

    /**
     * Notes that a checkpoint file could not be encoded or written, so that the next file includes the changes that
     * this one would have contained.
     */
    void fileFailed(ChangedParts taken, List<Object> encoded);

    /**
     * Does one step of comparing the last file with the live parts, or of dropping the references to its parts. Returns
     * false after the last step.
     */
    boolean finishFileStep();

    /** Stops the background work. Called by any thread. */
    void close();

    ObjectTable table();

    PendingChanges pending();

    WatchList watchList();

    LogVolume volume();
}
