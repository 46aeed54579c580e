package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.runtime.durable.CheckpointHeader;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.encoding.GraphDecoding;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.journal.CommitRecord;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.LoggedPart;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.journal.RecordType;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Brings a state up to date by the checkpoints that one object has in the log: each that has all changes since a position which the state has reached, or
 * that is whole. One whose last part is missing is passed over, and so is one that has what was taken back later. For one thread.
 */
public final class LoggedCheckpoints implements RecordReader {
    private final @Nullable LoggedObject logged;
    private final StateTypes types;
    private final List<Part> parts = new ArrayList<>();
    private GraphDecoding decoding;

    /** The last record of the log whose effect is in the state. */
    private long position;

    /** The number of the object in the newest state that was applied; 0 if none was. */
    private long root;

    private long hash;
    private long calls;
    private long bytes;

    /** The position of the first commit that cannot be applied, since its base is missing; 0 if there is none. */
    private long gap;

    /** A record, which may be in several pieces. */
    private record Part(int type, List<byte[]> pieces) {
        byte[] bytes() {
            if (pieces.size() == 1) {
                return pieces.get(0);
            }
            ByteArrayOutputStream all = new ByteArrayOutputStream();
            pieces.forEach(all::writeBytes);
            return all.toByteArray();
        }
    }

    /**
     * Creates it.
     *
     * @param logged what the log has of the object; null for nothing
     * @param decoding has the records of the state so far; none if there is no state
     * @param position the last record of the log whose effect is in that; 0 for none
     */
    public LoggedCheckpoints(@Nullable LoggedObject logged, StateTypes types, GraphDecoding decoding, long position) {
        this.logged = logged;
        this.types = types;
        this.decoding = decoding;
        this.position = position;
    }

    /** Appends one, and gives its position. {@code ofUnit}: whether it counts only if an atomic unit is kept, whose record has the time. */
    public static long append(DurableObject durable, EncodedCheckpoint taken, boolean ofUnit) {
        return append(durable, taken, ofUnit ? null : CheckpointStamp.now(false));
    }

    /** Appends what is about to be written to a file, which is to have the position that this gives. */
    static long appendCopy(DurableObject durable, EncodedCheckpoint taken) {
        return append(durable, taken, CheckpointStamp.now(true));
    }

    private static long append(DurableObject durable, EncodedCheckpoint taken, @Nullable CheckpointStamp stamp) {
        ObjectLog journal = durable.log();
        CheckpointHeader header = new CheckpointHeader(
                durable.identity(),
                journal.declared(),
                journal.hash(),
                taken.root(),
                taken.base(),
                false,
                durable.store().failureHistory().failures(),
                durable.store().failureHistory().millis());
        List<Integer> types = new ArrayList<>(List.of(CheckpointHeader.TYPE));
        List<byte[]> all = new ArrayList<>(List.of(stamp == null ? header.bytes() : stamp.behind(header)));
        taken.records().forEach((type, bytes) -> {
            types.add(type);
            all.add(bytes);
        });
        return journal.checkpoint(types, all, stamp == null);
    }

    /** Reads them. */
    public void read(LogIndex index, Store store) {
        if (logged != null && logged.lastCheckpoint() > position) {
            if (store.failure() == null) {
                store.awaitDurable(
                        logged.lastCheckpoint()); // Another object with this name may have lived in this process.
            }
            index.read(store, logged, logged.firstAfter(position), this);
        }
    }

    @Override
    public void read(long at, int type, ByteBuffer data) {
        if (logged == null || at > logged.last()) {
            return;
        }
        if (type == RecordType.COMMIT && logged.isTrueAt(at)) {
            readCommit(at, CommitRecord.read(data), logged);
        } else if (type == RecordType.CHECKPOINT) {
            readPart(at, data, logged);
        }
    }

    private void readCommit(long at, CommitRecord commit, LoggedObject logged) {
        for (CommitRecord.Section each : commit.sections()) {
            if (each.object() == logged.number() && each.isInline() && advance(at, each.base(), true)) {
                each.forEach((type, record, length) -> apply(type, record));
                root = each.root();
                hash = each.hash();
            }
            calls += each.object() == logged.number() && commit.isOfCall() && gap == 0 ? 1 : 0;
        }
    }

    private void readPart(long at, ByteBuffer data, LoggedObject logged) {
        LoggedPart part = LoggedPart.read(data);
        if (part.object() != logged.number()) {
            return;
        }
        if (part.isFirst()) {
            parts.clear();
        }
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        if (part.goesOn() && !parts.isEmpty()) {
            parts.get(parts.size() - 1).pieces.add(bytes);
        } else {
            parts.add(new Part(part.type(), new ArrayList<>(List.of(bytes))));
        }
        if (part.isLast() && logged.isTrueAt(at) && !logged.isUndecided(at)) {
            take(at, part.ofUnit());
        }
    }

    private void take(long at, boolean isCommit) {
        CheckpointHeader taken =
                CheckpointHeader.read(ByteBuffer.wrap(parts.get(0).bytes()));
        if (advance(at, taken.base(), isCommit)) {
            parts.subList(1, parts.size()).forEach(each -> apply(each.type, each.bytes()));
            root = taken.root();
            hash = taken.hash();
        }
    }

    /** Moves on to a record; returns false if the state that it builds on is damaged or missing. */
    private boolean advance(long at, long base, boolean isCommit) {
        if (base == 0) {
            decoding = new GraphDecoding(types);
            gap = 0;
            bytes = 0;
        } else if (base > position) {
            if (gap == 0 && isCommit && !Objects.requireNonNull(logged).hasAborted()) {
                gap = at;
            }
            return false;
        }
        position = at;
        return true;
    }

    private void apply(int type, byte[] record) {
        bytes += record.length;
        decoding.record(type, record);
    }

    public GraphDecoding decoding() {
        return decoding;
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

    public long gap() {
        return gap;
    }
}
