package dev.reknit.runtime.encoding.read;

import dev.reknit.Redundant;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.jdk.ElementsSerializer;
import dev.reknit.runtime.encoding.serializer.Primitives;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.ByteOutput;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.EditEntries;
import dev.reknit.runtime.encoding.stored.PieceTable;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.stored.Slots;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.write.ForeignEdits;
import dev.reknit.runtime.encoding.write.Keys;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.InstanceLock;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the entries of one encoding for a {@link GraphPatch}. An {@link ObjectLoader} creates the new objects, and
 * refills those that are written whole. Fields, keys, and the {@linkplain dev.reknit.runtime.encoding splices} of lists
 * and arrays are changed directly, and so are most {@link OrderedSplices}. Any other edited collection is refilled from
 * its encoded copy.
 *
 * <p>A change by key is declined unless the key is a value or is hashed by identity, because the hash or order of any
 * other key may have changed together with the collection. Used once.
 *
 * <p>An <i>entry</i> has either a whole object, or changes of one. {@link #apply} has four steps:
 *
 * <ol>
 *   <li>{@link #takeChanges} separates the two kinds. The loader gets only the whole objects, because it lacks the
 *       earlier records on which changes build.
 *   <li>{@link #bind} puts the live objects into the loader's slots, so that references lead to them. A number above
 *       {@link #highestOldNumber} denotes a new object, which the loader creates.
 *   <li>{@link #changeLiveObjects} refills or changes the existing objects, and loads the new ones.
 *   <li>{@link #register} marks the results as saved, so that this process does not commit them again.
 * </ol>
 *
 * <p>To <i>decline</i> is to throw {@link #declined}, after which the caller reloads the whole graph.
 */
final class PatchEntries {
    private final GraphPatch patch;
    private final ObjectTable table;
    private final ObjectLoader loader;
    private final InstanceLock lock;
    /** The collections that calls have returned, over which a caller may still be iterating. */
    private final ReturnedCollections returned;
    /** Receives each object that is changed or created. */
    private final Consumer<Object> onChanged;

    /** The targets of the references that the entries remove. */
    private final List<@Nullable Object> dropped = new ArrayList<>(0);

    /** Set by {@link #targetOfChanges} if a collection is copied, because a caller may be iterating over it. */
    private boolean copiesCollection;

    /**
     * Set by {@link #targetOfChanges} if another durable object may hold a changed part. An array has no mark to tell,
     * so it always counts.
     */
    private boolean changesSharedPart;

    private final StoredGraph stored;
    private final Slots slots;
    private final StateReader reader;
    private final ForeignEdits foreignEdits;

    /** The highest number that the graph had before. */
    private final long highestOldNumber;

    private final List<Change> changes = new ArrayList<>(2);

    /**
     * The slots of immutable objects that have an old number, but are not in memory. That is harmless only if nothing
     * refers to them, so the record is declined if the loader creates one.
     */
    private final BitSet absent = new BitSet(0);

    /**
     * An entry that changes some fields, keys or elements of a live object.
     *
     * @param editedCopy the encoded copy after the edits; null unless the entry has edits
     * @param splices those edits, unless they are applied by index
     */
    private record Change(
            Object object,
            long number,
            byte kind,
            ByteInput body,
            @Nullable PieceTable editedCopy,
            @Nullable OrderedSplices splices) {}

    PatchEntries(
            GraphPatch patch,
            ObjectTable table,
            ObjectLoader loader,
            InstanceLock lock,
            ReturnedCollections returned,
            Consumer<Object> onChanged) {
        this.returned = returned;
        this.patch = patch;
        this.table = table;
        this.loader = loader;
        this.lock = lock;
        this.onChanged = onChanged;
        this.stored = loader.stored();
        this.slots = stored.slots();
        this.reader = loader.reader;
        this.foreignEdits = new ForeignEdits(table);
        this.highestOldNumber = table.last();
    }

    void apply(byte[] entries) {
        loader.record(RecordSink.OBJECTS, takeChanges(new ByteInput(entries, 0, entries.length)));
        int wholeCount = slots.count(); // The first slots are those of the objects that are written whole.
        for (Change each : changes) {
            if (slots.find(each.number) >= 0) {
                throw declined("changes of an object that it also has whole");
            }
        }
        bind(wholeCount);
        if (prefersReload()) {
            throw declined("changes of a part that another object may hold");
        }

        Object _ = ApplicationCode.run(() -> {
            changeLiveObjects(wholeCount);
            return true;
        });
        if (!loader.isAsStored() || absent.stream().anyMatch(slot -> slots.objects[slot] != null)) {
            throw declined("objects that differ from their stored form");
        }
        register(wholeCount);
        dropped.stream().filter(each -> each != null).forEach(patch.onDropped);
    }

    /**
     * Returns whether to reload instead. A patch changes a shared part for all its holders, while a reload gives this
     * graph its own instance. A reload is slow, so it is chosen only if the record also replaces a collection, and is
     * the first to replace anything since a method has last returned a collection.
     */
    private boolean prefersReload() {
        return changesSharedPart && copiesCollection && !returned.isAnyReplaced();
    }

    static StateReadException declined(String found) {
        return new StateReadException("A record with " + found + " cannot be applied in place");
    }

    // ---- step 1: separating the changes from the whole objects

    /** Collects the {@link #changes}, and returns the remaining entries, which have whole objects. */
    private byte[] takeChanges(ByteInput in) {
        ByteOutput whole = new ByteOutput();
        while (!in.atEnd()) {
            int start = in.at;
            long number = in.number();
            int type = in.count();
            int bodyStart = in.skipBlock();
            ByteInput body = new ByteInput(in.bytes, bodyStart, in.at);
            // The first byte of changes is their kind. A revision stays with the whole collection before it.
            boolean isChange =
                    type == DescriptorTable.CHANGES && (body.atEnd() || in.bytes[body.at] != EditEntries.REVISION);
            if (!isChange) {
                whole.putBytes(in.bytes, start, in.at - start);
            } else if (!body.atEnd()) {
                // Plain changes by key have no kind, and begin with 0 or 1. They are applied like STORED_KEYS.
                byte kind = in.bytes[body.at] < EditEntries.EDITS ? EditEntries.STORED_KEYS : body.one();
                takeChange(targetOfChanges(liveObject(number)), number, kind, body, whole);
            }
        }
        return Arrays.copyOf(whole.bytes(), whole.length());
    }

    /**
     * Adds an entry to {@link #changes}. If its edits cannot be applied directly, writes the edited collection to
     * {@code whole} instead.
     */
    private void takeChange(Object object, long number, byte kind, ByteInput body, ByteOutput whole) {
        if (kind != EditEntries.EDITS) {
            changes.add(new Change(object, number, kind, body, /* editedCopy= */ null, /* splices= */ null));
            return;
        }
        Serializer serializer = Serializers.of(object);
        boolean hasIndexes =
                object.getClass().isArray() || (object instanceof List && serializer instanceof ElementsSerializer);
        OrderedSplices splices = hasIndexes ? null : OrderedSplices.of(object, serializer, stored.valueSkipper());
        PieceTable editedCopy =
                foreignEdits.apply(object, number, new ByteInput(body.bytes, body.at, body.end), splices);
        if (editedCopy == null) {
            throw declined(
                    "edits of another revision of a " + serializer.descriptor().name());
        }
        if (hasIndexes || (splices != null && splices.isDirect(editedCopy))) {
            changes.add(new Change(object, number, kind, body, editedCopy, splices));
        } else {
            int lengthAt = whole.putHead(number, table.classes().add(serializer.descriptor()));
            whole.putBytes(editedCopy.body(), 0, editedCopy.body().length);
            whole.putLengthAt(lengthAt);
        }
    }

    /** Returns the object that receives the changes: the given one, or its copy. */
    private Object targetOfChanges(Object object) {
        Object target = patch.toChange(object, returned);
        copiesCollection |= target != object;
        changesSharedPart |=
                object.getClass().isArray() || table.changeTracker().sharesWithOthers(object);
        return target;
    }

    private Object liveObject(long number) {
        Object object = patch.find(number);
        if (object == null) {
            throw declined("object " + number + ", which is not in memory,");
        }
        return object;
    }

    // ---- step 2: binding the live objects

    /** Binds the slots of the objects that exist already. */
    private void bind(int wholeCount) {
        stored.onMissing(number -> {
            int slot = slots.of(number);
            loader.bindLive(slot, liveObject(number));
            return slot;
        });
        for (int slot = 0; slot < wholeCount; slot++) {
            if (slots.number(slot) > highestOldNumber) {
                // Look up each reference now, which binds its target above. The loader expects no new slots later.
                stored.valueSkipper().object(stored, slot, stored::slot);
            } else {
                bindExisting(slot);
            }
        }
    }

    /**
     * Binds the slot of a whole object that has an old number. An immutable one may be written again without a change,
     * and need not be in memory unless it is used.
     */
    private void bindExisting(int slot) {
        Descriptor type = stored.typeOf(slot).descriptor;
        if (type.isFixed() && patch.find(slots.number(slot)) == null) {
            absent.set(slot);
            return;
        }
        Object object = liveObject(slots.number(slot));
        Serializer serializer = Serializers.of(object);
        boolean isRefillable = serializer.fillsLater() && !serializer.isView(object);
        if (!serializer.descriptor().equals(type) || (!type.isFixed() && !isRefillable)) {
            throw declined("a new state of a " + type.name());
        }
        loader.bindLive(slot, type.isFixed() ? object : targetOfChanges(object));
    }

    // ---- step 3: changing them

    private void changeLiveObjects(int wholeCount) {
        // The entries of these objects do not name the references that they remove.
        List<Object> compared = new ArrayList<>();
        IntStream.range(0, wholeCount).filter(this::isRefilled).forEach(slot -> compared.add(slots.objects[slot]));
        changes.stream()
                .filter(each -> each.kind == EditEntries.FIELDS || each.splices != null)
                .forEach(each -> compared.add(each.object));
        Set<Object> before = Collections.newSetFromMap(new IdentityHashMap<>());
        compared.forEach(each -> table.trial().write(each, before::add));
        for (int slot = 0; slot < wholeCount; slot++) {
            if (isRefilled(slot)) {
                loader.update(slot);
            }
        }
        changes.forEach(this::applyChange);
        loader.drain();
        if (loader.deferred.isAnyWaiting() || loader.eager.isAny()) {
            // Keys are about to be hashed or compared, and may read a collection that they hold. So the changed copies
            // must be in place first.
            patch.publish(returned, onChanged);
        }
        loader.finish();
        compared.forEach(each -> table.trial().write(each, before::remove));
        dropped.addAll(before);
    }

    /** Returns whether a whole object is the new state of an existing mutable one. */
    private boolean isRefilled(int slot) {
        return slots.number(slot) <= highestOldNumber
                && !stored.typeOf(slot).descriptor.isFixed();
    }

    private void applyChange(Change change) {
        StateReader.Place place = reader.leave();
        reader.enter(change.body.bytes, change.body.at, change.body.end, /* slotOfObject= */ -1);
        reader.begin(StoredClass.NONE);
        switch (change.kind) {
            case EditEntries.FIELDS -> changeFields(change.object);
            case EditEntries.STORED_KEYS -> changeKeys(change.object);
            case EditEntries.EDITS -> {
                if (change.splices != null) {
                    change.splices.apply(reader);
                } else {
                    applyEditsByIndex(change.object);
                }
            }
            default -> throw declined("changes of kind " + change.kind);
        }
        reader.goBack(place);
    }

    private void changeFields(Object object) {
        Serializer serializer = Serializers.of(object);
        Descriptor type = serializer.descriptor();
        while (!reader.atEnd()) {
            int index = reader.count();
            int length = reader.count();
            // Final fields come first, and are not assigned.
            if (index < type.finals()) {
                int _ = reader.skip(length);
                continue;
            }
            Field field = serializer.field(index);
            if (field.isAnnotationPresent(Redundant.class)) {
                throw declined("a redundant field");
            }
            Instances.set(field, object, reader.boxed(type.fields().get(index).letter()));
        }
    }

    @SuppressWarnings("unchecked") // The keys and values are those that the collection has in the other process.
    private void changeKeys(Object collection) {
        while (!reader.atEnd()) {
            boolean isPresent = reader.bool();
            Object key = takeKey(collection);
            if (collection instanceof Map<?, ?> map) {
                if (isPresent) {
                    Object value = reader.takeReference();
                    Object old = ((Map<@Nullable Object, @Nullable Object>) map).put(key, value);
                    dropped.add(old == value ? null : old);
                } else {
                    dropped.add(map.remove(key));
                    dropped.add(key);
                }
            } else if (isPresent) {
                ((Collection<@Nullable Object>) collection).add(key);
            } else {
                ((Collection<?>) collection).remove(key);
                dropped.add(key);
            }
        }
    }

    /** Reads a key that is a value, or an object that the collection finds by identity. Declines any other. */
    private @Nullable Object takeKey(Object collection) {
        if (reader.bytes[reader.at] != Tag.OBJECT) {
            return checkedKey(collection, reader.takeReference());
        }
        Object key = reader.takeReference();
        if (!MutableKeys.isFoundByIdentity(collection, Objects.requireNonNull(key))) {
            throw declined("a key whose hash or order may have changed");
        }
        return key;
    }

    /** Returns a key of a collection if it is a value; otherwise declines the record. */
    static @Nullable Object checkedKey(Object collection, @Nullable Object key) {
        if (!Keys.isFoundByBytes(collection, key)) {
            throw declined("a key that is not a value");
        }
        return key;
    }

    /** Applies edits, which {@link ForeignEdits} has already checked against the encoded copy. */
    private void applyEditsByIndex(Object collection) {
        Descriptor type = Serializers.of(collection).descriptor();
        int end = reader.end;
        int unused = reader.four(); // The revision.
        while (!reader.atEnd()) {
            // An edit has its length, the collection's fields, its new size, and its splices.
            int editLength = reader.count();
            int editEnd = reader.at + editLength;
            stored.valueSkipper().fields(type, reader, /* numbers= */ null);
            unused = reader.count(); // The size after the edit.
            while (reader.at < editEnd) {
                int index = reader.count();
                int removed = reader.count();
                int addedBytes = reader.count();
                reader.end = reader.at + addedBytes; // Limits the reader to the added elements.
                splice(collection, type, index, removed);
                reader.end = end;
            }
        }
    }

    /** Replaces elements of a list or array with those that remain in the reader. */
    @SuppressWarnings("unchecked") // The elements are those that the list has in the other process.
    private void splice(Object collection, Descriptor type, int index, int removed) {
        // The bytes of each element of a primitive array; 0 for references.
        int width = type.contents().size;
        if (width > 0) {
            checkSameLength(reader.left() / width, removed);
            int _ = Primitives.copyIn(reader, collection, index, width);
            return;
        }
        List<@Nullable Object> added = new ArrayList<>();
        while (!reader.atEnd()) {
            added.add(reader.takeReference());
        }
        if (collection instanceof @Nullable Object[] array) {
            checkSameLength(added.size(), removed);
            dropped.addAll(Arrays.asList(array).subList(index, index + removed));
            System.arraycopy(added.toArray(), 0, array, index, removed);
            return;
        }

        List<@Nullable Object> list = (List<@Nullable Object>) collection;
        dropped.addAll(list.subList(index, index + removed));
        if (removed == 1 && added.size() == 1) {
            list.set(index, added.get(0));
        } else {
            if (removed > 0) {
                list.subList(index, index + removed).clear();
            }
            list.addAll(index, added);
        }
    }

    private static void checkSameLength(int added, int removed) {
        if (added != removed) {
            throw declined("an edit that shifts the elements of an array");
        }
    }

    // ---- step 4: registering the results

    /** Makes the table treat the new and changed objects as saved. */
    private void register(int wholeCount) {
        // Number all whole objects first, since a fingerprint includes the numbers that its object refers to.
        for (int slot = 0; slot < wholeCount; slot++) {
            Object object = slots.objects[slot];
            long number = slots.number(slot);
            table.histories().forget(number); // The history describes the former contents.
            if (object == null) {
                table.numberBehind(number); // Reserves the number.
            } else if (number > highestOldNumber) {
                table.put(object, number);
            }
        }
        for (int slot = 0; slot < wholeCount; slot++) {
            Object object = slots.objects[slot];
            if (object != null) {
                table.expect(object); // Takes its current contents as the saved ones.
                markSaved(object, slots.number(slot));
            }
        }
        table.histories().resume(stored); // Begins new histories for the large ones among the whole objects.

        for (Change each : changes) {
            switch (each.kind) {
                case EditEntries.FIELDS -> foreignEdits.fieldsChanged(each.object, each.number);
                case EditEntries.EDITS ->
                    foreignEdits.record(each.object, each.number, Objects.requireNonNull(each.editedCopy), lock);
                default -> table.histories().forget(each.number);
            }
            markSaved(each.object, each.number);
        }
        table.release(); // From now on, the table holds the new objects weakly.
    }

    /** Watches an object again. For an object that cannot report its writes, that means taking its fingerprint. */
    private void markSaved(Object object, long number) {
        table.watch(object, number);
        boolean _ = table.isChanged(object, /* otherwise= */ false); // Renews the fingerprint.
        patch.add(object);
        onChanged.accept(object);
    }
}
