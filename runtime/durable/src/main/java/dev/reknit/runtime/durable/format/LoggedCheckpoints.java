package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.RecordSource;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Brings a state up to date from an object's redo records and checkpoints in the journal. A record is applied if it
 * contains a whole state, or contains all changes since a position that the state has already reached. Incomplete
 * checkpoints, and checkpoints with changes that were later rolled back, are skipped. Not thread-safe.
 *
 * <p>The caller loads the base, has this class read the later records in order, and then checks {@code gap()}. For
 * example, with a state at position 10, a record at 14 with the base 10 is applied. If the next record has the base 17,
 * the state at 17 is missing, and the record is skipped. Such a <i>gap</i> means that a commit is lost, unless a whole
 * state follows.
 *
 * <p>The three {@code read} methods call each other in the order in which they appear. A redo record, or the last
 * record of a logged checkpoint, yields a {@link LoggedState}. {@link #take} lets {@link #advance} decide about it, and
 * passes its encoded <i>chunks</i> on.
 *
 * <p>Journal positions and the numbers of a state's parts start at 1, so 0 means "none": a record with the base 0
 * builds on nothing, and is a whole state. The one exception is {@link #basePrecedesJournal}.
 */
public final class LoggedCheckpoints implements RecordReader {
    private final @Nullable LoggedObject logged;
    private final Runnable restart;

    /**
     * Whether the starting state is at position 0, as older releases wrote it. Changes to it then have the base 0,
     * which otherwise denotes a whole state.
     */
    private final boolean basePrecedesJournal;

    /** Joins the journal records of a logged checkpoint. */
    private final LoggedState.Parts partAssembler = new LoggedState.Parts();

    private final EncodedRecords.Taker receiver;

    /** The position of the last record whose effect is in the state. */
    private long position;

    /** The part number of the durable object itself in the newest state that was applied; 0 if none was. */
    private long root;

    /** The replay hash in the last record that was applied. */
    private long hash;

    /** The number of calls whose redo records were read, except during a gap. */
    private long calls;

    /** The size of the applied records, from the last whole state on. */
    private long bytes;

    /** The position of the last whole state that was applied; {@link #wholeBytes} is its size. */
    private long wholeAt;

    private long wholeBytes;

    /** The position of the first commit that cannot be applied, since its base is missing; 0 if there is none. */
    private long gap;

    /** Whether a record since the last whole state was skipped because its base had been rolled back. */
    private boolean followsRolledBackBase;

    /**
     * Creates a reader.
     *
     * @param logged the index of the object's records; null if there are none
     * @param base the state so far
     * @param restart discards that state, because a whole one follows
     * @param receiver gets the encoded changes
     */
    public LoggedCheckpoints(
            @Nullable LoggedObject logged, RecoveryRule.Base base, Runnable restart, EncodedRecords.Taker receiver) {
        this.logged = logged;
        this.position = base.position();
        this.basePrecedesJournal = base.precedesJournal();
        this.restart = restart;
        this.receiver = receiver;
    }

    /** Reads the records, starting at the last record that contains a whole state. */
    public void read(RecordSource records, Store store) {
        if (logged != null && logged.lastCheckpoint() > position) {
            if (store.failure() == null) {
                // Wait for the last checkpoint, which an earlier object with this name may have appended in this
                // process.
                store.awaitDurable(logged.lastCheckpoint());
            }
            // A whole state makes the earlier records unnecessary, but only durable records can be read. Reading begins
            // after the given position.
            long lastWholeAt = logged.lastImage();
            records.read(lastWholeAt <= store.durable() ? Math.max(position, lastWholeAt - 1) : position, this);
        }
    }

    @Override
    public void read(long at, int type, ByteBuffer data) {
        read(JournalRecord.read(at, type, data));
    }

    /** Applies a record, if it has a committed state of this object. */
    public void read(JournalRecord record) {
        long at = record.position();
        if (logged == null || at > logged.last()) {
            return;
        }
        // A state "is true" if it includes nothing that was rolled back later.
        if (record instanceof JournalRecord.Commit redo && logged.isTrueAt(at)) {
            readCommit(at, redo.commit(), logged);
        } else if (record instanceof JournalRecord.CheckpointPart part && part.object() == logged.number()) {
            readPart(part, logged);
        }
    }

    private void readCommit(long at, CommitRecord commit, LoggedObject logged) {
        for (CommitRecord.Section each : commit.sections()) {
            if (each.object() != logged.number()) {
                continue;
            }
            // Changes that are too large for a redo record precede it as a logged checkpoint, which readPart applies.
            if (each.isInline()) {
                take(LoggedState.of(at, each), /* isCommit= */ true);
            }
            if (commit.isOfCall() && gap == 0) {
                calls++;
            }
        }
    }

    private void readPart(JournalRecord.CheckpointPart record, LoggedObject logged) {
        LoggedState complete = partAssembler.add(record); // Null until the last record of the checkpoint.
        if (complete != null && logged.isTrueAt(complete.position()) && !logged.isUndecided(complete.position())) {
            take(complete, /* isCommit= */ record.part().ofTransaction());
        }
    }

    /** Applies a logged state, unless the state that it builds on has not been reached. */
    private void take(LoggedState next, boolean isCommit) {
        boolean hasAdvanced = advance(next, isCommit);
        if (hasAdvanced) {
            next.records().accept(this::applyChunk);
            root = next.root();
            hash = next.hash();
        }
    }

    /**
     * Moves {@link #position} to a logged state. If its base has not been reached, notes the gap instead, and returns
     * false. {@code isCommit} is true for the changes of a redo record or a transaction, and false for any other logged
     * checkpoint.
     */
    private boolean advance(LoggedState next, boolean isCommit) {
        long at = next.position();
        // After a state at position 0, the base 0 is ambiguous. A record that refers to objects which it does not
        // contain cannot be a whole state, so it is a change of that state.
        boolean changesStateAtZero =
                basePrecedesJournal && position == 0 && next.base() == 0 && !next.isSelfContained();
        RecoveryRule.Step step =
                changesStateAtZero ? RecoveryRule.Step.APPLY : RecoveryRule.Step.of(next.base(), position);
        if (step == RecoveryRule.Step.REPLACE) {
            restart.run();
            wholeAt = at;
            wholeBytes = 0;
            gap = 0;
            followsRolledBackBase = false;
            bytes = 0;
        } else if (step == RecoveryRule.Step.GAP) {
            // Only the first skipped commit is reported. The absence of a base that was rolled back does not prove
            // damage, and neither does that of the states which build on it.
            followsRolledBackBase |= !Objects.requireNonNull(logged).isTrueAt(next.base());
            if (gap == 0 && isCommit && !followsRolledBackBase) {
                gap = at;
            }
            return false;
        }
        position = at;
        return true;
    }

    private void applyChunk(int type, byte[] chunk) {
        bytes += chunk.length;
        if (position == wholeAt) {
            wholeBytes += chunk.length;
        }
        receiver.take(type, chunk);
    }

    /** Returns the size of the last whole state among the records; 0 if there was none. */
    public long wholeBytes() {
        return wholeBytes;
    }

    /** Returns the position of the last whole state among the records; 0 if there was none. */
    public long wholePosition() {
        return wholeAt;
    }

    public long position() {
        return position;
    }

    /** Returns whether any record was applied. */
    public boolean isAny() {
        return root != 0;
    }

    public long root() {
        return root;
    }

    public long hash() {
        return hash;
    }

    public long calls() {
        return calls;
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the position of the first commit whose base is missing; 0 if there is none. */
    public long gap() {
        return gap;
    }
}
