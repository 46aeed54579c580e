package dev.reknit.runtime.state;

import dev.reknit.runtime.state.codecs.MapCodec;
import dev.reknit.runtime.state.codecs.SavedContents;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a map or set in their order, on which a rollback undoes {@link TableChange}s while the table itself
 * cannot find its keys. Keys are compared by identity. A key that was changed and added again occurs twice; its value
 * and its neighbours then tell the entries apart.
 */
final class TableDraft {
    private final SavedContents<?, ?> source;
    private final Map<@Nullable Object, @Nullable Entry> byKey = new IdentityHashMap<>();

    /** Precedes the first entry, and follows the last. */
    private final Entry end = new Entry(KeyPlace.NONE, null);

    private int size;

    /** Whether two entries with one key object may have been confused. Complete after {@link #toCopy}. */
    boolean isInDoubt;

    private static final class Entry {
        final @Nullable Object key;
        final @Nullable Object value;
        Entry previous = this;
        Entry next = this;

        /** Another entry with the same key object. */
        @Nullable
        Entry twin;

        /** Whether it lies where the log has seen no entry. */
        boolean isMisplaced;

        Entry(@Nullable Object key, @Nullable Object value) {
            this.key = key;
            this.value = value;
        }
    }

    TableDraft(SavedContents<?, ?> source) {
        this.source = source;
        @Nullable Object[] keys = keysOf(source);
        for (int i = 0; i < keys.length; i++) {
            link(new Entry(keys[i], source.contents() instanceof MapCodec.Entries map ? map.values()[i] : null), end);
        }
    }

    static @Nullable Object[] keysOf(SavedContents<?, ?> copy) {
        return copy.contents() instanceof MapCodec.Entries map ? map.keys() : (Object[]) copy.contents();
    }

    int size() {
        return size;
    }

    void insert(KeyPlace place) {
        Entry successor = end;
        for (Entry each = byKey.get(place.next()); each != null; each = each.twin) {
            successor = successor == end || each.previous.key == place.previous() ? each : successor;
        }
        link(new Entry(place.key(), place.value()), successor);
    }

    private void link(Entry entry, Entry successor) {
        entry.twin = byKey.put(entry.key, entry);
        entry.next = successor;
        entry.previous = successor.previous;
        entry.previous.next = entry;
        successor.previous = entry;
        size++;
    }

    /** Removes the entry that is most like a place. An unknown value is given as {@link KeyPlace#NONE}. */
    void remove(KeyPlace place, @Nullable Object value, boolean isSorted) {
        Entry first = byKey.get(place.key());
        if (first == null) {
            return;
        }
        Entry best = first;
        Entry referrer = null;
        for (Entry each = first; each.twin != null; each = each.twin) {
            if (likeness(each.twin, place, value) > likeness(best, place, value)) {
                best = each.twin;
                referrer = each;
            }
        }
        isInDoubt |= first.twin != null && !hasValue(best, value);
        if (first.twin != null && !isSorted && place.previous() != KeyPlace.NONE) {
            markMisplaced(best, place.previous());
        }
        if (referrer == null) {
            byKey.put(best.key, best.twin);
        } else {
            referrer.twin = best.twin;
        }
        best.previous.next = best.next;
        best.next.previous = best.previous;
        size--;
    }

    /** Marks the entries between an entry and its logged predecessor, up to the first whose key occurs twice. */
    private void markMisplaced(Entry entry, @Nullable Object predecessor) {
        for (Entry each = entry.previous; each != end && each.key != predecessor; each = each.previous) {
            each.isMisplaced = true;
            if (Objects.requireNonNull(byKey.get(each.key)).twin != null) {
                return;
            }
        }
    }

    private boolean hasValue(Entry entry, @Nullable Object value) {
        return entry.value == value || !(source.contents() instanceof MapCodec.Entries);
    }

    /** The value outweighs both neighbours. */
    private int likeness(Entry entry, KeyPlace place, @Nullable Object value) {
        return (hasValue(entry, value) ? 3 : 0)
                + (entry.previous.key == place.previous() ? 1 : 0)
                + (entry.next.key == place.next() ? 1 : 0);
    }

    /** Returns a copy of the collection that has these entries. */
    SavedContents<?, ?> toCopy() {
        @Nullable Object[] keys = new @Nullable Object[size];
        @Nullable Object[] values = new @Nullable Object[size];
        Entry each = end.next;
        for (int i = 0; i < size; i++, each = each.next) {
            keys[i] = each.key;
            values[i] = each.value;
            isInDoubt |= each.isMisplaced;
        }
        return source.with(source.contents() instanceof MapCodec.Entries ? new MapCodec.Entries(keys, values) : keys);
    }
}
