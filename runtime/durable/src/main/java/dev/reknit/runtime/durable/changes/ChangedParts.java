package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.Keys;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.collections.BinOrder;
import java.lang.reflect.Array;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The set of a durable object's {@linkplain dev.reknit.runtime.durable parts} that have changed, with the changed keys
 * of maps and sets and the changed indexes of arrays. If the changes are unknown, the set stands for all parts. Guarded
 * by the object's lock.
 *
 * <p>The field {@link #objects} selects one of three forms:
 *
 * <ul>
 *   <li>{@link #NO_MAP}: {@link #few} has all changes. {@link #nothing} starts here, and {@link #clear} returns here.
 *   <li>A map, after {@link #switchToMap}: the map and {@link #unhashed} together have all changes.
 *   <li>Null: all parts, as from {@link #everything}, or after an unknown change or too many changes.
 * </ul>
 */
public final class ChangedParts implements ChangedObjects {
    /** The maximum size of the set. A larger set would take too much memory, so all parts count as changed instead. */
    private static final int MAX_SIZE = 1 << 18;

    // An array counts as changed as a whole if more indexes have changed than either of these two limits allows.
    private static final int MAX_INDEXES = MAX_SIZE / 16;
    private static final int ELEMENTS_PER_INDEX = 32;
    /** Stands for a part that has changed as a whole. Compared by identity, as is {@link #NO_MAP}. */
    private static final Set<@Nullable Object> ALL_KEYS = Set.of();

    private static final Map<Object, Set<@Nullable Object>> NO_MAP = Map.of();

    /** A list of up to this size is copied, so that its owner can reuse it. */
    private static final int MAX_COPIED_LIST = GraphEncoding.REUSABLE_OBJECTS;

    /** The parts, each with the {@linkplain Keys#token tokens} of its changed keys; null for all parts. */
    private @Nullable Map<Object, Set<@Nullable Object>> objects;

    /** An upper bound on the number of whole parts and single keys, apart from those in {@link #few}. */
    private int size;

    /**
     * Holds all changes as long as they fit into this small structure. Until they no longer fit, {@link #objects} is
     * {@link #NO_MAP}.
     */
    private @Nullable FewChanges few;

    /**
     * Further parts, which move to {@link #objects} only on demand. The parts of a checkpoint are rarely looked up, and
     * calls would have to wait while they are hashed.
     */
    private List<Object> unhashed = List.of();

    private ChangedParts(@Nullable Map<Object, Set<@Nullable Object>> objects) {
        this.objects = objects;
    }

    static ChangedParts everything() {
        return new ChangedParts(null);
    }

    public static ChangedParts nothing() {
        return new ChangedParts(NO_MAP);
    }

    /** Returns false if the set stands for all parts. */
    public boolean isKnown() {
        return objects != null;
    }

    public boolean isEmpty() {
        return objects != null && objects.isEmpty() && unhashed.isEmpty() && (few == null || few.isEmpty());
    }

    /** Returns whether a part is in this set. Always true if the set stands for all parts. */
    public boolean has(Object object) {
        if (objects == NO_MAP) {
            return few != null && few.has(object);
        }
        hashRemaining();
        return objects == null || objects.containsKey(object);
    }

    /** As {@link #has(Object)}, for a key of a map or an element of a set. */
    boolean has(Object collection, @Nullable Object key) {
        if (objects == NO_MAP) {
            return few != null && few.has(collection, Keys.token(key));
        }
        hashRemaining();
        if (objects == null) {
            return true;
        }
        Set<@Nullable Object> keys = objects.get(collection);
        return keys != null && (keys == ALL_KEYS || keys.contains(Keys.token(key)));
    }

    @Override
    public void changed(Object object) {
        // An undo log entry stands for an unknown object. It has to bypass the small form, so that addWhole gets it.
        if (object instanceof Undo) {
            switchToMap();
        }
        add(object, FewChanges.WHOLE);
    }

    @Override
    public void changed(Object part, @Nullable Object key) {
        add(part, Keys.areSavedFor(part) ? Keys.token(key) : FewChanges.WHOLE);
    }

    /** Adds one key of a part, given as its {@link Keys#token}, or the part as a {@link FewChanges#WHOLE}. */
    void add(Object object, @Nullable Object token) {
        if (objects == NO_MAP) {
            if (few == null) {
                few = new FewChanges();
            }
            if (few.add(object, token)) {
                return;
            }
            switchToMap();
        }
        if (token == FewChanges.WHOLE) {
            addWhole(object);
        } else {
            addKey(object, token);
        }
    }

    private void switchToMap() {
        if (objects == NO_MAP) {
            objects = new IdentityHashMap<>();
            if (few != null) {
                few.addTo(this);
                few.clear();
            }
        }
    }

    void clear() {
        if (objects != NO_MAP) {
            objects = NO_MAP;
            unhashed = List.of();
            size = 0;
        } else if (few != null) {
            few.clear();
        }
    }

    private void addWhole(Object object) {
        if (objects == null) {
            return;
        }
        if (object instanceof Undo || size >= MAX_SIZE) {
            objects = null; // All parts count as changed.
        } else if (objects.put(object, ALL_KEYS) == null) {
            size++;
        }
    }

    private void addKey(Object collection, @Nullable Object token) {
        if (objects == null) {
            return;
        }
        Set<@Nullable Object> keys = objects.get(collection);
        if (keys == ALL_KEYS) {
            return;
        }
        if (size >= MAX_SIZE || hasTooManyIndexes(collection, keys)) {
            changed(collection);
            return;
        }
        if (keys == null) {
            keys = new LinkedHashSet<>(); // Keeps the keys in the order in which they were added to the collection.
            objects.put(collection, keys);
        }
        if (keys.add(token)) {
            size++;
        }
    }

    @Override
    public void changedElement(Object array, int index) {
        changed(array, index);
    }

    /** Returns whether so many elements of an array have changed that it should count as changed as a whole. */
    private static boolean hasTooManyIndexes(Object collection, @Nullable Set<?> indexes) {
        return indexes != null
                && collection.getClass().isArray()
                && indexes.size() > Math.min(MAX_INDEXES, Array.getLength(collection) / ELEMENTS_PER_INDEX);
    }

    /** Merges two sets and returns their union. The result is either this set or {@code others}, not a copy. */
    ChangedParts merge(ChangedParts others) {
        if (isEmpty()) {
            return others;
        }
        add(others);
        return this;
    }

    public void add(ChangedParts others) {
        if (others.objects == NO_MAP) {
            if (others.few != null) {
                others.few.addTo(this);
            }
            return;
        }
        switchToMap();
        others.hashRemaining();
        if (others.objects == null) {
            objects = null;
            return;
        }
        others.objects.forEach((object, keys) -> {
            if (keys == ALL_KEYS) {
                changed(object);
            } else {
                keys.forEach(token -> changed(object, token)); // The token of a token is that token itself.
            }
        });
    }

    /** Adds whole parts. A long list is retained instead of copied, so the caller must not change it afterwards. */
    public void add(List<Object> others) {
        if (others.size() <= MAX_COPIED_LIST) {
            for (int i = 0; i < others.size(); i++) {
                changed(others.get(i));
            }
            return;
        }
        switchToMap();
        hashRemaining();
        if (size + others.size() > MAX_SIZE) {
            objects = null;
        } else if (objects != null) {
            size += others.size();
            unhashed = others;
        }
    }

    /** Enumerates the changes of a known set, each as a part with one of its keys, or with null for the whole part. */
    void forEach(BiConsumer<Object, @Nullable Object> to) {
        ChangedParts all = nothing(); // Leaves the small form of this set alone.
        all.add(this);
        all.switchToMap();
        Objects.requireNonNull(all.objects).forEach((part, keys) -> {
            if (keys == ALL_KEYS) {
                to.accept(part, null);
            } else {
                keys.forEach(token -> to.accept(part, Keys.ofToken(token)));
            }
        });
    }

    /** Moves the {@link #unhashed} parts into the map. */
    private void hashRemaining() {
        for (int i = 0; objects != null && i < unhashed.size(); i++) {
            objects.put(unhashed.get(i), ALL_KEYS);
        }
        unhashed = List.of();
    }

    /**
     * Encodes the changes. If {@code keepsOrder} is true, small hash tables are encoded so that recovery restores their
     * iteration order.
     */
    public void writeTo(GraphEncoding encoding, boolean keepsOrder) {
        // The small form is written directly, unless the order has to be kept, which only the code below does.
        if (objects == NO_MAP && (few == null || !keepsOrder)) {
            if (few != null) {
                few.writeTo(encoding);
            }
            return;
        }
        switchToMap();
        hashRemaining();
        if (objects != null) {
            if (keepsOrder) {
                // A small hash table is written whole after an insertion. This clears its flag for insertions.
                objects.replaceAll((object, keys) -> BinOrder.takeChanged(object) ? ALL_KEYS : keys);
            }
            objects.forEach((object, keys) -> {
                if (keys == ALL_KEYS) {
                    encoding.changed(object);
                } else {
                    encoding.changed(object, keys);
                }
            });
        }
    }
}
