package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.jdk.ImmutableCollectionSerializers;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.ChangedFields;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.state.collections.TrackedArrayList;
import dev.reknit.runtime.state.collections.TrackedCopyOnWriteArrayList;
import dev.reknit.runtime.state.collections.TrackedCopyOnWriteArraySet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import org.jspecify.annotations.Nullable;

/**
 * Converts a saved list to a set, or a saved set to a list, if the declared type of its field has changed. The result
 * has the order of the saved collection, and is unmodifiable or thread-safe if that was. Not thread-safe.
 *
 * <p>A set takes the {@linkplain dev.reknit.runtime.encoding slot} of the saved list, so that the loader hashes its
 * elements only once they are complete. A list is copied from the recovered set, because only that knows the order and
 * can apply changes by key.
 *
 * <p>The loader calls {@link #take} for a field whose type has changed, and usually gets a collection that is still
 * empty. Later it calls {@link #filled} whenever a slot has received contents, which is when a list is copied. A
 * conversion must not change the data, so the load fails if the set drops a duplicate ({@link #lostElements}), or if
 * another holder shares the mutable collection and expects its old type ({@link #checkReference}).
 */
final class ConvertedCollections {
    private static final Set<String> LISTS = Set.of("Ljava/util/List;", "Ljava/util/ArrayList;");
    private static final Set<String> SETS =
            Set.of("Ljava/util/Set;", "Ljava/util/HashSet;", "Ljava/util/LinkedHashSet;");

    private final ObjectLoader loader;
    private final StoredGraph stored;
    /**
     * The conversions, under the slot of the saved collection. For a set that a map backs, the slot of that map has an
     * entry too, since it receives the contents. Only the entry of a slot with contents has a copy task.
     */
    private final Map<Integer, Converted> bySlot = new HashMap<>();

    /**
     * True while a saved set is created to be copied to a list. A {@link ReadRehearsal} must then not assume that the
     * constructor supplies the set's comparator, since the field is no longer a set.
     */
    boolean isCreatingSet;

    /** The converted value of a field. {@code copy} updates it after its slot has been filled. */
    private record Converted(String field, Collection<?> value, Runnable copy) {}

    ConvertedCollections(ObjectLoader loader) {
        this.loader = loader;
        this.stored = loader.stored();
    }

    /** Reads the value of a field whose type is now {@code descriptor}, and converts it if it is a list or set. */
    @Nullable
    Object take(StateReader in, String field, String descriptor) {
        boolean toSet = SETS.contains(descriptor);
        if (!toSet && !LISTS.contains(descriptor)) {
            return in.boxed('L');
        }
        if (in.isAtObject()) {
            // Only peek, so that an unconverted reference can still be read. The caller moves on to the next field
            // anyway.
            Object converted = convert(new ByteInput(in.bytes, in.at + 1, in.end).number(), field, toSet);
            return converted != null ? converted : in.boxed('L');
        }
        Object value = in.boxed('L');
        if (value != Collections.EMPTY_LIST && value != Collections.EMPTY_SET) {
            return value;
        }
        return toSet ? Collections.emptySet() : Collections.emptyList();
    }

    /**
     * Converts a saved list to a set, or else a saved set to a list. Returns null to leave the saved object as it is:
     * if it is no such collection of the JDK, or if another holder has already received it.
     */
    private @Nullable Collection<?> convert(long number, String field, boolean toSet) {
        int slot = stored.slot(number);
        Converted known = bySlot.get(slot);
        if (known != null) {
            return known.value;
        }
        if (stored.slots().classes[slot] == 0 || !isOfJdk(stored.typeOf(slot).descriptor)) {
            return null;
        }
        Serializer saved = loader.serializer(stored.typeOf(slot));
        Class<?> convertible = toSet ? List.class : Set.class;
        if (!convertible.isAssignableFrom(saved.type())) {
            return null;
        }

        List<Long> neededToCreate = new ArrayList<>();
        stored.valueSkipper().neededToCreate(stored.typeOf(slot), stored.atFields(slot), neededToCreate::add);
        // An immutable collection is created from its elements. Objects among them may be too incomplete to be hashed
        // yet.
        boolean wouldHashObjects = toSet && !neededToCreate.isEmpty();
        if (isImmutable(saved) && !wouldHashObjects) {
            // The loader returns null here if it postpones the collection. It then reads the field again later.
            return copyOfImmutable((Collection<?>) loader.referred(number), field, toSet);
        }
        if (stored.slots().objects[slot] != null) {
            return null; // Another holder already has the saved collection.
        }
        Collection<?> value;
        if (saved.descriptor().contents() != Contents.NONE) {
            value = toSet ? convertToSet(number, saved) : convertToList(number, slot, field);
        } else if (!neededToCreate.isEmpty()) {
            // A collection without contents of its own is a view, whose last reference is the collection behind it.
            value = convertView(number, neededToCreate.getLast(), field, toSet);
        } else {
            return null;
        }
        if (value != null) {
            // Keeps the entry with a copy task if convertToList has added one for this slot.
            bySlot.putIfAbsent(slot, new Converted(field, value, /* copy= */ () -> {}));
        }
        return value;
    }

    private static boolean isOfJdk(Descriptor saved) {
        return saved.kind() == Kind.BUILT_IN && saved.name().startsWith("java.util.");
    }

    private static boolean isImmutable(Serializer saved) {
        return saved instanceof ImmutableCollectionSerializers
                && !saved.descriptor().name().equals(Descriptor.AS_LIST);
    }

    /** An immutable collection may have any number of holders, since none of them can change it. */
    private static @Nullable Collection<?> copyOfImmutable(@Nullable Collection<?> saved, String field, boolean toSet) {
        if (saved == null) {
            return null;
        }
        if (!toSet) {
            return saved.stream().toList();
        }
        Set<Object> set = linkedSet();
        set.addAll(saved);
        if (set.size() < saved.size()) {
            throw equalElements(field);
        }
        return Collections.unmodifiableSet(set);
    }

    /** Creates an empty set that takes the slot of a saved list, so that the loader fills it. */
    private Set<?> convertToSet(long number, Serializer saved) {
        Set<?> set = isConcurrent(saved) ? new TrackedCopyOnWriteArraySet<>() : linkedSet();
        loader.refill(number, set); // As if a constructor had put the set into a final field.
        if (isImmutable(saved)) {
            return Collections.unmodifiableSet(set);
        }
        return Vector.class.isAssignableFrom(saved.type()) ? Collections.synchronizedSet(set) : set;
    }

    /**
     * Creates a list that mirrors a saved set, and is copied again whenever the set receives contents.
     *
     * @param contentsSlot the slot of the set itself, or of the map that backs it
     */
    private List<?> convertToList(long number, int contentsSlot, String field) {
        Collection<?> saved;
        isCreatingSet = true;
        try {
            saved = (Collection<?>) loader.object(number); // Creates the saved set, which the loader fills later.
        } finally {
            isCreatingSet = false;
        }
        List<Object> list = isConcurrent(loader.serializer(stored.typeOf(contentsSlot)))
                ? new TrackedCopyOnWriteArrayList<>()
                : new TrackedArrayList<>();
        bySlot.put(contentsSlot, new Converted(field, list, () -> {
            list.clear();
            list.addAll(saved);
        }));
        filled(contentsSlot);
        return list;
    }

    /** Converts the collection behind a view, and wraps it again. A set that is backed by a map becomes a list. */
    private @Nullable Collection<?> convertView(long number, long backing, String field, boolean toSet) {
        int slot = stored.slot(number);
        int contentsSlot = stored.slot(backing);
        if (stored.typeOf(contentsSlot).descriptor.contents() == Contents.ENTRIES) {
            return stored.slots().objects[contentsSlot] == null ? convertToList(number, contentsSlot, field) : null;
        }
        Collection<?> value = convert(backing, field, toSet);
        boolean isSynchronized = stored.typeOf(slot).descriptor.name().startsWith("java.util.Collections.synchronized");
        if (value instanceof Set<?> set) {
            value = isSynchronized ? Collections.synchronizedSet(set) : Collections.unmodifiableSet(set);
        } else if (value instanceof List<?> list) {
            value = isSynchronized ? Collections.synchronizedList(list) : Collections.unmodifiableList(list);
        }
        stored.slots().objects[slot] = value;
        return value;
    }

    private static boolean isConcurrent(Serializer saved) {
        return saved.descriptor().name().startsWith("java.util.concurrent.");
    }

    @SuppressWarnings("unchecked") // The set is empty. Its tracked class depends on the version of Java.
    private static Set<Object> linkedSet() {
        try {
            return (Set<Object>)
                    Serializers.of(LinkedHashSet.class).type().getConstructor().newInstance();
        } catch (ReflectiveOperationException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Notes that the object in a slot has received contents. */
    void filled(int slot) {
        Converted converted = bySlot.get(slot);
        if (converted != null) {
            converted.copy.run();
        }
    }

    /** Rejects a reference that expects a converted collection as it was saved. */
    void checkReference(int slot) {
        Converted converted = bySlot.get(slot);
        if (converted != null) {
            throw rejected(converted.field, "is also referred to from elsewhere");
        }
    }

    /** Rejects the loss of elements, if the collection in a slot is a converted one. */
    void lostElements(int slot) {
        Converted converted = bySlot.get(slot);
        if (converted != null) {
            throw equalElements(converted.field);
        }
    }

    private static StateReadException equalElements(String field) {
        return rejected(field, "has equal elements");
    }

    private static StateReadException rejected(String field, String reason) {
        return new StateReadException(
                "The field " + field + " has changed between List and Set, but its saved collection " + reason + ". "
                        + ChangedFields.REMEDY);
    }
}
