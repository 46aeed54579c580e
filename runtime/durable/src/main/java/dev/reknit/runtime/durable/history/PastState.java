package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.durable.format.LoggedState;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.RecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A past state of an object, in memory and still encoded: its saved values, and the commands logged after them. {@link
 * Timeline#load} fills it from checkpoint files, a pack and the journal, as its recipe prescribes. It calls {@link
 * #readFile}, then {@link #readCarried}, and then {@link #readLog} or {@link #readCommit} for each journal record.
 * <i>Commands</i> are calls, together with their declarations and aborts.
 */
public final class PastState {
    private final ObjectHistory.Recipe recipe;

    /** The redo records and checkpoints in the journal that the recipe includes and that are not read yet. */
    private final Deque<ObjectHistory.Logged> unread;

    private final LoggedState.Parts checkpointAssembler = new LoggedState.Parts();
    private final List<Value> values = new ArrayList<>();
    private final List<Command> commands = new ArrayList<>();
    private @Nullable CheckpointHeader header;

    private record Value(int type, byte[] bytes) {}

    /** A declaration, a call, or the abort of one. */
    private record Command(long position, int type, ByteBuffer data) {}

    PastState(ObjectHistory.Recipe recipe) {
        this.recipe = recipe;
        this.unread = new ArrayDeque<>(recipe.logged());
        PackedObject.Image image = recipe.base().image();
        if (image != null) {
            header = new CheckpointHeader(
                    recipe.object().identity(),
                    /* number= */ 0,
                    image.hash(),
                    image.root(),
                    /* base= */ 0,
                    /* clean= */ false,
                    /* failures= */ 0,
                    /* runMillis= */ 0);
            image.forEach(this::add);
        }
    }

    /** Reads a record of one of the checkpoint files. The files are read oldest first. */
    void readFile(long recordNumber, int type, ByteBuffer data) {
        if (recordNumber == 1) {
            header = CheckpointHeader.read(data);
        } else {
            add(type, JournalRecord.bytes(data));
        }
    }

    /** Reads the records that the object's pack entry carries. They follow the files and precede the journal. */
    void readCarried() {
        PackedObject packed = recipe.base().packed();
        if (packed != null) {
            packed.read(0, (position, type, data) -> {
                JournalRecord record = JournalRecord.read(position, type, data);
                if (record instanceof JournalRecord.Commit redo) {
                    redo.commit().sections().forEach(each -> readCommit(position, each));
                } else {
                    readLog(record, type, data);
                }
            });
        }
    }

    /** Returns whether the journal record at a position is needed; false if the object's pack entry replaces it. */
    boolean needsLogAt(long position) {
        PackedObject packed = recipe.base().packed();
        return packed == null || position > packed.last();
    }

    /** Reads a record of the object other than a commit, if the state includes the record. */
    void readLog(JournalRecord record, int type, ByteBuffer data) {
        long position = record.position();
        if (record instanceof JournalRecord.CheckpointPart part) {
            if (!unread.isEmpty() && position >= unread.element().first()) {
                LoggedState complete = checkpointAssembler.add(part);
                if (complete != null) {
                    apply(complete);
                }
            }
        } else if (position > recipe.position() && position <= recipe.last()) {
            commands.add(new Command(position, type, ByteBuffer.wrap(JournalRecord.bytes(data))));
        }
    }

    /** Reads the object's section of a commit, if the state includes the commit. */
    void readCommit(long position, CommitRecord.Section section) {
        if (!unread.isEmpty() && position == unread.element().first()) {
            apply(LoggedState.of(position, section));
        }
    }

    private void apply(LoggedState next) {
        // A full state replaces the values so far, and is marked by the base 0. But earlier releases wrote a file at
        // position 0, and the first changes to that file have the base 0 too. In that one case, a state is full only if
        // it is self-contained: if it has all the objects that it refers to.
        boolean isFirstLoggedState = unread.size() == recipe.logged().size();
        boolean isBaseAmbiguous = recipe.base().precedesJournal() && isFirstLoggedState;
        unread.remove();
        header = new CheckpointHeader(
                object().identity(),
                next.object(),
                next.hash(),
                next.root(),
                next.base(),
                /* clean= */ false,
                /* failures= */ 0,
                /* runMillis= */ 0);
        if (header.isFull() && (!isBaseAmbiguous || next.isSelfContained())) {
            values.clear();
        }
        next.records().accept(this::add);
    }

    private void add(int type, byte[] bytes) {
        values.add(new Value(type, bytes));
    }

    public ObjectHistory object() {
        return recipe.object();
    }

    /** Returns whether this state has neither values nor calls. */
    boolean isEmpty() {
        return header == null && !hasCommands();
    }

    /** Returns whether there is a call among the commands, rather than only declarations and aborts. */
    boolean hasCommands() {
        return commands.stream().anyMatch(each -> RecordType.isCall(each.type()));
    }

    /** Returns the checkpoint header; null if the commands start from the constructed state. */
    public @Nullable CheckpointHeader header() {
        return header;
    }

    /** Passes the records of this state's objects to a receiver, each in an array of its own. */
    public void values(EncodedRecords.Taker to) {
        values.forEach(each -> to.take(each.type(), each.bytes().clone()));
    }

    /** Counts the calls that a cluster had logged after this state. They are stored among the values. */
    public long clusterCalls() {
        return values.stream()
                .filter(each -> each.type() == EncodedRecords.CLUSTER_CALL)
                .count();
    }

    /** Passes the declarations, calls and aborts that follow the values to a reader. */
    public void calls(RecordReader to) {
        commands.forEach(
                each -> to.read(each.position(), each.type(), each.data().duplicate()));
    }
}
