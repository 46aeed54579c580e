package dev.reknit.runtime.state.collections;

import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.HashMap;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The undo entries of a {@link LinkedHashTable}. */
@SuppressWarnings("NullAway") // null may be a key and a value
abstract class ChainUndo extends CollectionUndo {
    private static final Undo ABSENT = new Absent();
    private static final Undo PRESENT = new Present();
    private static final Undo VALUE = new Present(); // The entry keeps its position.
    private static final Undo ORPHAN = new Orphan();
    private static final Undo CLEARED = new Cleared();

    /** Logs that a key is absent. */
    static <K> void logAbsent(LinkedHashTable<K, ?> chain, K key, UndoLog log) {
        log.beginEntry(2, 0);
        log.put(chain);
        log.put(key);
        log.endChange(ABSENT);
    }

    /** Logs an entry, its value and its position. */
    static <K, V> void logPresent(LinkedHashTable<K, V> chain, Link<K, V> link, boolean mayMove, UndoLog log) {
        log.beginEntry(4, 0);
        log.put(chain);
        log.put(link);
        log.put(link.value);
        log.put(link.after);
        log.endChange(mayMove ? PRESENT : VALUE);
    }

    /** Logs the value of an entry that was removed from its map. */
    static void logDetached(Link<?, ?> link, UndoLog log) {
        log.beginEntry(2, 0);
        log.put(link);
        log.put(link.value);
        log.endEntry(ORPHAN);
    }

    /** Logs the whole table, before it is cleared. */
    static <K, V> void logAll(
            LinkedHashTable<K, V> chain,
            HashMap<K, Link<K, V>> table,
            @Nullable Link<K, V> head,
            @Nullable Link<K, V> tail,
            UndoLog log) {
        log.beginEntry(4, 0);
        log.put(chain);
        log.put(table);
        log.put(head);
        log.put(tail);
        log.endChange(CLEARED);
    }

    @SuppressWarnings("unchecked")
    private static LinkedHashTable<@Nullable Object, @Nullable Object> takeTable(UndoLog log) {
        return (LinkedHashTable<@Nullable Object, @Nullable Object>) Objects.requireNonNull(log.takeReference());
    }

    @SuppressWarnings("unchecked")
    private static @Nullable Link<@Nullable Object, @Nullable Object> takeLink(UndoLog log) {
        return (@Nullable Link<@Nullable Object, @Nullable Object>) log.takeReference();
    }

    /** Returns the changed collection, given the undo entry's first and last reference; this if unknown. */
    @Override
    protected @Nullable Object changed(@Nullable Object first, @Nullable Object last) {
        return first instanceof LinkedHashTable<?, ?> chain ? chain.collection() : this;
    }

    @Override
    protected boolean hasCurrentValue() {
        return this instanceof Absent || this instanceof Present;
    }

    @Override
    protected long turn(@Nullable Object first, @Nullable Object last) {
        return ((WriteTurn) Objects.requireNonNull(first)).turn;
    }

    @Override
    public String toString() {
        return "an entry of a LinkedHashMap or LinkedHashSet";
    }

    private static final class Absent extends ChainUndo {
        @Override
        protected @Nullable Object currentValue(UndoLog log) {
            Object key = log.takeReference();
            Link<?, ?> link = takeTable(log).find(key);
            return inserted(link != null, link == null ? null : link.value);
        }

        @Override
        protected @Nullable Object location(UndoLog log) {
            return log.takeReference();
        }

        @Override
        protected void undo(UndoLog log) {
            Object key = log.takeReference();
            takeTable(log).drop(key);
        }
    }

    private static final class Present extends ChainUndo {
        @Override
        protected @Nullable Object currentValue(UndoLog log) {
            log.takeReference(); // The successor.
            Object old = log.takeReference();
            Object key = Objects.requireNonNull(takeLink(log)).key;
            Link<?, ?> link = takeTable(log).find(key);
            return replaced(old, link != null, link == null ? null : link.value);
        }

        @Override
        protected @Nullable Undo repeatsAs() {
            return this == VALUE ? this : null;
        }

        @Override
        protected @Nullable Object location(UndoLog log) {
            log.takeReference(); // The successor.
            log.takeReference(); // The value.
            return Objects.requireNonNull(takeLink(log)).key;
        }

        @Override
        protected void undo(UndoLog log) {
            Link<@Nullable Object, @Nullable Object> successor = takeLink(log);
            Object value = log.takeReference();
            Link<@Nullable Object, @Nullable Object> link = Objects.requireNonNull(takeLink(log));
            takeTable(log).restore(link, value, successor);
        }
    }

    private static final class Orphan extends ChainUndo {
        @Override
        protected void undo(UndoLog log) {
            Object value = log.takeReference();
            Objects.requireNonNull(takeLink(log)).value = value;
        }

        /** Returns false: a removed entry belongs to no map, so a commit has nothing to save for it. */
        @Override
        protected boolean isAboutState() {
            return false;
        }
    }

    private static final class Cleared extends ChainUndo {
        @SuppressWarnings("unchecked")
        @Override
        protected void undo(UndoLog log) {
            Link<@Nullable Object, @Nullable Object> tail = takeLink(log);
            Link<@Nullable Object, @Nullable Object> head = takeLink(log);
            Object table = Objects.requireNonNull(log.takeReference());
            takeTable(log)
                    .restore((HashMap<@Nullable Object, Link<@Nullable Object, @Nullable Object>>) table, head, tail);
        }
    }
}
