package dev.reknit.runtime.encoding.stored;

import dev.reknit.runtime.encoding.StateReadException;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A collection or array of a {@link StoredGraph} that has {@link EditEntries}. Applies each edit once, in order. */
final class EditedCollection {
    private final long number;
    /** The version of the <i>body</i>, the encoded fields and elements. Each edit adds 1. Null if unknown. */
    private @Nullable Integer revision;

    /** The edited body; null while the graph has the current body. */
    private @Nullable PieceTable contents;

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
                contents = contents == null ? stored.get() : contents;
                apply(in, contents, observer);
            }
        } catch (StateReadException e) {
            damage = e;
            contents = null;
        }
    }

    private void apply(ByteInput in, PieceTable to, PieceTable.@Nullable Observer observer) {
        int first = in.four();
        int current = currentRevision(first, in, to);
        int next = first;
        for (; !in.atEnd(); next++) {
            int from = in.skip(in.count());
            if (next == current) { // An entry may repeat edits that the body already has.
                to.apply(Arrays.copyOfRange(in.bytes, from, in.at), observer);
                current++;
            }
        }
        if (next != current) {
            throw in.damaged("edits of object " + number + " from revision " + Integer.toUnsignedString(first)
                    + " on, but the checkpoints before them lead to revision "
                    + Integer.toUnsignedString(revision == null ? current : revision));
        }
        revision = current;
    }

    /**
     * Returns the revision of the current body. A writer that has restarted numbers its edits from the checksum of the
     * body. If earlier edits have led back to the same body, the writer reuses their numbers, so the checksum takes
     * precedence over the counted revision.
     */
    private int currentRevision(int first, ByteInput edits, PieceTable body) {
        if (revision != null && revision == first) {
            return first;
        }
        int checksum = PieceTable.firstRevision(body.body());
        // The counted revision applies only if it is within the entry's range of revisions, which may wrap around.
        return checksum != first
                        && revision != null
                        && Integer.compareUnsigned(revision - first, countEdits(edits)) <= 0
                ? revision
                : checksum;
    }

    private static int countEdits(ByteInput in) {
        int from = in.at;
        int count = 0;
        for (; !in.atEnd(); count++) {
            int unused = in.skip(in.count());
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
        PieceTable taken = contents;
        contents = null;
        return taken;
    }

    @Nullable
    Integer revision() {
        return revision;
    }
}
