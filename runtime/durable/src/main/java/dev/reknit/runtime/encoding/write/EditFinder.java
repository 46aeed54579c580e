package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.serializer.Primitives;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.EditEntries;
import dev.reknit.runtime.encoding.stored.ElementBlock;
import dev.reknit.runtime.encoding.stored.PieceTable;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.collections.SpliceRecorder;
import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds the changes of a collection or array to its {@link EditHistory}. The changes come from a {@link SpliceRecorder}
 * or the indexes in the undo log, at a cost proportional to the change; or else from an {@link ElementDiff}, at a cost
 * proportional to the whole collection. Uses the output buffer as scratch space between two objects of a record, and
 * leaves no bytes in it.
 */
@SuppressWarnings("overloads") // No caller passes a lambda to andThen.
final class EditFinder implements Consumer<@Nullable Object>, LongConsumer {
    private final StateWriter to;
    private final InstanceLock lock;

    EditFinder(StateWriter to, InstanceLock lock) {
        this.to = to;
        this.lock = lock;
    }

    /**
     * Adds the changes that the {@link SpliceRecorder} has seen. Returns false, and adds nothing, if there is no
     * recorder or it has missed changes.
     */
    boolean addRecorded(Object collection, Serializer serializer, EditHistory history) {
        SpliceRecorder recorder = history.recorder;
        if (recorder == null || !recorder.isComplete(collection, lock)) {
            return false;
        }
        if (recorder.splices() == 0) {
            return true;
        }
        int from = to.room(1); // Reserves a byte for the length of the edit.
        boolean complete;
        try {
            serializer.writeFields(collection, recorder.size(), to);
            to.putCount(recorder.size());
            for (int i = 0; i < recorder.splices(); i++) {
                int lengthAt = EditEntries.beginSplice(recorder.index(i), recorder.removed(i), to);
                recorder.read(collection, i, this, this); // Passes the added elements to the accept methods.
                to.putLengthAt(lengthAt);
            }
            complete = recorder.isComplete(collection, lock);
        } catch (RuntimeException changedMeanwhile) {
            complete = false; // The caller compares instead, which throws again unless a race was the cause.
        }
        if (complete) {
            recorder.clear();
            add(history, from);
        } else {
            to.cutTo(from);
        }
        return complete;
    }

    @Override
    public void accept(@Nullable Object element) {
        to.putReference(element);
    }

    /** Writes a word of a {@code BitSet} as eight bytes; {@code putLong} would use a variable length. */
    @Override
    public void accept(long word) {
        for (int shift = Long.SIZE - Short.SIZE; shift >= 0; shift -= Short.SIZE) {
            to.putShort((short) (word >>> shift));
        }
    }

    /** Adds some elements of an array, whose indexes are distinct and ascending. */
    void addElements(Object array, Contents contents, int[] indexes, EditHistory history) {
        int from = to.room(1); // Reserves a byte for the length of the edit.
        to.putInt(Array.getLength(array)); // The only field of an array.
        to.putCount(Array.getLength(array)); // The size after the edit.
        for (int first = 0, count; first < indexes.length; first += count) {
            int index = indexes[first];
            count = 1;
            while (first + count < indexes.length && indexes[first + count] == index + count) {
                count++;
            }
            int lengthAt = EditEntries.beginSplice(index, count, to);
            if (array instanceof @Nullable Object[] elements) {
                for (int i = 0; i < count; i++) {
                    to.putReference(elements[index + i]);
                }
            } else {
                Primitives.copyOut(array, index, count, to.room(count * contents.size), to);
            }
            to.putLengthAt(lengthAt);
        }
        add(history, from);
    }

    /**
     * Adds the difference between the newest revision and the current contents, and keeps the current contents as the
     * history's copy.
     */
    void addDifference(PieceTable previous, PieceTable current, EditHistory history) {
        history.noteLength(current.length());
        if (Arrays.equals(previous.body(), current.body())) {
            return;
        }
        ElementBlock before = previous.flatten();
        ElementBlock after = current.flatten();
        int from = to.room(1); // Reserves a byte for the length of the edit.
        to.putBytes(after.bytes, 0, after.offset(0));
        to.putCount(after.count);
        ElementDiff.between(before, after, (index, removed, added) -> {
            int lengthAt = EditEntries.beginSplice(index, removed, to);
            after.write(index, index + added, to);
            to.putLengthAt(lengthAt);
        });
        add(history, from);
        history.keepCopy(current);
    }

    private void add(EditHistory history, int from) {
        to.putLengthAt(from);
        history.add(to.bytes(), from, to.length());
        to.cutTo(from);
    }
}
