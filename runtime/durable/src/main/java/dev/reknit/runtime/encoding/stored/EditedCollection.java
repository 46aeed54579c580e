package dev.reknit.runtime.encoding.stored;

import dev.reknit.runtime.encoding.StateReadException;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A collection or array of a {@link StoredGraph} that has {@link EditEntries}. Applies each edit once, in order.
 *
 * <p>An entry has a byte for its kind, and a revision in four bytes. One of the kind {@code REVISION} declares that
 * revision for the whole collection before it. In one of the kind {@code EDITS}, the edits follow, each behind its
 * length. The first applies to the given revision, and each leads to the next one.
 */
final class EditedCollection {
    private final long number;
    /** The version of the <i>body</i>, the encoded fields and elements. Each edit adds 1. Null if unknown. */
    private @Nullable Integer revision;

    /** The edited body; null while the graph has the current body. */
    private @Nullable PieceTable editedBody;

    /**
     * The damage found so far. It is thrown only when the collection is read, since the collection may be unreachable,
     * or be written whole later.
     */
    private @Nullable StateReadException damage;

    EditedCollection(long number) {
        this.number = number;
    }

    /** Reads an entry; {@code stored} provides the body that the graph has. */
    void read(ByteInput in, Supplier<PieceTable> stored, PieceTable.@Nullable Observer observer) {
        if (damage != null) {
            return;
        }
        try {
            if (in.one() == EditEntries.REVISION) {
                revision = in.four();
            } else {
                editedBody = editedBody == null ? stored.get() : editedBody;
                apply(in, editedBody, observer);
            }
        } catch (StateReadException e) {
            damage = e;
            editedBody = null;
        }
    }

    private void apply(ByteInput in, PieceTable body, PieceTable.@Nullable Observer observer) {
        int first = in.four();
        int ofBody = currentRevision(first, in, body);
        int ofEdit = first; // The revision that the next edit applies to.
        for (; !in.atEnd(); ofEdit++) {
            int from = in.skipBlock();
            if (ofEdit == ofBody) { // An entry may repeat edits that the body already has.
                body.apply(Arrays.copyOfRange(in.bytes, from, in.at), observer);
                ofBody++;
            }
        }
        if (ofEdit != ofBody) {
            throw in.damaged("edits of object " + number + " from revision " + Integer.toUnsignedString(first)
                    + " on, but the checkpoints before them lead to revision "
                    + Integer.toUnsignedString(revision == null ? ofBody : revision));
        }
        revision = ofBody;
    }

    /**
     * Returns the revision of the body, as the writer of an entry numbers it. A writer normally continues the count in
     * {@link #revision}, but after a restart it counts from the checksum of the body.
     *
     * <p>For example, a list with the checksum 70 gains an element and loses it again, so the count is 72. A restarted
     * writer then begins its entry at 70 again. Those edits are new, although the count says that the body has them.
     */
    private int currentRevision(int first, ByteInput edits, PieceTable body) {
        if (revision != null && revision == first) {
            return first; // The entry continues the count, so the checksum is not needed.
        }
        int checksum = PieceTable.firstRevision(body.body());
        if (checksum == first || revision == null) {
            return checksum;
        }
        // The entry may begin with edits that the body already has. The count applies only if it is within the entry's
        // range of revisions, which may wrap around.
        boolean isWithinEntry = Integer.compareUnsigned(revision - first, countEdits(edits)) <= 0;
        return isWithinEntry ? revision : checksum;
    }

    private static int countEdits(ByteInput in) {
        int from = in.at;
        int count = 0;
        for (; !in.atEnd(); count++) {
            int _ = in.skipBlock();
        }
        in.at = from;
        return count;
    }

    /**
     * Returns the edited body, and hands it over to the graph; null if the graph already holds the current body.
     *
     * @throws StateReadException if an edit is missing or does not match the body
     */
    @Nullable
    PieceTable take() {
        if (damage != null) {
            throw damage;
        }
        PieceTable taken = editedBody;
        editedBody = null;
        return taken;
    }

    @Nullable
    Integer revision() {
        return revision;
    }
}
