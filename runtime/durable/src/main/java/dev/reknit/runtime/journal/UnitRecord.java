package dev.reknit.runtime.journal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * What stands in a record of {@link RecordType#UNIT}: what became of an atomic unit. The checkpoints of its objects stand before, and count only if such a
 * record says so.
 *
 * @param id what tells it from others; 0 if one store has all of it
 * @param millis when, in ms since 1970-01-01T00:00Z
 * @param method that was called
 * @param stores if it was decided here, the others that take part; otherwise the one that decides
 * @param parts the checkpoints of its objects in this store
 * @param removed the numbers of those among them that it removes
 * @hidden Internal; not part of the API.
 */
public record UnitRecord(
        Kind kind, UUID id, long millis, String method, List<String> stores, List<Part> parts, List<Long> removed) {
    /** Creates the record of a unit that removes no object. */
    public UnitRecord(Kind kind, UUID id, long millis, String method, List<String> stores, List<Part> parts) {
        this(kind, id, millis, method, stores, parts, List.of());
    }

    /** What became of it. In the order of their numbers, from 1. */
    public enum Kind {
        /** It is kept, as this record decides. */
        DECIDED,
        /** It can be kept, if the store that decides says so. */
        PREPARED,
        /** That has said so. */
        FINISHED,
        /** It is not kept. */
        DROPPED;

        /** Whether its checkpoints count. */
        public boolean isKept() {
            return this == DECIDED || this == FINISHED;
        }
    }

    /**
     * The checkpoint of one object.
     *
     * @param object the number of the object
     * @param position where the checkpoint ends
     */
    public record Part(long object, long position) {}

    /** The same unit, of which something else is known now. */
    public UnitRecord as(Kind now) {
        return new UnitRecord(now, id, millis, method, stores, parts, removed);
    }

    /** The decision alone, for those who may ask for it. */
    public UnitRecord withoutParts() {
        return new UnitRecord(kind, id, millis, method, stores, List.of());
    }

    /** Writes it. */
    public void write(ByteBuffer to) {
        to.put((byte) (kind.ordinal() + 1));
        to.putLong(id.getMostSignificantBits());
        to.putLong(id.getLeastSignificantBits());
        to.putLong(millis);
        putText(to, method);
        to.putInt(stores.size());
        stores.forEach(each -> putText(to, each));
        to.putInt(parts.size());
        for (Part each : parts) {
            to.putLong(each.object());
            to.putLong(each.position());
        }
        removed.forEach(to::putLong);
    }

    /** Reads one. */
    public static UnitRecord read(ByteBuffer from) {
        Kind kind = Kind.values()[from.get() - 1];
        UUID id = new UUID(from.getLong(), from.getLong());
        long millis = from.getLong();
        String method = text(from);
        List<String> stores = new ArrayList<>();
        for (int left = from.getInt(); left > 0; left--) {
            stores.add(text(from));
        }
        List<Part> parts = new ArrayList<>();
        for (int left = from.getInt(); left > 0; left--) {
            parts.add(new Part(from.getLong(), from.getLong()));
        }
        List<Long> removed = new ArrayList<>(0);
        while (from.hasRemaining()) {
            removed.add(from.getLong());
        }
        return new UnitRecord(kind, id, millis, method, stores, parts, removed);
    }

    private static void putText(ByteBuffer to, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        to.putInt(bytes.length);
        to.put(bytes);
    }

    private static String text(ByteBuffer from) {
        byte[] bytes = new byte[from.getInt()];
        from.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
