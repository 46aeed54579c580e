package dev.reknit.runtime.encoding.write;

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
 * that the writer has incremented with each edit. Either match is accepted. This process may know such a number from
 * two sources: from its own history, or from the stored edits that it has read ({@link
 * EditHistories#isStoredRevision}).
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
        // An entry has the revision that it begins at, in four bytes, and then each edit behind its length.
        int revision = entry.four();
        PieceTable contents = contentsAt(collection, number, revision);
        if (contents == null) {
            return null;
        }
        for (; !entry.atEnd(); revision++) {
            int from = entry.skipBlock();
            contents.apply(Arrays.copyOfRange(entry.bytes, from, entry.at), observer);
        }

        // A new history begins at the resulting revision, with the edited contents as its copy.
        EditHistory next = new EditHistory(number, revision);
        next.noteLength(contents.length());
        next.keepCopy(contents);
        next.reset(next.count); // All readers have this revision.
        histories.put(next);
        histories.noteStoredRevision(number, revision);
        return contents;
    }

    /** Returns the encoded collection if it is at a revision, by its known number or its checksum; else null. */
    private @Nullable PieceTable contentsAt(Object collection, long number, int revision) {
        boolean isKnownRevision = histories.isStoredRevision(number, revision);
        if (histories.get(number) instanceof EditHistory history) {
            boolean hasUncommittedEdits = history.base(/* forFile= */ false) != history.count;
            if (hasUncommittedEdits) {
                return null;
            }
            isKnownRevision |= history.revision() == revision;
            PieceTable copy = history.updateCopy();
            if (copy != null) {
                return isKnownRevision || hasChecksum(copy, revision) ? copy : null;
            }
        }
        // Without a copy, the live collection is encoded. A hash table may have another order here than in the store,
        // and only the checksum can rule that out.
        boolean needsChecksum = !isKnownRevision || !isStoredInOrder(collection);
        PieceTable encoded = encode(collection);
        return encoded != null && (!needsChecksum || hasChecksum(encoded, revision)) ? encoded : null;
    }

    private static boolean hasChecksum(PieceTable contents, int checksum) {
        return PieceTable.firstRevision(contents.body()) == checksum;
    }

    private static boolean isStoredInOrder(Object collection) {
        return collection instanceof List
                || collection instanceof Deque
                || collection instanceof BitSet
                || collection instanceof LinkedHashMap
                || collection instanceof LinkedHashSet
                || collection.getClass().isArray();
    }

    /** Encodes a live collection with the table's scratch encoder. Returns null if it cannot be saved. */
    private @Nullable PieceTable encode(Object collection) {
        Serializer serializer = Serializers.of(collection);
        @Nullable PieceTable[] encoded = {null};
        boolean _ = table.trial().tryWriting(to -> {
            serializer.write(collection, to);
            encoded[0] = new PieceTable(
                    Arrays.copyOf(to.bytes(), to.length()), serializer.descriptor(), histories.valueSkipper);
            return true;
        });
        return encoded[0];
    }

    /** Starts to record the changes of a collection, which now has the contents that {@link #apply} has returned. */
    public void record(Object collection, long number, PieceTable contents, InstanceLock lock) {
        if (histories.get(number) instanceof EditHistory history) {
            history.recorder = SpliceRecorder.attach(collection, /* minSize= */ 0, lock);
            history.noteLength(contents.length()); // Again, since only the recorder knows the number of elements.
        }
    }

    /** Takes the current fields of a woven object as the saved ones. */
    public void fieldsChanged(Object object, long number) {
        if (histories.get(number) instanceof FieldHistory history) {
            FieldValues values = histories.read(object, Serializers.of(object));
            // Writing makes the history remember the current fields as a new revision. The bytes are not needed.
            boolean isRead = table.trial().tryWriting(to -> {
                history.writeChanged(history.count, values, to);
                return true;
            });
            values.release();
            history.reset(isRead ? history.count : History.NONE); // Without a base, it is next written whole.
        } else {
            table.expect(object); // Without a history, only its fingerprint is kept.
        }
    }
}
