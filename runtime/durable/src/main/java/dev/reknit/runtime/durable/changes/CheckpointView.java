package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.write.ObjectTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@link UnsavedState} of an object as checkpoints and their background work see it. A checkpoint has these steps:
 *
 * <ol>
 *   <li>{@link #mayHaveChanged} and {@link #auditFindsChanges} decide whether to begin. An <i>audit</i> compares even
 *       the tracked parts, to find writes by reflection.
 *   <li>{@link #findChanges}, {@link #takeForFile}, {@link #beginFile} and {@link #encodeFile} run while calls wait.
 *   <li>Calls continue while the file is written. {@link #fileWritten} or {@link #fileFailed} follows.
 *   <li>After a successful write, {@link #finishFileStep} is repeated between calls.
 * </ol>
 *
 * <p>Independently of that, a timer compares the untracked parts that callers hold, such as arrays, which cannot report
 * a write. {@link #compareWhileIdle} covers those on the bounded {@link WatchList}, and {@link #compareEvictedStep}
 * those that the list has <i>evicted</i> to make room.
 *
 * <p>Guarded by the object's lock, unless stated otherwise.
 */
public interface CheckpointView {
    // ---- checkpoints

    /** Returns whether {@link #findChanges} may find any changes, other than by an audit. Called by any thread. */
    boolean mayHaveChanged();

    /**
     * Audits a state that is not known to have changed, and returns whether it has to be saved after all. Called by any
     * thread; does not wait for a long call.
     *
     * @param isFinal whether the object is released afterwards, so that the audit cannot be left to the background
     */
    boolean auditFindsChanges(boolean isFinal);

    /**
     * Runs all detection mechanisms to find the changes since the last checkpoint file, and returns whether there are
     * any.
     *
     * @param isFinal whether the object is released afterwards, so that the audit cannot be left to the background
     * @param logsFirst whether a journal record precedes the file; parts that the record may omit are compared
     */
    boolean findChanges(boolean isFinal, boolean logsFirst);

    /** Returns the changes since the last file, and starts to collect those for the file after this one. */
    ChangedParts takeForFile();

    /** Begins the encoding of a file, with the whole state or with changes. */
    EncodedCheckpoint beginFile(boolean whole);

    /**
     * Encodes a file that was begun.
     *
     * @param changes the changes that were taken for the file; null for the whole state
     * @param base the position of the file that the changes build on; 0 for the whole state
     * @param inJournal whether the journal has the same state; if not, records repeat these changes until the file is
     *     durable
     */
    void encodeFile(EncodedCheckpoint file, Object self, @Nullable ChangedParts changes, long base, boolean inJournal);

    /** Notes that the file is durable. Called without the lock, by the thread that writes checkpoints. */
    void fileWritten(long position);

    /**
     * Notes that a checkpoint file could not be encoded or written, so that the next file includes its changes.
     *
     * @param taken the result of {@link #takeForFile}
     * @param encoded the parts that the encoding has written so far
     */
    void fileFailed(ChangedParts taken, List<Object> encoded);

    /**
     * Does one step of the work after a file, and returns false after the last. The first steps compare the file with
     * the live parts, to find writes that raced with the encoding. The others drop the strong references to those
     * parts.
     */
    boolean finishFileStep();

    // ---- untracked parts that callers hold

    /** Compares the parts on the {@link WatchList} while the object is idle, and notifies the listener of changes. */
    void compareWhileIdle();

    /** Continues the comparison of the parts that the watch list has evicted. Returns whether more steps remain. */
    boolean compareEvictedStep();

    /**
     * Leaves those evicted parts to checkpoints, so that calls no longer keep the object reachable for a comparison.
     * Needs no lock.
     */
    void forgetEvicted();

    // ---- closing, and collaborators

    /** Stops the background work. Called by any thread. */
    void close();

    /** Returns the ids and fingerprints of the parts. */
    ObjectTable table();

    /** Returns the changes that were found so far. */
    PendingChanges pending();

    WatchList watchList();

    /** Returns the size of the state, and of its journal records since the last file. */
    LogVolume volume();
}
