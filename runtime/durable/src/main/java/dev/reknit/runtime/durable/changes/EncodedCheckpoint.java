package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.encoding.write.GraphEncoding;

/** The encoded bytes of a checkpoint file or of a commit, held in memory until they are written to the store. */
public final class EncodedCheckpoint {
    private final EncodedRecords records;
    private final GraphEncoding encoding;
    private long root;
    private long base;

    /** Creates a checkpoint. The encoding must write to the given records. */
    public EncodedCheckpoint(EncodedRecords records, GraphEncoding encoding) {
        this.records = records;
        this.encoding = encoding;
    }

    /** Notes the result of the encoding, and returns this. */
    public EncodedCheckpoint finished(long rootNumber, long basePosition) {
        root = rootNumber;
        base = basePosition;
        return this;
    }

    /** Empties this checkpoint for reuse by the next commit. */
    public void restart() {
        records.clear();
        encoding.restart();
    }

    public EncodedRecords records() {
        return records;
    }

    public GraphEncoding encoding() {
        return encoding;
    }

    /** Returns the part number of the durable object itself. */
    public long root() {
        return root;
    }

    /** Returns the journal position since which this checkpoint has all changes; 0 if it has the whole state. */
    public long base() {
        return base;
    }
}
