package dev.reknit.runtime.state;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the undo log from growing while one scope writes the same keys or elements again and again. Once the scope has
 * logged about twice as many writes as a collection has elements, this class remembers the locations in that
 * collection, and drops each further entry for one of them. Shorter calls pay nothing for that.
 */
final class RepeatedWrites {
    /** The number of references in a scope's entries from which repetitions are dropped. */
    static final int MIN_REFERENCES = 8192;

    private static final int REFERENCES_PER_TABLE = 512;
    private static final int REFERENCES_PER_ELEMENT = 8;

    private final UndoLog log;
    private final int start;

    /** The stamp for which the entries count. After a nested journaled call, the journal needs new ones. */
    final long stamp;

    /** The position of the entry for each location, by collection. */
    private final Map<Object, Map<Location, Integer>> logged = new IdentityHashMap<>();

    private record Location(Undo kind, @Nullable Object key) {}

    RepeatedWrites(UndoLog log, int start, long stamp) {
        this.log = log;
        this.start = start;
        this.stamp = stamp;
    }

    /** Drops the repetitions among the entries from a position on, which are the newest of the scope. */
    void dropFrom(int position) {
        List<EntryCursor> entries = new ArrayList<>();
        for (EntryCursor entry = new EntryCursor(log, position); entry.next(); ) {
            entries.add(entry.copy());
        }
        BitSet repeated = new BitSet();
        for (int i = entries.size() - 1; i >= 0; i--) {
            repeated.set(i, entries.get(i).undo() == EntryStack.NOTHING || isRepeated(entries.get(i)));
        }
        for (int i = repeated.nextSetBit(0); i >= 0; i = repeated.nextSetBit(i + 1)) {
            entries.get(i).drop();
        }
    }

    void dropLast() {
        EntryCursor entry = new EntryCursor(log, start);
        if (entry.next() && isRepeated(entry)) {
            entry.drop();
        }
    }

    private boolean isRepeated(EntryCursor entry) {
        Object collection = entry.target();
        if (collection == null || !(collection instanceof TrackedCollection || entry.undo() == TransientLog.FIELD)) {
            return false;
        }
        Undo kind = entry.undo().repeatsAs();
        Map<Location, Integer> positions = logged.isEmpty() ? null : logged.get(collection);
        if (kind == null) { // The entry moves elements, or depends on the exact contents.
            if (positions != null) {
                logged.remove(collection);
            }
            return false;
        }
        if (positions == null) {
            // A call that writes many small collections once each would pay for a table per collection.
            if (log.endPosition() - start
                    < (long) REFERENCES_PER_ELEMENT * size(collection) + (long) logged.size() * REFERENCES_PER_TABLE) {
                return false;
            }
            positions = new HashMap<>();
            logged.put(collection, positions);
        }
        Location location = new Location(kind, entry.key());
        Integer older = positions.get(location);
        if (older != null
                && !log.threads.needsRepeatedWrites()
                && entry.undo().mergeInto(log.references, older, entry.position())) {
            return true;
        }
        positions.put(location, entry.position());
        return false;
    }

    private static int size(Object collection) {
        if (!(collection instanceof TrackedCollection)) {
            return 1; // The holder of a transient field.
        }
        return collection instanceof Map<?, ?> map
                ? map.size()
                : collection instanceof Collection<?> all ? all.size() : ((BitSet) collection).length();
    }
}
