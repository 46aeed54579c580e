package dev.reknit.runtime.encoding.stored;

import dev.reknit.runtime.encoding.StateReadException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * An index of the records of a graph: the position of each object, and the stored classes. It applies stored changes to
 * an object's bytes when they are first read, and drops superseded bytes. It creates no objects. Not thread-safe.
 *
 * <p>The caller passes all records to {@link #record}, oldest first, and then reads objects by <i>slot</i>, their index
 * in {@link Slots}. A record of objects is a series of <i>entries</i>, each with an object's number, a type and bytes.
 * The type decides what happens:
 *
 * <ul>
 *   <li>A class number introduces a whole object. {@link #slots} points to this entry, which is called the <i>object's
 *       record</i>, unlike the records that the caller passes, and everything earlier about the object is superseded.
 *   <li>Further contents, and puts and removals by key, are appended to the object's {@link #chunks}. The reader goes
 *       through them after the object's record.
 *   <li>Splices are collected in {@link #edited}, and changed fields in {@link #editedFields}. At the next read, {@link
 *       #applyEdits} turns them into a new record of the object, so the reader never sees them. It does the same with
 *       the changes by key of the slots in {@link #byStoredKey}.
 * </ul>
 *
 * <p>So {@link #slot(long)}, {@link #typeOf}, {@link #input(int)} and {@link #chunks(int)} may move an object's bytes.
 * Its offsets in {@link Slots} and its {@link #body} are current only after one of them has been called. {@link
 * #bodyLength}, {@link #body} and {@link #firstChunk} never apply edits themselves.
 */
public final class StoredGraph {
    /** The minimum number of superseded bytes that justifies a compaction. */
    private static final long COMPACTION_THRESHOLD = 1 << 23;

    /** The minimum length of the arrays that {@link #compact} allocates. */
    private static final int PACKED_ARRAY_BYTES = 1 << 18;

    /** The arrays that hold the records. In this class, a <i>part</i> is one of them, or its index. */
    private final List<byte[]> parts = new ArrayList<>();

    private final List<StoredClass> classes = new ArrayList<>();
    /** The further chunks of each object that has any. The keys of this map and the next two are slots. */
    private final Map<Integer, List<Chunk>> chunks = new HashMap<>();

    /** The collections with splices. An entry outlives {@link #applyEdits}, since it also has the revision. */
    private final Map<Integer, EditedCollection> edited = new HashMap<>();

    /** The changed fields that {@link #applyEdits} has yet to apply. */
    private final Map<Integer, EditedFields> editedFields = new HashMap<>();

    /**
     * The slots that have had an {@link EditEntries#STORED_KEYS} entry since their last whole entry. A slot stays set
     * after its changes are merged, so that {@link #bodyLength} still keeps edits from building on it.
     */
    private final BitSet byStoredKey = new BitSet();

    /** The slots whose edits are not yet applied to their records. They are applied on the first read. */
    private final BitSet withPendingEdits = new BitSet();

    private final Slots slots = new Slots();
    private final ValueSkipper valueSkipper = new ValueSkipper(this::stored);
    private @Nullable Observer observer;

    /** Creates the slot of an object that has no record here; null if all objects must have one. */
    private @Nullable LongToIntFunction slotOfMissing;

    /** The total length of the object records that were added. */
    private long size;
    /** Whether any entry has gone to {@link #collectEdit}. */
    private boolean hasEdits;

    /** The total length of {@link #parts}, including the bytes of superseded records. */
    private long held;

    /** The bytes in {@link #parts} that are no longer needed. */
    private long supersededBytes;

    /** The leading chunks of a record that was too long to be written in one piece. */
    private ByteArrayOutputStream leadingChunks = new ByteArrayOutputStream();

    /**
     * A continuation of an object's contents, or a set of changes to them: a range of one of the {@link #parts}.
     *
     * @param kind {@link DescriptorTable#MORE} or {@link DescriptorTable#CHANGES}
     */
    public record Chunk(int kind, int part, int from, int to) {}

    /** Follows the entries of the records as they are added. */
    public interface Observer {
        /** Receives an entry before it is applied. */
        void entry(int slot, int type, ByteInput in);

        /** Receives a splice of the current entry. */
        void splice(int index, ByteInput removed, ByteInput added);
    }

    // ---- adding records

    /**
     * Adds a record. The array is not copied.
     *
     * @param type a record type of {@link RecordSink}
     * @throws StateReadException if the record is corrupt
     */
    public void record(int type, byte[] bytes) {
        ByteInput in = new ByteInput(bytes, 0, bytes.length);
        if (type == RecordSink.CLASSES) {
            readDescriptors(in);
        } else if (type == RecordSink.BEGINNING) {
            leadingChunks.writeBytes(bytes);
        } else if (type == RecordSink.OBJECTS) {
            byte[] whole = withBeginning(bytes);
            size += whole.length;
            parts.add(whole);
            held += whole.length;
            readEntries(new ByteInput(whole, 0, whole.length));
            if (supersededBytes > COMPACTION_THRESHOLD && supersededBytes > held / 2) {
                compact();
            }
        } else {
            throw in.damaged("a record of type " + type);
        }
    }

    /**
     * Replaces all objects with those that the arguments of another call refer to, so that one graph serves many calls.
     * The classes are kept, and {@link #held} and {@link #hasEdits} are not reset.
     */
    public void replaceObjects(byte[] bytes, ByteInput objects) {
        parts.clear();
        parts.add(bytes);
        if (slots.count() > 0) {
            slots.clear();
            chunks.clear();
            edited.clear();
            editedFields.clear();
            byStoredKey.clear();
            withPendingEdits.clear();
        }
        size = bytes.length;
        readEntries(objects);
    }

    private byte[] withBeginning(byte[] end) {
        if (leadingChunks.size() == 0) {
            return end;
        }
        leadingChunks.writeBytes(end);
        byte[] whole = leadingChunks.toByteArray();
        leadingChunks = new ByteArrayOutputStream();
        return whole;
    }

    private void readDescriptors(ByteInput in) {
        int from = in.count() - DescriptorTable.FIRST;
        if (from < 0 || from > classes.size()) {
            throw in.damaged("descriptions of classes from " + from + " on, after " + classes.size());
        }
        for (int i = from; !in.atEnd(); i++) {
            Descriptor descriptor = RecentDescriptors.read(in);
            if (i == classes.size()) {
                classes.add(new StoredClass(descriptor));
            } else if (!classes.get(i).descriptor.equals(descriptor)) {
                throw in.damaged("another description of class " + (i + DescriptorTable.FIRST));
            }
        }
    }

    private void readEntries(ByteInput in) {
        int part = parts.size() - 1;
        while (!in.atEnd()) {
            int slot = slots.of(in.number());
            int type = in.count();
            int length = in.count();
            int from = in.skip(length);
            if (observer != null) {
                observer.entry(slot, type, new ByteInput(in.bytes, from, from + length));
            }
            // The first byte of changes is their kind. Plain changes by key have none: they begin with 0 or 1, which is
            // below EDITS, and are kept as a chunk.
            if (type == DescriptorTable.CHANGES && length > 0 && in.bytes[from] >= EditEntries.EDITS) {
                collectEdit(slot, part, new ByteInput(in.bytes, from, from + length));
            } else if (type < DescriptorTable.FIRST) {
                chunks.computeIfAbsent(slot, _ -> new ArrayList<>()).add(new Chunk(type, part, from, from + length));
            } else {
                replaceObject(slot, type, part, from, from + length);
            }
        }
    }

    /** Makes an entry with a whole object the record of its slot. It supersedes all earlier chunks and edits. */
    private void replaceObject(int slot, int classNumber, int part, int from, int to) {
        stored(classNumber); // Throws if the class is not described.
        supersede(slot);
        if (hasEdits && (hasRecord(slot) || withPendingEdits.get(slot))) {
            edited.remove(slot);
            editedFields.remove(slot);
            byStoredKey.clear(slot);
            withPendingEdits.clear(slot);
        }
        slots.record(slot, classNumber, part, from, to);
    }

    /** Returns false for a slot that has only a number, or only changes. Its class number is then 0. */
    private boolean hasRecord(int slot) {
        return slots.classes[slot] != 0;
    }

    /** Passes each entry to an observer before it is applied. Null removes the observer. */
    public void observe(@Nullable Observer changes) {
        observer = changes;
    }

    /** Sets the function that creates the slot of a referenced object without a record. */
    public void onMissing(LongToIntFunction slotOf) {
        slotOfMissing = slotOf;
    }

    // ---- reading

    public List<StoredClass> classes() {
        return classes;
    }

    /** Returns the class with a class number. */
    public StoredClass stored(int number) {
        int index = number - DescriptorTable.FIRST;
        if (index < 0 || index >= classes.size()) {
            throw damaged("class " + number + ", which is not described");
        }
        return classes.get(index);
    }

    public Slots slots() {
        return slots;
    }

    /** Returns the slot of a referenced object, which must exist. */
    public int slot(long number) {
        int slot = slots.find(number);
        if (slot < 0) {
            if (slotOfMissing == null) {
                throw damaged("a reference to object " + number + ", which is not there");
            }
            slot = slotOfMissing.applyAsInt(number);
        }
        applyEdits(slot);
        return slot;
    }

    /** Returns whether a slot has no record, because the function of {@link #onMissing} has created it. */
    boolean isExternal(int slot) {
        return slotOfMissing != null && !hasRecord(slot);
    }

    /** Returns the class of the object in a slot. */
    public StoredClass typeOf(int slot) {
        applyEdits(slot);
        if (!hasRecord(slot)) {
            throw damaged("changes of object " + slots.number(slot) + ", but not the object");
        }
        return stored(slots.classes[slot]);
    }

    public byte[] part(int index) {
        return parts.get(index);
    }

    /** Returns an input over the record of an object, at its next unread field. The loader advances that position. */
    public ByteInput input(int slot) {
        applyEdits(slot);
        return new ByteInput(parts.get(slots.parts[slot]), slots.places[slot], slots.ends[slot]);
    }

    /** Returns an input over the newest record of an object, at its first field. */
    public ByteInput atFields(int slot) {
        ByteInput in = input(slot);
        in.at = slots.starts[slot];
        return in;
    }

    public ByteInput input(Chunk chunk) {
        return new ByteInput(parts.get(chunk.part), chunk.from, chunk.to);
    }

    /** Returns the continuations and changes that follow an object's newest record, in order. */
    public List<Chunk> chunks(int slot) {
        applyEdits(slot);
        return chunks.isEmpty() ? List.of() : chunks.getOrDefault(slot, List.of());
    }

    /** Returns the first chunk of an object, without applying its pending edits; null if it has none. */
    @Nullable
    Chunk firstChunk(int slot) {
        List<Chunk> more = chunks.get(slot);
        return more == null || more.isEmpty() ? null : more.get(0);
    }

    public boolean hasChangesByKey(int slot) {
        List<Chunk> more = chunks(slot);
        return !more.isEmpty() && more.stream().anyMatch(each -> each.kind() == DescriptorTable.CHANGES);
    }

    /**
     * Returns the length of an object's <i>body</i>: its record with all further contents. Returns -1 if changes by key
     * have followed the record.
     */
    public long bodyLength(int slot) {
        long length = slots.ends[slot] - slots.starts[slot];
        List<Chunk> more = chunks.isEmpty() ? null : chunks.get(slot);
        for (int i = 0; more != null && i < more.size(); i++) {
            if (more.get(i).kind == DescriptorTable.CHANGES) {
                return -1;
            }
            length += more.get(i).to - more.get(i).from;
        }
        return byStoredKey.get(slot) ? -1 : length;
    }

    /** Returns a copy of an object's record with its contents. */
    public byte[] body(int slot) {
        ByteBuffer body = ByteBuffer.allocate(Math.toIntExact(bodyLength(slot)));
        body.put(parts.get(slots.parts[slot]), slots.starts[slot], slots.ends[slot] - slots.starts[slot]);
        chunks.getOrDefault(slot, List.of())
                .forEach(each -> body.put(parts.get(each.part), each.from, each.to - each.from));
        return body.array();
    }

    public ValueSkipper valueSkipper() {
        return valueSkipper;
    }

    /** Returns the number of bytes held in memory. */
    public long held() {
        return held;
    }

    /** Returns the total length of the object records. */
    public int size() {
        return (int) Math.min(Integer.MAX_VALUE - 16, size);
    }

    private static StateReadException damaged(String found) {
        return new ByteInput(new byte[0], 0, 0).damaged(found);
    }

    // ---- collecting edits

    /** Keeps an entry with edits for {@link #applyEdits}. Its first byte is the kind of edit. */
    private void collectEdit(int slot, int part, ByteInput entry) {
        hasEdits = true;
        withPendingEdits.set(slot);
        switch (entry.bytes[entry.at]) {
            case EditEntries.EDITS, EditEntries.REVISION -> {
                supersededBytes += entry.left();
                edited.computeIfAbsent(slot, _ -> new EditedCollection(slots.number(slot)))
                        .read(entry, () -> takeBody(slot, entry), observer == null ? null : observer::splice);
            }
            case EditEntries.STORED_KEYS -> {
                byStoredKey.set(slot);
                chunks.computeIfAbsent(slot, _ -> new ArrayList<>())
                        .add(new Chunk(DescriptorTable.CHANGES, part, entry.at + 1, entry.end));
            }
            case EditEntries.FIELDS -> {
                supersededBytes += entry.left();
                entry.at++;
                editedFields.computeIfAbsent(slot, _ -> new EditedFields()).read(entry);
            }
            default -> throw entry.damaged("changes of kind " + entry.bytes[entry.at] + "; allowed: 0 to 5");
        }
    }

    /** Moves the record of a collection, with its further contents, into a piece table. */
    private PieceTable takeBody(int slot, ByteInput entry) {
        if (!hasRecord(slot)
                || stored(slots.classes[slot]).descriptor.contents() == Contents.NONE
                || bodyLength(slot) < 0) {
            throw entry.damaged("edits of object " + slots.number(slot) + ", but not the collection that they change");
        }
        byte[] body = body(slot);
        supersede(slot);
        slots.ends[slot] = slots.starts[slot]; // The record is empty until recordEdited gives it the edited body.
        return new PieceTable(body, stored(slots.classes[slot]).descriptor, valueSkipper);
    }

    public boolean hasEdits() {
        return hasEdits;
    }

    /** Returns the revision of a collection, as set by its edit entries; null if it has no edit entries. */
    public @Nullable Integer revision(int slot) {
        EditedCollection collection = edited.isEmpty() ? null : edited.get(slot);
        return collection == null ? null : collection.revision();
    }

    // ---- applying edits

    /**
     * Applies the pending edits of an object, so that it reads as if it had been written in full. Changes by key may
     * still follow those edits.
     */
    private void applyEdits(int slot) {
        if (!withPendingEdits.get(slot)) {
            return;
        }
        EditedCollection collection = edited.get(slot);
        PieceTable contents = collection == null ? null : collection.take();
        withPendingEdits.clear(slot);
        if (contents != null) {
            recordEdited(slot, contents);
        }
        // Changed fields belong to an object that is saved field by field, and changes by key to a collection.
        EditedFields fields = editedFields.remove(slot);
        if (fields != null) {
            Descriptor type = typeOf(slot).descriptor;
            replaceRecord(slot, List.of(fields.applyTo(input(slot), type, valueSkipper)));
        } else if (byStoredKey.get(slot)) {
            mergeChangesByKey(slot);
        }
    }

    /**
     * Makes the edited body of a collection its record and its first chunks. Later changes by key remain behind them.
     */
    private void recordEdited(int slot, PieceTable contents) {
        int part = addPart(contents.body());
        List<Integer> ends = contents.cuts();
        slots.record(slot, slots.classes[slot], part, 0, ends.get(0));
        for (int i = 1; i < ends.size(); i++) {
            chunks.computeIfAbsent(slot, _ -> new ArrayList<>())
                    .add(i - 1, new Chunk(DescriptorTable.MORE, part, ends.get(i - 1), ends.get(i)));
        }
    }

    /** Merges the changes by key into an object's contents, and stores the result as its new record. */
    private void mergeChangesByKey(int slot) {
        Contents contents = typeOf(slot).descriptor.contents();
        if (contents != Contents.ELEMENTS && contents != Contents.ENTRIES) {
            throw damaged("changes by key of a " + typeOf(slot).descriptor.name());
        }
        List<byte[]> encoded = new ArrayList<>();
        ByteOutput to = new ByteOutput();
        Runnable cut = () -> {
            encoded.add(Arrays.copyOf(to.bytes(), to.length()));
            to.cutTo(0);
        };
        to.cutAt(RecordOutput.LONG, cut);
        new KeyFold(this).write(slot, to);
        cut.run();
        edited.remove(slot); // The merged contents have no revision.
        replaceRecord(slot, encoded);
    }

    /** Makes the first chunk the object's record, and the others its further chunks. */
    private void replaceRecord(int slot, List<byte[]> encoded) {
        supersede(slot);
        slots.record(slot, slots.classes[slot], addPart(encoded.get(0)), 0, encoded.get(0).length);
        for (byte[] each : encoded.subList(1, encoded.size())) {
            chunks.computeIfAbsent(slot, _ -> new ArrayList<>())
                    .add(new Chunk(DescriptorTable.MORE, addPart(each), 0, each.length));
        }
    }

    private int addPart(byte[] bytes) {
        parts.add(bytes);
        held += bytes.length;
        return parts.size() - 1;
    }

    // ---- discarding bytes

    /** Removes the further chunks of an object, and counts them and its record as garbage for {@link #compact}. */
    private void supersede(int slot) {
        if (hasRecord(slot)) {
            supersededBytes += slots.ends[slot] - slots.starts[slot];
        }
        List<Chunk> more = chunks.isEmpty() ? null : chunks.remove(slot);
        if (more != null) {
            for (Chunk each : more) {
                supersededBytes += each.to - each.from;
            }
        }
    }

    /** Drops the superseded records. A journal may contain thousands of versions of one long list. */
    private void compact() {
        List<byte[]> before = List.copyOf(parts);
        parts.clear();
        Packer packer = new Packer(before);
        for (int slot = 0; slot < slots.count(); slot++) {
            int type = slots.classes[slot];
            if (type != 0) {
                // The object's record is wrapped in a chunk only to pass its range.
                Chunk now = packer.copy(
                        new Chunk(DescriptorTable.MORE, slots.parts[slot], slots.starts[slot], slots.ends[slot]));
                slots.record(slot, type, now.part, now.from, now.to);
            }
        }
        chunks.values().forEach(each -> each.replaceAll(packer::copy));
        held = parts.stream().mapToLong(each -> each.length).sum();
        supersededBytes = 0;
    }

    /** Copies chunks from the old arrays into new ones, without gaps. */
    private final class Packer {
        private final List<byte[]> from;
        private byte[] last = new byte[0];
        private int filled;

        Packer(List<byte[]> from) {
            this.from = from;
        }

        Chunk copy(Chunk chunk) {
            int length = chunk.to - chunk.from;
            if (parts.isEmpty() || length > last.length - filled) {
                last = new byte[Math.max(PACKED_ARRAY_BYTES, length)];
                filled = 0;
                parts.add(last);
            }
            System.arraycopy(from.get(chunk.part), chunk.from, last, filled, length);
            filled += length;
            return new Chunk(chunk.kind, parts.size() - 1, filled - length, filled);
        }
    }
}
