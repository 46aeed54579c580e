package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.CheckpointHeader;
import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.durable.history.ObjectHistory.Recipe;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.journal.CommitRecord;
import dev.reknit.runtime.journal.LoggedPart;
import dev.reknit.runtime.journal.RecordType;
import dev.reknit.runtime.store.RecordReader;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A state that an object had, in memory and still encoded: the records of a checkpoint, and the calls behind it. */
public final class PastState {
    private final Recipe recipe;
    private final Deque<ObjectHistory.Logged> ahead;
    private final List<Value> values = new ArrayList<>();
    private final List<Call> calls = new ArrayList<>();
    private @Nullable CheckpointHeader header;

    private record Value(int type, ByteArrayOutputStream bytes) {}

    /** A declaration, a call, or the mark that one did not happen. */
    private record Call(long position, int type, ByteBuffer data) {}

    PastState(Recipe recipe) {
        this.recipe = recipe;
        this.ahead = new ArrayDeque<>(recipe.logged());
        PackedObject.Image image = recipe.image();
        if (image != null) {
            header = new CheckpointHeader(recipe.object().identity(), 0, image.hash(), image.root(), 0, false, 0, 0);
            image.forEach((type, bytes) -> take(false, false, type, ByteBuffer.wrap(bytes)));
        }
    }

    void readFile(long number, int type, ByteBuffer data) {
        take(number == 1, false, type, data);
    }

    /** Takes the records that its pack carries, which follow the files and precede the log. */
    void readCarried() {
        PackedObject packed = recipe.packed();
        if (packed != null) {
            packed.read(0, (position, type, data) -> {
                if (type == RecordType.COMMIT) {
                    CommitRecord.read(data).sections().forEach(each -> readCommit(position, each));
                } else {
                    readLog(position, type, data);
                }
            });
        }
    }

    /** Returns false for a position of the log that its pack replaces. */
    boolean needsLogAt(long position) {
        return recipe.packed() == null || position > recipe.packed().last();
    }

    /** Takes what it needs of the object's records. */
    void readLog(long position, int type, ByteBuffer data) {
        if (type != RecordType.CHECKPOINT) {
            if (position > recipe.position() && position <= recipe.last()) {
                calls.add(new Call(position, type, ByteBuffer.wrap(bytes(data))));
            }
        } else if (!ahead.isEmpty() && position >= ahead.element().first()) {
            LoggedPart part = LoggedPart.read(data);
            take(part.isFirst(), part.goesOn(), part.type(), data);
            if (part.isLast()) {
                ahead.remove();
            }
        }
    }

    /** Takes the object's section of a redo record, if the state includes it. */
    void readCommit(long position, CommitRecord.Section section) {
        if (ahead.isEmpty() || position != ahead.element().first()) {
            return;
        }
        ahead.remove();
        header = new CheckpointHeader(
                object().identity(), section.object(), section.hash(), section.root(), section.base(), false, 0, 0);
        if (header.isFull()) {
            values.clear();
        }
        section.forEach((type, bytes, length) -> take(false, false, type, ByteBuffer.wrap(bytes)));
    }

    private void take(boolean isHeader, boolean goesOn, int type, ByteBuffer data) {
        if (isHeader) {
            header = CheckpointHeader.read(data);
            if (header.isFull()) {
                values.clear();
            }
            return;
        }
        if (!goesOn) {
            values.add(new Value(type, new ByteArrayOutputStream()));
        }
        values.get(values.size() - 1).bytes().writeBytes(bytes(data));
    }

    private static byte[] bytes(ByteBuffer data) {
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        return bytes;
    }

    public ObjectHistory object() {
        return recipe.object();
    }

    /** Null if the calls begin with what the constructor makes. */
    public @Nullable CheckpointHeader header() {
        return header;
    }

    public void values(EncodedRecords.Taker to) {
        values.forEach(each -> to.take(each.type(), each.bytes().toByteArray()));
    }

    /** Counts the values that are calls, which a cluster had logged after the state. */
    public long clusterCalls() {
        return values.stream()
                .filter(each -> each.type() == EncodedRecords.CLUSTER_CALL)
                .count();
    }

    public void calls(RecordReader to) {
        calls.forEach(each -> to.read(each.position(), each.type(), each.data().duplicate()));
    }
}
