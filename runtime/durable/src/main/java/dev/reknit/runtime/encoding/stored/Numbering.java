package dev.reknit.runtime.encoding.stored;

import org.jspecify.annotations.Nullable;

/**
 * The last entry in the checkpoint of an object that several processes share. It keeps
 * {@linkplain dev.reknit.runtime.encoding object numbers} unique among processes. Without it, a process that loads the
 * checkpoint would assign the numbers of removed objects again, while another process may still have those objects. It
 * is written as further contents of an object that does not exist, so every reader reserves its number.
 *
 * @param number a number above all that have been assigned
 * @param uniqueSince a position of the journal; all states from there on mean the same object by the same number
 */
public record Numbering(long number, long uniqueSince) {
    public void write(RecordOutput output) {
        output.begin(number, DescriptorTable.MORE);
        output.writer().putLong(uniqueSince);
        output.end();
    }

    /** Returns the newest entry of a graph; null if it has none. */
    public static @Nullable Numbering of(StoredGraph graph) {
        Slots slots = graph.slots();
        for (int slot = slots.count() - 1; slot >= 0; slot--) {
            StoredGraph.Piece entry = slots.classes[slot] == 0 ? graph.firstPiece(slot) : null;
            if (entry != null && entry.kind() == DescriptorTable.MORE) {
                return new Numbering(slots.number(slot), graph.input(entry).signedNumber());
            }
        }
        return null;
    }
}
