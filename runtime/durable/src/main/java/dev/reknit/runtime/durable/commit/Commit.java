package dev.reknit.runtime.durable.commit;

import dev.reknit.Durability;
import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.changes.EncodedCheckpoint;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.journal.records.TransactionRecord;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.runtime.store.RecordWriter;
import dev.reknit.runtime.store.Store;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The commit path of journaled and atomic calls: writes the unsaved changes of some objects of one store as one redo
 * record.
 *
 * <p>The steps are {@link #encode}, {@link #append} and {@link #appended}. To <i>spill</i> the changes is to write them
 * as separate records, which a later record commits. {@code append} does so if they are too large, and a two-phase
 * commit calls {@link #spill} in place of {@code append}. If encoding or writing fails, {@link #abandon} leaves the
 * changes for the next commit. The caller holds the locks of all objects throughout, and waits for the fsync after
 * releasing them. A commit that has ended can be used again.
 */
final class Commit implements RecordWriter {
    /** The empty array that represents a missing label (the name of the called method) or missing arguments. */
    static final byte[] NONE = {};

    /** The maximum number of attempts to encode a state whose collections another thread is changing. */
    private static final int ATTEMPTS = 5;

    /** The most space that the head of an object's section takes: five numbers. Also allowed for the record's head. */
    private static final int SECTION_BYTES = 5 * CommitRecord.NUMBER_BYTES;

    private final Store store;
    private final List<Member> members = new ArrayList<>(2);

    // The contents of the record, which append() leaves here for writeTo().
    private int flags;
    private byte[] label = NONE;
    private byte[] arguments = NONE;

    /** The position of the last redo record that was appended. */
    private long position;

    /** One of the objects that commit together. */
    private static final class Member {
        private final CallJournal journal;
        private final ObjectLog log;

        /** Null unless the commit is in progress. */
        private @Nullable EncodedCheckpoint changes;

        /** The position of the separate records with the changes; 0 if the redo record itself has them. */
        private long spilledAt;

        Member(CallJournal journal) {
            this.journal = journal;
            this.log = journal.object().log();
        }

        EncodedCheckpoint changes() {
            return Objects.requireNonNull(changes);
        }
    }

    Commit(Store store) {
        this.store = store;
    }

    void add(CallJournal journal) {
        members.add(new Member(journal));
    }

    /**
     * Encodes the changes.
     *
     * @throws StateCaptureException if something cannot be saved
     */
    void encode() {
        for (int i = 0; i < members.size(); i++) {
            Member each = members.get(i);
            each.spilledAt = 0;
            each.changes = encodeWithRetries(each.journal);
        }
    }

    private static EncodedCheckpoint encodeWithRetries(CallJournal journal) {
        for (int attempt = 1; ; attempt++) {
            try {
                return journal.encode();
            } catch (ConcurrentModificationException busy) {
                if (attempt == ATTEMPTS) {
                    throw new StateCaptureException(
                            "Cannot save " + journal + ": another thread keeps changing a collection of its state."
                                    + " Change it in a @Checkpointed or @Journaled method, or use one of java.util.concurrent",
                            busy);
                }
            }
        }
    }

    /** Checks the encoded changes of a call, if {@link VerificationMode} is on. */
    void verify(Object call) {
        if (VerificationMode.isOn()) {
            members.forEach(each -> each.journal.verify(call, each.changes()));
        }
    }

    /** Returns whether the encoded changes are empty. */
    boolean isEmpty() {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).changes().records().chunkBytes() > 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Appends the record, and returns its position.
     *
     * @throws StoreException if it cannot be appended
     */
    long append(int recordFlags, byte[] recordLabel, byte[] storedArguments) {
        flags = recordFlags;
        label = recordLabel;
        arguments = storedArguments;
        long bytes = (long) SECTION_BYTES + label.length + arguments.length;
        for (int i = 0; i < members.size(); i++) {
            assert members.get(i).journal.object().isLocked();
            members.get(i).log.declared(); // Appends the object's declaration, if the journal lacks it.
            bytes += SECTION_BYTES + members.get(i).changes().records().chunkBytes();
        }
        if (bytes > members.get(0).log.maxRecordBytes()) {
            spill(); // The record then only refers to the changes.
        }
        try {
            members.forEach(each -> each.log.beginAppend()); // Prevents pruning until the record is indexed.
            position = store.append(RecordType.COMMIT, this, Durability.ASYNC);
            boolean isOfCall = label.length > 0;
            for (int i = 0; i < members.size(); i++) {
                Member each = members.get(i);
                each.log.committed(position, each.spilledAt, each.changes().base(), isOfCall, members.size());
            }
            return position;
        } finally {
            members.forEach(each -> each.log.endAppend());
            arguments = NONE;
        }
    }

    /** Appends the changes as logged checkpoints, which take effect only when a later record names them. */
    List<TransactionRecord.Part> spill() {
        List<TransactionRecord.Part> parts = new ArrayList<>(members.size());
        for (Member each : members) {
            each.spilledAt =
                    CheckpointAppender.append(each.journal.object(), each.changes(), /* ofTransaction= */ true);
            parts.add(new TransactionRecord.Part(each.log.number(), each.spilledAt));
        }
        return parts;
    }

    @Override
    public void writeTo(ByteBuffer to) {
        CommitRecord.putHead(to, flags, System.currentTimeMillis(), label, members.size());
        for (int i = 0; i < members.size(); i++) {
            Member each = members.get(i);
            ObjectLog log = each.log;
            EncodedCheckpoint changes = each.changes();
            if (each.spilledAt != 0) {
                // A root of 0 marks a section without changes. Its base is then the position of the spilled ones.
                CommitRecord.putSection(
                        to, log.number(), /* root= */ 0, /* base= */ each.spilledAt, /* hash= */ 0, /* length= */ 0);
            } else {
                CommitRecord.putSection(
                        to,
                        log.number(),
                        changes.root(),
                        changes.base(),
                        log.hash(),
                        changes.records().chunkBytes());
                changes.records().putChunks(to);
            }
        }
        to.put(arguments);
    }

    /** Notes that the journal has the changes. Does not throw, since the commit is decided. */
    void appended() {
        for (int i = 0; i < members.size(); i++) {
            Member each = members.get(i);
            EncodedCheckpoint changes = each.changes();
            each.changes = null;
            try {
                each.journal.appended(changes, each.spilledAt != 0 ? each.spilledAt : position);
            } catch (VirtualMachineError exhausted) {
                // The bookkeeping is incomplete, so mark all parts as changed. The next record has the whole state.
                each.journal.forCommit().pending().replaced();
            }
        }
    }

    /** Ends a commit without appending a record. Used if {@link #isEmpty} returns true. */
    void skip() {
        for (int i = 0; i < members.size(); i++) {
            Member each = members.get(i);
            EncodedCheckpoint changes = each.changes();
            each.changes = null;
            each.journal.appended(changes, changes.base());
        }
    }

    /** Abandons the commit, so that its changes remain unsaved and go into the next commit. */
    void abandon() {
        for (Member each : members) {
            if (each.changes != null) {
                each.journal.forCommit().recordFailed(each.changes);
                each.changes = null;
            }
        }
    }
}
