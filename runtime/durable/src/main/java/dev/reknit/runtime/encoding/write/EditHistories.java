package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.PieceTable;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.ValueSkipper;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.collections.StoredKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@link History} of each large object of one graph. Refers to no live object. Guarded by the graph's lock.
 *
 * <p>A history remembers what was last saved of an object, so that only its changes need to be written. Losing one is
 * harmless, since the object is then written whole. Each saved change leads to a new <i>revision</i> of the object.
 *
 * <ul>
 *   <li>Histories come from {@link EditWriter} when it writes a large object, from {@link #resume} after a recovery,
 *       and from {@link ForeignEdits} when another process has changed a collection.
 *   <li>An encoding of the whole graph calls {@link #setAside}, moves the history of each object that it reaches back
 *       by {@link #getSetAside} and {@link #put}, and ends with {@link #dropSetAside}. That discards the histories of
 *       the objects that have left the graph.
 * </ul>
 */
public final class EditHistories {
    /** The length from which an object gets a history even though it has never changed. Most objects never change. */
    static final int MIN_UNCHANGED_BYTES = 512;

    /** Skips encoded values. It takes the descriptors from the graph's class table as it meets them. */
    final ValueSkipper valueSkipper;

    /**
     * The histories of the objects in the checkpoint file that was encoded last. Kept until that file is known to be
     * durable.
     */
    private List<History> ofFile = List.of();

    private final ObjectTable table;
    /** The reused key for lookups. */
    private final Key probe = new Key();

    private Map<Key, History> byNumber = new HashMap<>();

    /** While the whole graph is encoded, the histories from before that encoding. */
    private Map<Key, History> setAside = Map.of();

    /**
     * By number, the revision that each collection's stored edits lead to, as of the last recovery or
     * {@link ForeignEdits}. The process that wrote those edits continues from that revision, while a resumed history
     * begins at a checksum of the collection. So only this map lets the next edits of that process be recognized.
     */
    private Map<Long, Integer> storedRevisions = Map.of();

    private @Nullable FieldValues reusedValues;
    private long lastEncodingId;

    /** The total size of new byte arrays since the whole graph was last written. */
    private long binaryBytes;

    /** An object's number; mutable so that a lookup allocates nothing. */
    private static final class Key {
        long number;

        Key set(long now) {
            number = now;
            return this;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key && key.number == number;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(number);
        }
    }

    public EditHistories(ObjectTable table) {
        this.table = table;
        List<StoredClass> known = new ArrayList<>();
        valueSkipper = new ValueSkipper(number -> {
            while (known.size() <= number - DescriptorTable.FIRST) {
                known.add(new StoredClass(table.classes().descriptor(DescriptorTable.FIRST + known.size())));
            }
            return known.get(number - DescriptorTable.FIRST);
        });
    }

    // ---- the histories by number

    public @Nullable History get(long number) {
        return byNumber.isEmpty() ? null : byNumber.get(probe.set(number));
    }

    void put(History history) {
        if (get(history.number) != history) {
            byNumber.put(new Key().set(history.number), history);
        }
    }

    public void forget(long number) {
        if (!byNumber.isEmpty()) {
            byNumber.remove(probe.set(number));
        }
    }

    /**
     * Causes each object to be written whole at its next change. Keeps the field histories, which a
     * {@link ReflectiveWriteScan} compares with the objects to find unreported writes.
     */
    public void forgetEdits() {
        byNumber.values().removeIf(EditHistory.class::isInstance);
        byNumber.values().forEach(each -> each.reset(History.NONE)); // No reader has any of their revisions.
    }

    // ---- encodings

    /** Returns an id for a new encoding, by which it recognizes the histories that it has written. */
    long nextEncoding() {
        return ++lastEncodingId;
    }

    /**
     * Sets the current histories aside, before the whole graph is encoded. That encoding takes over the histories of
     * the objects that it reaches.
     */
    public void setAside() {
        setAside = byNumber;
        byNumber = new HashMap<>();
        storedRevisions = Map.of();
        binaryBytes = 0;
    }

    /** Returns the history that {@link #setAside} has set aside for an object; null if there is none. */
    @Nullable
    History getSetAside(long number) {
        return setAside.isEmpty() ? null : setAside.get(probe.set(number));
    }

    public void dropSetAside() {
        if (!setAside.isEmpty()) {
            setAside = Map.of();
        }
    }

    /** Registers the list to which the encoding of a checkpoint file adds its histories, for {@link #fileWritten}. */
    void beginFile(List<History> histories) {
        ofFile = histories;
    }

    /** Notes that the checkpoint file that was encoded last is durable; see {@link ObjectTable#fileWritten}. */
    public void fileWritten(boolean logBuildsOnIt) {
        ofFile.forEach(each -> each.fileWritten(logBuildsOnIt));
        ofFile = List.of();
    }

    /**
     * Returns whether to keep an encoded copy of a collection that has not changed yet. A large byte array is counted
     * against a limit for all of them, since binary data is mostly replaced, not edited.
     */
    boolean reserveCopy(Object collection) {
        if (collection instanceof byte[] bytes && bytes.length >= MIN_UNCHANGED_BYTES) {
            binaryBytes += bytes.length;
            return binaryBytes <= EditHistory.MAX_BYTES / 4;
        }
        return true;
    }

    // ---- the fields of woven objects

    /** Reads the fields of a woven object; the caller releases them. */
    FieldValues read(Object object, Serializer serializer) {
        if (reusedValues == null) {
            reusedValues = new FieldValues(table);
        }
        reusedValues.read(object, serializer);
        return reusedValues;
    }

    /** Returns whether a woven object has the fields of its newest revision. */
    public boolean matches(Object object, FieldHistory history) {
        FieldValues fields = read(object, Serializers.of(object));
        try {
            return table.trial().tryWriting(to -> history.matches(fields, to));
        } finally {
            fields.release();
        }
    }

    // ---- recovered objects

    /** Creates the histories of large recovered objects, except for collections that are saved key by key. */
    public void resume(StoredGraph stored) {
        for (int slot = 0; slot < stored.slots().count(); slot++) {
            Object object = stored.slots().objects[slot];
            if (object == null) {
                continue;
            }
            long length = stored.bodyLength(slot); // Negative if changes by key follow the body.
            Integer revision = stored.revision(slot);
            if (revision != null) {
                noteStoredRevision(stored.slots().number(slot), revision);
            }
            if (length < MIN_UNCHANGED_BYTES || length > EditHistory.MAX_BYTES) {
                continue;
            }
            Serializer serializer = Serializers.of(object);
            if (EditWriter.supports(serializer)
                    && !StoredKey.isLogged(object)
                    && serializer.descriptor().equals(stored.typeOf(slot).descriptor)) {
                long number = stored.slots().number(slot);
                History history = serializer instanceof SaveableSerializer
                        ? resumeFields(object, number, serializer, stored.body(slot))
                        : resumeElements(object, number, serializer, stored.body(slot));
                put(history);
            }
        }
    }

    /**
     * Creates the history of a recovered woven object. Changes can build on it only if the object still encodes to the
     * stored bytes.
     */
    private History resumeFields(Object object, long number, Serializer serializer, byte[] body) {
        FieldHistory history = new FieldHistory(number, serializer.descriptor());
        FieldValues fields = read(object, serializer);
        boolean same = table.trial().tryWriting(to -> {
            history.writeAll(fields, to);
            return Arrays.equals(to.bytes(), 0, to.length(), body, 0, body.length);
        });
        fields.release();
        history.reset(same ? history.count : History.NONE); // Readers have the newest revision, or none.
        return history;
    }

    /**
     * Creates the history of a recovered collection. Its first change is found by comparison, since the recovered order
     * may differ from the stored order.
     */
    private History resumeElements(Object collection, long number, Serializer serializer, byte[] body) {
        EditHistory history = new EditHistory(number, PieceTable.firstRevision(body));
        history.noteLength(body.length);
        boolean keepsCopy = reserveCopy(collection);
        if (keepsCopy) {
            history.keepCopy(new PieceTable(body, serializer.descriptor(), valueSkipper));
        }
        history.reset(history.count); // All readers have this revision.
        return history;
    }

    /** Notes the revision that a collection's stored edits lead to. */
    void noteStoredRevision(long number, int revision) {
        if (storedRevisions.isEmpty()) {
            storedRevisions = new HashMap<>();
        }
        storedRevisions.put(number, revision);
    }

    /** Returns whether a collection's stored edits lead to the given revision. */
    boolean isStoredRevision(long number, int revision) {
        return Objects.equals(storedRevisions.get(number), revision);
    }
}
