package dev.reknit.runtime.durable.commit;

import dev.reknit.Durability;
import dev.reknit.StateCaptureException;
import dev.reknit.runtime.durable.checkpoint.EncodedCheckpoint;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.journal.CommitRecord;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.journal.RecordType;
import dev.reknit.runtime.journal.UnitRecord;
import dev.reknit.runtime.state.Verification;
import dev.reknit.runtime.store.RecordWriter;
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
 * <p>The steps are {@link #encode}, then {@link #append} or {@link #spill}, then {@link #keep}. If one of the first two
 * fails, {@link #abandon} leaves the changes for the next commit. The caller holds the locks of all objects throughout,
 * and waits for the fsync after releasing them. A commit that has ended can be used again.
 */
final class Commit implements RecordWriter {
    /** No label, or no arguments. */
    static final byte[] NONE = {};

    /** How often to encode a state whose collections another thread is changing. */
    private static final int ATTEMPTS = 5;

    private static final int SECTION_BYTES = 5 * CommitRecord.NUMBER_BYTES;

    private final DurableStore store;
    private final List<Member> members = new ArrayList<>(2);
    private int flags;
    private byte[] label = NONE;
    private byte[] arguments = NONE;
    private long position;

    private static final class Member {
        private final DurableObject durable;

        /** Null unless the commit is in progress. */
        private @Nullable EncodedCheckpoint changes;

        private long spilledAt;

        Member(DurableObject durable) {
            this.durable = durable;
        }

        EncodedCheckpoint changes() {
            return Objects.requireNonNull(changes);
        }
    }

    Commit(DurableStore store) {
        this.store = store;
    }

    void add(DurableObject durable) {
        members.add(new Member(durable));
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
            each.changes = encode(each.durable);
        }
    }

    private static EncodedCheckpoint encode(DurableObject durable) {
        for (int attempt = 1; ; attempt++) {
            try {
                return durable.unsaved().takeForLog();
            } catch (ConcurrentModificationException busy) {
                if (attempt == ATTEMPTS) {
                    throw new StateCaptureException(
                            "Cannot save " + durable + ": another thread keeps changing a collection of its state."
                                    + " Change it in a @Checkpointed or @Journaled method, or use one of java.util.concurrent",
                            busy);
                }
            }
        }
    }

    /** Checks the encoded changes of a call, if {@link Verification} is on. */
    void verify(Object call) {
        if (Verification.isOn()) {
            members.forEach(each -> CommitVerification.check(call, each.durable, each.changes()));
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
    long append(int recordFlags, byte[] method, byte[] storedArguments) {
        flags = recordFlags;
        label = method;
        arguments = storedArguments;
        long bytes = (long) SECTION_BYTES + label.length + arguments.length;
        for (int i = 0; i < members.size(); i++) {
            long unused = members.get(i).durable.log().declared();
            bytes += SECTION_BYTES + members.get(i).changes().records().chunkBytes();
        }
        if (bytes > members.get(0).durable.log().maxRecordBytes()) {
            List<UnitRecord.Part> unused = spill();
        }
        try {
            members.forEach(each -> each.durable.log().beginAppend());
            position = store.store().append(RecordType.COMMIT, this, Durability.ASYNC);
            for (int i = 0; i < members.size(); i++) {
                Member each = members.get(i);
                each.durable
                        .log()
                        .committed(position, each.spilledAt, each.changes().base(), label.length > 0, members.size());
            }
            return position;
        } finally {
            members.forEach(each -> each.durable.log().endAppend());
            arguments = NONE;
        }
    }

    /** Appends the changes as logged checkpoints, which take effect only when a later record names them. */
    List<UnitRecord.Part> spill() {
        List<UnitRecord.Part> parts = new ArrayList<>(members.size());
        for (Member each : members) {
            each.spilledAt = CheckpointAppender.append(each.durable, each.changes(), true);
            parts.add(new UnitRecord.Part(each.durable.log().number(), each.spilledAt));
        }
        return parts;
    }

    @Override
    public void writeTo(ByteBuffer to) {
        CommitRecord.putHead(to, flags, System.currentTimeMillis(), label, members.size());
        for (int i = 0; i < members.size(); i++) {
            Member each = members.get(i);
            ObjectLog log = each.durable.log();
            EncodedCheckpoint changes = each.changes();
            if (each.spilledAt != 0) {
                CommitRecord.putSection(to, log.number(), 0, each.spilledAt, 0, 0);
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

    /** Notes that the log has the changes. Does not throw, since the commit is decided. */
    void keep() {
        for (int i = 0; i < members.size(); i++) {
            Member each = members.get(i);
            EncodedCheckpoint changes = each.changes();
            each.changes = null;
            try {
                each.durable.unsaved().keep(changes, each.spilledAt != 0 ? each.spilledAt : position);
            } catch (VirtualMachineError exhausted) {
                each.durable.unsaved().renewed();
            }
        }
    }

    /** Ends a commit that {@link #isEmpty} without a record. */
    void skip() {
        for (int i = 0; i < members.size(); i++) {
            Member each = members.get(i);
            EncodedCheckpoint changes = each.changes();
            each.changes = null;
            each.durable.unsaved().keep(changes, changes.base());
        }
    }

    /** Notes that the log does not have the changes. */
    void abandon() {
        for (Member each : members) {
            if (each.changes != null) {
                each.durable.unsaved().putBack(each.changes);
                each.changes = null;
            }
        }
    }
}
