package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.records.JournalRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One item of a {@linkplain JournalRecord.Directory directory record}: the checkpoint files of an object, or its
 * tombstone, which ends its stored state. This class alone knows their encoding. There are four kinds:
 *
 * <ul>
 *   <li>An <i>entry</i> lists the files and former names. The other kinds are tombstones.
 *   <li>A <i>removal</i> has {@code numbers} and {@code millis}.
 *   <li>An <i>erasure</i> is a removal for which {@code isErasure} is true. Those of earlier releases have no time.
 *   <li>A <i>reset</i> has neither. It lets the object start afresh, as in a restore.
 * </ul>
 *
 * @param entry null for a tombstone
 * @param numbers the ids that the object of a tombstone had in the journal; null if the item lists none
 * @param millis the time of a removal or an erasure, in ms since 1970-01-01T00:00Z; 0 if the item has none
 * @param isErasure whether all bytes of the object have to be erased
 */
public record DirectoryItem(
        Identity identity,
        CheckpointDirectory.@Nullable Entry entry,
        @Nullable List<Long> numbers,
        long millis,
        boolean isErasure) {
    /** The flags in an item's first byte. The lowest bit belongs to {@link Identity#flag}. */
    private static final int TOMBSTONE = 2;

    private static final int HAS_CHECKPOINTS = 4;
    private static final int ERASED = 8;
    private static final int REMOVED = 16;

    /** Returns the items of a record; none if it is of another kind. */
    public static List<DirectoryItem> in(JournalRecord record) {
        if (!(record instanceof JournalRecord.Directory directory)) {
            return List.of();
        }
        List<DirectoryItem> items = new ArrayList<>();
        for (ByteBuffer from = directory.data().duplicate(); from.hasRemaining(); ) {
            items.add(read(from));
        }
        return items;
    }

    /** Returns the data of a record without the items to drop; null if the record has no such item. */
    public static @Nullable ByteBuffer without(JournalRecord.Directory record, Predicate<DirectoryItem> isDropped) {
        ByteBuffer from = record.data().duplicate();
        ByteBuffer rest = ByteBuffer.allocate(from.remaining());
        while (from.hasRemaining()) {
            int start = from.position();
            if (!isDropped.test(read(from))) {
                rest.put(from.slice(start, from.position() - start));
            }
        }
        return rest.hasRemaining() ? rest.flip() : null;
    }

    /** Returns whether this item is a removal or an erasure. */
    public boolean isRemoval() {
        return numbers != null;
    }

    /**
     * Returns whether the item refers to checkpoint files, unlike a tombstone or an entry that only records former
     * names. An entry with neither files nor former names is of an earlier version, which implied the files.
     */
    public boolean listsFiles() {
        return entry != null
                && (!entry.checkpoints().isEmpty() || entry.formerNames().isEmpty());
    }

    private static DirectoryItem read(ByteBuffer from) {
        int flags = from.get();
        Identity identity = Identity.read(from, flags);
        if ((flags & TOMBSTONE) != 0) {
            long millis = (flags & REMOVED) == 0 ? 0 : from.getLong();
            List<Long> numbers = (flags & (ERASED | REMOVED)) == 0 ? null : longs(from);
            return new DirectoryItem(identity, /* entry= */ null, numbers, millis, (flags & ERASED) != 0);
        }
        long number = from.getLong();
        List<String> formerNames = new ArrayList<>();
        for (int left = from.getInt(); left > 0; left--) {
            formerNames.add(Identity.text(from));
        }
        List<Long> checkpoints = (flags & HAS_CHECKPOINTS) == 0 ? List.of() : longs(from);
        return new DirectoryItem(
                identity,
                new CheckpointDirectory.Entry(number, formerNames, checkpoints),
                /* numbers= */ null,
                /* millis= */ 0,
                /* isErasure= */ false);
    }

    static byte[] encodeEntry(Identity identity, CheckpointDirectory.Entry entry) {
        // An upper bound of the size: 5 longs cover the fixed fields, and a char takes up to 3 bytes in UTF-8.
        int characters = identity.toString().length();
        for (String each : entry.formerNames()) {
            characters += each.length() + Long.BYTES;
        }
        int longs = 5 + entry.checkpoints().size();
        ByteBuffer to = ByteBuffer.allocate(longs * Long.BYTES + 3 * characters);
        to.put((byte) (identity.flag() | HAS_CHECKPOINTS));
        identity.write(to);
        to.putLong(entry.number());
        to.putInt(entry.formerNames().size());
        entry.formerNames().forEach(each -> Identity.putText(to, each));
        putLongs(to, entry.checkpoints());
        return Arrays.copyOf(to.array(), to.position());
    }

    static void putRemoval(ByteBuffer to, Identity identity, Collection<Long> numbers, long millis, boolean erases) {
        to.put((byte) (identity.flag() | TOMBSTONE | REMOVED | (erases ? ERASED : 0)));
        identity.write(to);
        to.putLong(millis);
        putLongs(to, numbers);
    }

    /** Writes a tombstone that lets the object start afresh. */
    static void putReset(ByteBuffer to, Identity identity) {
        to.put((byte) (identity.flag() | TOMBSTONE));
        identity.write(to);
    }

    private static List<Long> longs(ByteBuffer from) {
        List<Long> longs = new ArrayList<>();
        for (int left = from.getInt(); left > 0; left--) {
            longs.add(from.getLong());
        }
        return longs;
    }

    private static void putLongs(ByteBuffer to, Collection<Long> longs) {
        to.putInt(longs.size());
        longs.forEach(to::putLong);
    }
}
