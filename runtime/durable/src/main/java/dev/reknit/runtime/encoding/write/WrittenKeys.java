package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.stored.EditEntries;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.ChangedKey;
import dev.reknit.runtime.state.collections.StoredKey;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The changed keys of a map, or elements of a set, that an encoding writes. Guarded by the graph's lock.
 *
 * <p>An encoding calls {@link #lookUp}, and {@link #write} if that succeeds. Its verification calls {@link #compare},
 * after which the instance can be reused. That looks up all keys again, since a concurrent writer may have hidden one
 * while it moved the collection's entries.
 *
 * <p>Readers match keys by their bytes, but equal keys may have different bytes. For example, a case-insensitive map
 * holds {@code "a"}, and a call puts {@code "A"}. The <i>logged</i> key, which the call has reported, is then {@code
 * "A"}, while the <i>held</i> key stays {@code "a"}. So the put is written with the held key, after a removal of the
 * logged one. If a call removes a key, the undo log has the key object that the collection held.
 *
 * <p>A mutable key, such as an entity, arrives as a {@link ChangedKey}. If its hash code or order has changed since
 * its insertion, the lookup misses it although the collection holds it. The collection is then written whole.
 */
final class WrittenKeys {
    private static final Object ABSENT = new Object();

    private static final @Nullable Object[] NONE = {};

    private Object collection = ABSENT;
    /** The logged keys. The next two arrays are parallel to this one. */
    private @Nullable Object[] keys = NONE;

    /** The value of each key; null for an element of a set, and {@link #ABSENT} if the key was removed. */
    private @Nullable Object[] values = NONE;

    /** The held key for each logged one. To save an array, this is {@link #keys} itself if they have the same bytes. */
    private @Nullable Object[] heldKeys = NONE;

    Object collection() {
        return collection;
    }

    /**
     * Looks up the current entries for the given keys. Returns false if the changes of the collection cannot be written
     * key by key.
     *
     * @param tokens the keys, as returned by {@link Keys#token}
     * @param allowsStoredKeys whether the readers support {@link EditEntries#STORED_KEYS}
     */
    boolean lookUp(Object collection, Collection<?> tokens, boolean allowsStoredKeys) {
        this.collection = collection;
        if (keys.length != tokens.size()) {
            keys = new @Nullable Object[tokens.size()];
            values = new @Nullable Object[keys.length];
        }
        @Nullable Object[] all = tokens.toArray(keys); // Fills and returns the keys array. The loop unwraps the tokens.
        boolean byBytes = true;
        boolean hasMutableKey = false;
        for (int i = 0; i < all.length; i++) {
            Object token = all[i];
            all[i] = Keys.ofToken(token);
            hasMutableKey |= all[i] != token && token instanceof ChangedKey;
            byBytes &= Keys.isFoundByBytes(collection, all[i]);
        }
        if (!byBytes && !(allowsStoredKeys && (hasMutableKey || StoredKey.isLogged(collection)))) {
            return false;
        }
        try {
            findAll(byBytes);
            return !hasMutableKey || !holdsMissedKey();
        } catch (RuntimeException rejectedKey) { // The collection's lookup has thrown, as a TreeMap does for null.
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

    /**
     * Returns whether the collection holds a key that the lookup has missed. That includes a removed key, since a key
     * that was changed in place and inserted again is held twice. The search runs no application code.
     */
    private boolean holdsMissedKey() {
        Set<@Nullable Object> missed = null;
        for (int i = 0; i < keys.length; i++) {
            if (values[i] == ABSENT || heldKeys[i] != keys[i]) {
                missed = missed == null ? Collections.newSetFromMap(new IdentityHashMap<>(2)) : missed;
                missed.add(keys[i]);
            }
        }
        return missed != null && holdsAny(missed);
    }

    private boolean holdsAny(Set<@Nullable Object> wanted) {
        Object first = wanted.iterator().next(); // A single key is found without hashing the others.
        boolean[] isHeld = {false};
        Consumer<@Nullable Object> check =
                each -> isHeld[0] |= each == first || (wanted.size() > 1 && wanted.contains(each));
        if (collection instanceof Map<?, ?> map) {
            map.forEach((key, value) -> check.accept(key));
        } else {
            ((Collection<?>) collection).forEach(check);
        }
        return isHeld[0];
    }

    private @Nullable Object find(@Nullable Object key) {
        if (collection instanceof Map<?, ?> map) {
            Object value = map.get(key);
            return value != null || map.containsKey(key) ? value : ABSENT;
        }
        return ((Collection<?>) collection).contains(key) ? null : ABSENT;
    }

    /**
     * Writes the entries. Removals come first, so that a reader's hash table does not grow in between, which would
     * change its iteration order.
     */
    void write(StateWriter to, TrialEncoding trial) {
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
        Set<@Nullable Object> alreadyPut =
                byBytes || keys.length == 1 ? null : Collections.newSetFromMap(new IdentityHashMap<>());
        for (int i = 0; i < keys.length; i++) {
            if (values[i] != ABSENT && (alreadyPut == null || alreadyPut.add(heldKeys[i]))) {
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
        boolean mayBeSaved = trial.tryWriting(scratch -> {
            scratch.putReference(key);
            // A trial encoding writes an unnumbered object as the number 0.
            return scratch.bytes()[0] != Tag.OBJECT || scratch.bytes()[1] != 0;
        });
        if (mayBeSaved) {
            to.between();
            to.putBoolean(false);
            trial.copyTo(to); // The trial encoding still has the bytes of the key.
        }
    }

    /**
     * Passes each key whose value has changed since the lookup to a consumer, and then releases all keys and values.
     */
    void compare(BiConsumer<Object, @Nullable Object> changed) {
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
        } catch (RuntimeException rejectedKey) { // A key for which the collection's lookup throws counts as absent.
            return values[index] != ABSENT;
        }
    }
}
