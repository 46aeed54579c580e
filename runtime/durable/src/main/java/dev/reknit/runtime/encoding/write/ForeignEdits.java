package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.PieceTable;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.collections.SpliceRecorder;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Continues the {@link History} of an object with the edits that another process has committed, so that the next change
 * in this process is again written as an edit. Guarded by the graph's lock.
 *
 * <p>For a collection, a patch calls {@link #apply}, changes the live collection, and then calls {@link #record}. For a
 * woven object, it sets the fields, and then calls {@link #fieldsChanged}.
 *
 * <p>Edits address elements by index, so they fit only the exact contents on which their writer has built. An entry
 * names these by a revision: the checksum of the encoded contents if the writer's history began there, or else a number
 * that the writer has incremented with each edit. Either match is accepted.
 */
public final class ForeignEdits {
    private final ObjectTable table;
    private final EditHistories histories;

    public ForeignEdits(ObjectTable table) {
        this.table = table;
        this.histories = table.histories();
    }

    /**
     * Applies an entry of edits to the encoded copy of a collection or array, before the live one is changed.
     *
     * @param entry the bytes after the entry's kind
     * @return the edited copy; null if the edits do not begin at the current revision
     */
    public @Nullable PieceTable apply(
            Object collection, long number, ByteInput entry, PieceTable.@Nullable Observer observer) {
        int revision = entry.four();
        PieceTable contents = contentsAt(collection, number, revision);
        if (contents == null) {
            return null;
        }
        for (; !entry.atEnd(); revision++) {
            int from = entry.skip(entry.count());
            contents.apply(Arrays.copyOfRange(entry.bytes, from, entry.at), observer);
        }

        EditHistory next = new EditHistory(number, revision);
        next.measured(contents.length());
        next.keep(contents);
        next.reset(next.count); // All readers have this revision.
        histories.put(next);
        histories.counted(number, revision);
        return contents;
    }

    /** Returns the encoded collection if it is at a revision, by its count of edits or its checksum; else null. */
    private @Nullable PieceTable contentsAt(Object collection, long number, int revision) {
        boolean matchesByCount = histories.isCounted(number, revision);
        PieceTable contents = null;
        if (histories.get(number) instanceof EditHistory history) {
            if (history.base(/* forFile= */ false) != history.count) {
                return null; // The history has edits that no reader has.
            }
            matchesByCount |= history.revision() == revision;
            contents = history.updateCopy();
        }
        if (contents == null) {
            // Without a copy, the live collection is encoded. A hash table may have another order here than in the
            // store, and only the checksum can rule that out.
            matchesByCount &= isStoredInOrder(collection);
            contents = encode(collection);
        }
        return contents != null && (matchesByCount || PieceTable.firstRevision(contents.body()) == revision)
                ? contents
                : null;
    }

    private static boolean isStoredInOrder(Object collection) {
        return collection instanceof List
                || collection instanceof Deque
                || collection instanceof BitSet
                || collection instanceof LinkedHashMap
                || collection instanceof LinkedHashSet
                || collection.getClass().isArray();
    }

    private @Nullable PieceTable encode(Object collection) {
        Serializer serializer = Serializers.of(collection);
        @Nullable PieceTable[] encoded = {null};
        boolean unused = table.trial().test(to -> {
            serializer.write(collection, to);
            encoded[0] =
                    new PieceTable(Arrays.copyOf(to.bytes(), to.length()), serializer.descriptor(), histories.scan);
            return true;
        });
        return encoded[0];
    }

    /** Starts to record the changes of a collection, which now has the contents that {@link #apply} has returned. */
    public void record(Object collection, long number, PieceTable contents, InstanceLock lock) {
        if (histories.get(number) instanceof EditHistory history) {
            history.recorder = SpliceRecorder.attach(collection, /* minSize= */ 0, lock);
            history.measured(contents.length());
        }
    }

    /** Takes the current fields of a woven object as the saved ones. */
    public void fieldsChanged(Object object, long number) {
        if (histories.get(number) instanceof FieldHistory history) {
            FieldValues values = histories.read(object, Serializers.of(object));
            boolean isRead = table.trial().test(to -> {
                history.writeChanged(history.count, values, to);
                return true;
            });
            values.release();
            history.reset(isRead ? history.count : History.NONE);
        } else {
            table.expect(object); // Without a history, only its fingerprint is kept.
        }
    }
}
