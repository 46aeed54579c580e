package dev.reknit.runtime.durable.pack;

import dev.reknit.runtime.encoding.stored.GraphMerge;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.journal.records.LoggedPart;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Snapshot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The data of one object in a {@link Pack}. Recovery starts from a full state, which is the {@code image} or a
 * checkpoint file. It then applies the {@code records}, and finally the journal after the packs.
 *
 * @param number the object's id in the journal, which is the position of the record that created it
 * @param floor the position up to which records were discarded; an older checkpoint file cannot be brought up to date.
 *     {@link #CONTINUES} for a continuation
 * @param file the file number up to which checkpoint files are superseded by the image, or are invalid
 * @param last the position of the object's last compacted record
 * @param millis the time of the object's last compacted change, in ms since 1970-01-01T00:00Z
 * @param lastTransaction the position of the last atomic call that the object shared with another object or store; 0
 *     for none
 * @param image the state as of {@code floor}; null if a file or the constructor provides the state
 * @param records the records that could not be merged, such as commands. They include no undecided atomic call
 * @param mayHaveMessages false if the object is known to have no outbox with a pending message
 */
public record PackedObject(
        Identity identity,
        long number,
        long floor,
        long file,
        long last,
        long millis,
        long lastTransaction,
        @Nullable Image image,
        List<Carried> records,
        boolean mayHaveMessages) {

    /**
     * The floor of a <i>continuation</i>: an entry that only adds records to the object's entry in an older pack.
     * Releases that do not support continuations reject the object.
     */
    public static final long CONTINUES = Long.MAX_VALUE;

    /** A journal record that was copied into the pack, with its original position. */
    public record Carried(long position, int type, ByteBuffer data) {}

    /**
     * A whole state.
     *
     * @param root the number of the durable object itself among its parts
     * @param hash the hash of the calls that the object has logged as commands
     * @param classes the descriptions of the state's classes, which neighbouring entries in a pack share
     * @param chunks the other records of the state, each with its type and length
     */
    public record Image(long root, long hash, ByteBuffer classes, ByteBuffer chunks) {
        /** Encodes the objects that a merge keeps. */
        public static Image of(long root, long hash, GraphMerge merge) {
            PackBytes classes = new PackBytes();
            PackBytes chunks = new PackBytes();
            merge.write((type, bytes, length) -> (type == RecordSink.CLASSES ? classes : chunks)
                    .number(type)
                    .bytes(ByteBuffer.wrap(bytes, 0, length)));
            return new Image(root, hash, classes.take(), chunks.take());
        }

        /** Passes the records of the state to a consumer, each in an array of its own. */
        public void forEach(BiConsumer<Integer, byte[]> to) {
            for (ByteBuffer from : List.of(classes.duplicate(), chunks.duplicate())) {
                while (from.hasRemaining()) {
                    to.accept(PackBytes.count(from), PackBytes.copy(PackBytes.slice(from)));
                }
            }
        }

        public long bytes() {
            return (long) classes.remaining() + chunks.remaining();
        }
    }

    /** Returns an entry that has no state and no records, and counts all records up to a position as discarded. */
    public static PackedObject withoutState(Identity identity, long number, long position) {
        return empty(identity, number, /* floor= */ position, /* last= */ position);
    }

    /** Returns an entry that {@linkplain #CONTINUES continues} an older one, and adds no records to it yet. */
    public static PackedObject emptyContinuation(Identity identity, long number) {
        return empty(identity, number, CONTINUES, /* last= */ 0);
    }

    private static PackedObject empty(Identity identity, long number, long floor, long last) {
        return new PackedObject(
                identity,
                number,
                floor,
                /* file= */ 0,
                last,
                /* millis= */ 0,
                /* lastTransaction= */ 0,
                /* image= */ null,
                List.of(),
                /* mayHaveMessages= */ true);
    }

    /** Returns whether recovery can start from a checkpoint file. */
    public boolean acceptsFile(Snapshot checkpoint) {
        return checkpoint.position() >= floor && checkpoint.number() > file;
    }

    /** Returns whether recovery needs no checkpoint file: there is an image, or the records begin with the creation. */
    public boolean isSelfContained() {
        return image != null || (!records.isEmpty() && records.get(0).position == number);
    }

    /** Returns whether the entry has the creation of the object, and no change. */
    public boolean isOnlyDeclared() {
        return image == null && isSelfContained() && records.stream().noneMatch(PackedObject::isChange);
    }

    /** A logged checkpoint counts from its last part, which a crash may have torn off. */
    private static boolean isChange(Carried record) {
        return record.type == RecordType.CHECKPOINT
                ? LoggedPart.read(record.data.duplicate()).isLast()
                : record.type != RecordType.DECLARATION;
    }

    /** Passes the carried records after a position to a reader. */
    public void read(long after, RecordReader to) {
        for (Carried each : records) {
            if (each.position > after) {
                to.read(each.position, each.type, each.data.duplicate());
            }
        }
    }

    /**
     * Joins this continuation with the entry that it continues; {@code older} is null if the object had no entry. The
     * added records are not merged, so it is unknown whether the result has messages.
     */
    PackedObject after(@Nullable PackedObject older) {
        if (older == null) {
            return new PackedObject(
                    identity,
                    number,
                    /* floor= */ 0,
                    /* file= */ 0,
                    last,
                    millis,
                    lastTransaction,
                    /* image= */ null,
                    records,
                    /* mayHaveMessages= */ true);
        }
        List<Carried> all = new ArrayList<>(older.records);
        all.addAll(records);
        return new PackedObject(
                identity,
                number,
                older.floor,
                older.file,
                last,
                Math.max(millis, older.millis),
                Math.max(lastTransaction, older.lastTransaction),
                older.image,
                all,
                /* mayHaveMessages= */ true);
    }

    public PackEntry encode() {
        PackBytes to = new PackBytes()
                .number(number)
                .number(floor)
                .number(file)
                .number(last)
                .number(millis)
                .number(lastTransaction);
        if (image != null) {
            to.number(image.root).number(image.hash).bytes(image.chunks);
        }
        records.forEach(each -> to.number(each.position).number(each.type).bytes(each.data));
        return new PackEntry(identity, mayHaveMessages, image == null ? PackEntry.EMPTY : image.classes, to.take());
    }

    static PackedObject decode(PackEntry entry) {
        ByteBuffer from = entry.body().duplicate();
        long number = PackBytes.number(from);
        long floor = PackBytes.number(from);
        long file = PackBytes.number(from);
        long last = PackBytes.number(from);
        long millis = PackBytes.number(from);
        long lastTransaction = PackBytes.number(from);
        Image image = entry.classes().hasRemaining()
                ? new Image(PackBytes.number(from), PackBytes.number(from), entry.classes(), PackBytes.slice(from))
                : null;
        List<Carried> records = new ArrayList<>();
        while (from.hasRemaining()) {
            records.add(new Carried(PackBytes.number(from), PackBytes.count(from), PackBytes.slice(from)));
        }
        return new PackedObject(
                entry.identity(),
                number,
                floor,
                file,
                last,
                millis,
                lastTransaction,
                image,
                records,
                entry.mayHaveMessages());
    }
}
