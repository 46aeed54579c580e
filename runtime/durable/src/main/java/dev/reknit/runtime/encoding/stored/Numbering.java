package dev.reknit.runtime.encoding.stored;

import org.jspecify.annotations.Nullable;

/**
 * The last entry in the checkpoint of an object that several processes share. It keeps
 * {@linkplain dev.reknit.runtime.encoding object numbers} unique among processes. Without it, a process that loads the
 * checkpoint would assign the numbers of removed objects again, while another process may still have those objects. It
 * is written as further contents of an object that does not exist, so every reader reserves its number.
 *
 * @param number a number above all that have been assigned
 * @param uniqueSince a position of the journal; from there on, a number denotes the same object in all states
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
            // Class 0 means that no object is stored under the slot's number.
            StoredGraph.Chunk entry = slots.classes[slot] == 0 ? graph.firstChunk(slot) : null;
            if (entry != null && entry.kind() == DescriptorTable.MORE) {
                return new Numbering(slots.number(slot), graph.input(entry).signedNumber());
            }
        }
        return null;
    }
}
