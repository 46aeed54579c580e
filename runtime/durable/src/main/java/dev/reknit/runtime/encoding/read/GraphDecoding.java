package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.UnknownObject;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.stored.Slots;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.encoding.write.ReloadedParts;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds objects from the records of a full {@link GraphEncoding} and of the incremental encodings that follow it.
 * Pass all records first, oldest first, then read the roots. {@link ObjectLoader} creates the objects. Not thread-safe.
 *
 * <p>Recovery calls {@link #record} for each record, and {@link #fill} for the durable object. Queries such as {@link
 * #unknownFields} then say what could not be restored. Finally, {@link #know} passes the stored numbers to the
 * object's table. Only if it returns true may {@link #resumeEdits} follow, and the next save be incremental.
 */
public final class GraphDecoding {
    private final ObjectLoader loader;
    private final StoredGraph stored;
    /** For each stored object, its number and the instance that was created for it. */
    private final Slots slots;

    /** Whether other processes refer to the parts by their stored numbers; see {@link #share}. */
    private boolean isShared;

    /** The objects that a reload may keep; null if there are none. */
    private @Nullable LiveParts reused;

    /** The object that was passed to {@link #fill}; null if there was none. */
    private @Nullable Object filledRoot;

    /** Creates a decoding that may instantiate the given types. */
    public GraphDecoding(StateTypes types) {
        loader = new ObjectLoader(types);
        stored = loader.stored();
        slots = stored.slots();
    }

    /**
     * Adds a record. The array is not copied.
     *
     * @param type a record type of {@link RecordSink}
     * @throws StateReadException if the record is corrupt
     */
    public void record(int type, byte[] bytes) {
        loader.record(type, bytes);
    }

    /**
     * Creates the object with a number, and all objects reachable from it.
     *
     * @throws StateReadException if an object cannot be created
     */
    public Object read(long number) {
        return loader.read(number);
    }

    /**
     * Restores the state of an already constructed object, including the objects in its final fields.
     *
     * @throws StateReadException if the state cannot be restored; the object may then be partly filled
     */
    public void fill(Object root, long number) {
        filledRoot = root;
        loader.fill(root, number);
    }

    /**
     * Prepares to {@link #fill} an object that is shared with other processes. Its parts keep their numbers even if
     * their classes have changed.
     *
     * @param live the objects to use instead of new ones; null for none
     */
    public void share(@Nullable LiveParts live) {
        isShared = true;
        reused = live;
        if (live != null) {
            loader.reuse(live);
        }
    }

    /**
     * Decodes the fields of a durable object without changing it, and calls no {@link dev.reknit.AfterRecovery} method.
     *
     * @param live the instance to which references to the durable object resolve
     * @return the values by {@code declaringClass.name}
     * @throws StateReadException if they cannot be decoded
     */
    public Map<String, @Nullable Object> readFields(Object live, long number) {
        return loader.readFields(live, number);
    }

    /** Returns the saved fields, as {@code Class.field}, that match no field of the current classes. */
    public List<String> unknownFields() {
        List<String> names = new ArrayList<>();
        for (StoredClass each : stored.classes()) {
            ResolvedClass.of(each).unknownFields().forEach(field -> names.add(each.descriptor.name() + '.' + field));
        }
        return names;
    }

    /**
     * Registers the numbers of the decoded objects and classes in a table, so that the next encoding can be
     * incremental. If a class has changed since it was stored, only reserves the numbers: the next checkpoint must then
     * be full, because equal keys may have different bytes before and after the change.
     *
     * @return whether the next encoding may be incremental
     */
    public boolean know(ObjectTable table) {
        boolean isUnchanged = loader.isAsStored()
                && stored.classes().stream()
                        .allMatch(each -> ResolvedClass.of(each).isCurrent());
        if (isUnchanged) {
            stored.classes().forEach(each -> table.classes().add(each.descriptor));
        }
        if (isShared) {
            noteReloaded(table);
        }
        registerNumbers(table, isUnchanged);
        // Take the fingerprints against which later changes are detected: first those of the woven objects.
        if (isUnchanged) {
            fingerprintWoven(table);
        }
        // Then hold the untracked objects weakly, and fingerprint them by a comparison whose result is ignored.
        table.release();
        table.compare(_ -> false, changed -> {});
        return isUnchanged;
    }

    private void registerNumbers(ObjectTable table, boolean isUnchanged) {
        for (int i = 0; i < slots.count(); i++) {
            Object made = slots.objects[i];
            if (made != null && (isUnchanged || keepsNumberDespiteChanges(made))) {
                table.put(made, slots.number(i));
            } else {
                table.numberBehind(slots.number(i)); // Only reserves the number.
            }
        }
    }

    /**
     * Returns whether other processes may refer to an object by its number: it is the root or a part of a
     * {@linkplain #share shared} graph. Another durable object is no part.
     */
    private boolean keepsNumberDespiteChanges(Object made) {
        return isShared && (made == filledRoot || !SaveableSerializer.isOwner(made));
    }

    private void fingerprintWoven(ObjectTable table) {
        for (int i = 0; i < slots.count(); i++) {
            Object made = slots.objects[i];
            if (made != null) {
                table.expect(made); // Ignores the objects that are not woven.
            }
        }
    }

    /**
     * Records which unwoven objects this load or an earlier one has created, since only those may be updated in place
     * by the next reload. Also takes over the objects that earlier reloads have replaced.
     */
    private void noteReloaded(ObjectTable table) {
        LiveParts former = reused;
        if (former != null) {
            table.inheritReplaced(former.table());
        }
        for (int i = 0; i < slots.count(); i++) {
            Object made = slots.objects[i];
            long number = slots.number(i);
            boolean isKeptFromEarlierLoad = former != null
                    && former.table().wasDecoded(number)
                    && former.objects().get(number) == made;
            if (made != null && (slots.isCreated(i) || isKeptFromEarlierLoad) && ReloadedParts.isUnwoven(made)) {
                table.reloaded().addDecoded(number);
            }
        }
    }

    /**
     * Lets later encodings write only the edits of the large objects that were {@linkplain #know registered}. If
     * journal records were read, the next checkpoint file must be full.
     */
    public void resumeEdits(ObjectTable table) {
        table.histories().resume(stored);
    }

    /** Returns the object with a number, and creates it if necessary; null if the number is not stored. */
    public @Nullable Object find(long number) {
        return made(number) == null && slots.find(number) >= 0 ? read(number) : made(number);
    }

    /** Returns the object with a number if it has been created, otherwise null. */
    public @Nullable Object made(long number) {
        int slot = slots.find(number);
        return slot < 0 || slots.objects[slot] instanceof UnknownObject ? null : slots.objects[slot];
    }

    /** Returns the number of each object that has been created, by identity. */
    public Map<Object, Long> numbers() {
        Map<Object, Long> numbers = new IdentityHashMap<>();
        for (int i = 0; i < slots.count(); i++) {
            Object made = slots.objects[i];
            if (made != null) {
                numbers.put(made, slots.number(i));
            }
        }
        return numbers;
    }

    public ObjectLoader loader() {
        return loader;
    }

    public StoredGraph stored() {
        return stored;
    }
}
