package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.Keys;
import dev.reknit.runtime.encoding.SecondLook;
import dev.reknit.runtime.encoding.StateWriter;
import dev.reknit.runtime.encoding.stored.EditEntries;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.state.collections.StoredKey;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The changed keys of a map, or elements of a set, that an encoding writes. Guarded by the graph's lock.
 *
 * <p>If equal keys may be encoded as different bytes, the entry names the key objects that the collection actually
 * holds, and records a removal for each logged key that is encoded differently. For every key that a call removes, the
 * undo log has the key object that the collection held.
 *
 * <p>A concurrent writer may temporarily hide any key while it moves the collection's entries. All keys are therefore
 * looked up again later, as {@link SecondLook} does for whole objects.
 *
 * <p>An encoding calls {@link #lookUp}, and {@link #write} if that succeeds. Its verification calls {@link #compare},
 * after which the instance can be reused. The three arrays are parallel.
 *
 * <p>For example, a case-insensitive map holds {@code "a"}, and a call puts {@code "A"}. The map keeps its key
 * {@code "a"}, and readers match keys by their bytes, so the put must be written with {@code "a"}.
 */
public final class WrittenKeys {
    private static final Object ABSENT = new Object();

    private static final @Nullable Object[] NONE = {};

    private Object collection = ABSENT;
    private @Nullable Object[] keys = NONE;

    /** The value of each key; null for an element of a set, and {@link #ABSENT} if the key was removed. */
    private @Nullable Object[] values = NONE;

    /**
     * For each key, the equal key object that the collection holds. This is the {@link #keys} array itself if equal
     * keys have the same bytes.
     */
    private @Nullable Object[] heldKeys = NONE;

    public Object collection() {
        return collection;
    }

    /**
     * Looks up the current entries for the given keys. Returns false if the changes of the collection cannot be written
     * key by key.
     *
     * @param tokens the keys, as returned by {@link Keys#token}
     * @param allowsStoredKeys whether the readers support {@link EditEntries#STORED_KEYS}
     */
    public boolean lookUp(Object collection, Collection<?> tokens, boolean allowsStoredKeys) {
        this.collection = collection;
        if (keys.length != tokens.size()) {
            keys = new @Nullable Object[tokens.size()];
            values = new @Nullable Object[keys.length];
        }
        @Nullable Object[] all = tokens.toArray(keys);
        boolean byBytes = true;
        for (int i = 0; i < all.length; i++) {
            all[i] = Keys.ofToken(all[i]);
            byBytes &= Keys.isFoundByBytes(collection, all[i]);
        }
        if (!byBytes && !(allowsStoredKeys && StoredKey.isLogged(collection))) {
            return false;
        }
        try {
            findAll(byBytes);
            return true;
        } catch (RuntimeException rejectedKey) {
            return false;
        }
    }

    /** Fills {@link #values} and {@link #heldKeys}. {@code byBytes} says whether equal keys have the same bytes. */
    private void findAll(boolean byBytes) {
        heldKeys = byBytes ? keys : keys.clone();
        for (int i = 0; i < values.length; i++) {
            values[i] = find(keys[i]);
            if (!byBytes && values[i] != ABSENT) {
                heldKeys[i] = StoredKey.in(collection, keys[i]);
            }
        }
    }

    private @Nullable Object find(@Nullable Object key) {
        if (collection instanceof Map<?, ?> map) {
            Object value = map.get(key);
            return value != null || map.containsKey(key) ? value : ABSENT;
        }
        return ((Collection<?>) collection).contains(key) ? null : ABSENT;
    }

    /** Writes the entries, removals first: a map that never exceeds its former size is restored in the same order. */
    public void write(StateWriter to, TrialEncoding trial) {
        boolean byBytes = heldKeys == keys;
        if (!byBytes) {
            to.putByte(EditEntries.STORED_KEYS);
        }
        for (int i = 0; i < keys.length; i++) {
            if (values[i] == ABSENT || isHeldAsOtherBytes(i)) {
                writeRemoval(keys[i], to, trial);
            }
        }
        // Several logged keys may equal the same held key, which is written only once.
        Set<@Nullable Object> put =
                byBytes || keys.length == 1 ? null : Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = 0; i < keys.length; i++) {
            if (values[i] != ABSENT && (put == null || put.add(heldKeys[i]))) {
                to.between();
                to.putBoolean(true); // A put; false is a removal.
                to.putReference(heldKeys[i]);
                if (collection instanceof Map) {
                    to.putReference(values[i]);
                }
            }
        }
    }

    /** Returns whether the collection holds an equal key that readers would not match with the logged one. */
    private boolean isHeldAsOtherBytes(int index) {
        return heldKeys[index] != keys[index] && !Keys.haveSameBytes(keys[index], heldKeys[index]);
    }

    /**
     * Writes a removal without saving the key object. Skips a key that is unsavable or unnumbered, since no reader has
     * it.
     */
    private static void writeRemoval(@Nullable Object key, StateWriter to, TrialEncoding trial) {
        boolean mayBeSaved = trial.test(scratch -> {
            scratch.putReference(key);
            // A trial encoding writes an unnumbered object as the number 0.
            return scratch.bytes()[0] != Tag.OBJECT || scratch.bytes()[1] != 0;
        });
        if (mayBeSaved) {
            to.between();
            to.putBoolean(false);
            trial.copyTo(to);
        }
    }

    /**
     * Passes each key whose value has changed since the lookup to a consumer, and then releases all keys and values.
     */
    public void compare(BiConsumer<Object, @Nullable Object> changed) {
        for (int i = 0; i < keys.length; i++) {
            if (isChanged(i)) {
                changed.accept(collection, heldKeys[i]);
            }
            values[i] = null;
            keys[i] = null;
            heldKeys[i] = null;
        }
        collection = ABSENT;
    }

    private boolean isChanged(int index) {
        try {
            return find(heldKeys[index]) != values[index];
        } catch (RuntimeException rejectedKey) {
            return values[index] != ABSENT;
        }
    }
}
