package dev.reknit.runtime.journal.records;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A record of {@link RecordType#TRANSACTION}: the outcome of a transaction.
 * The checkpoints of the transaction's objects precede this record, and take effect only if such a
 * record commits them.
 *
 * @param id identifies the transaction; 0 if it has only one store
 * @param millis the time, in ms since 1970-01-01T00:00Z
 * @param method the atomic method
 * @param stores the other participants if the transaction was decided here; otherwise the deciding store
 * @param parts the checkpoints of the transaction's objects in this store
 * @param removed the ids of the objects in {@code parts} that the transaction removes
 */
public record TransactionRecord(
        Kind kind, UUID id, long millis, String method, List<String> stores, List<Part> parts, List<Long> removed) {
    /** Creates the record of a transaction that removes no object. */
    public TransactionRecord(Kind kind, UUID id, long millis, String method, List<String> stores, List<Part> parts) {
        this(kind, id, millis, method, stores, parts, List.of());
    }

    /** The outcome. The stored number is the ordinal plus 1. */
    public enum Kind {
        /** Committed by this record. */
        DECIDED,
        /** Prepared in this store; the deciding store holds the outcome. */
        PREPARED,
        /** Committed by the deciding store. */
        FINISHED,
        /** Rolled back. */
        DROPPED;

        /** Returns whether the transaction has committed. */
        public boolean isKept() {
            return this == DECIDED || this == FINISHED;
        }
    }

    /**
     * The checkpoint of one object.
     *
     * @param object the object's id in the journal
     * @param position where the checkpoint ends
     */
    public record Part(long object, long position) {}

    /** Returns the record of the same transaction with another outcome. */
    public TransactionRecord as(Kind now) {
        return new TransactionRecord(now, id, millis, method, stores, parts, removed);
    }

    /**
     * Returns a copy of this record without its parts. It holds only the decision, which other participants may still
     * ask for.
     */
    public TransactionRecord withoutParts() {
        return new TransactionRecord(kind, id, millis, method, stores, List.of());
    }

    /** Writes the data of the record. */
    public void write(ByteBuffer to) {
        to.put((byte) (kind.ordinal() + 1));
        to.putLong(id.getMostSignificantBits());
        to.putLong(id.getLeastSignificantBits());
        to.putLong(millis);
        Declaration.putText(to, method);
        to.putInt(stores.size());
        stores.forEach(each -> Declaration.putText(to, each));
        to.putInt(parts.size());
        for (Part each : parts) {
            to.putLong(each.object());
            to.putLong(each.position());
        }
        removed.forEach(to::putLong);
    }

    /** Reads the data of a record. */
    public static TransactionRecord read(ByteBuffer from) {
        Kind kind = Kind.values()[from.get() - 1];
        UUID id = new UUID(from.getLong(), from.getLong());
        long millis = from.getLong();
        String method = Declaration.text(from);
        List<String> stores = new ArrayList<>();
        for (int left = from.getInt(); left > 0; left--) {
            stores.add(Declaration.text(from));
        }
        List<Part> parts = new ArrayList<>();
        for (int left = from.getInt(); left > 0; left--) {
            parts.add(new Part(from.getLong(), from.getLong()));
        }
        List<Long> removed = new ArrayList<>(0);
        while (from.hasRemaining()) {
            removed.add(from.getLong());
        }
        return new TransactionRecord(kind, id, millis, method, stores, parts, removed);
    }
}
