package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.InstanceLock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An index from each {@linkplain dev.reknit.runtime.durable part} of a large state to the places that refer to it. It
 * shows that a part has left the state, without a search for each move. Guarded by the lock of the durable object.
 *
 * <p>The index may have more places than the state, but never fewer: a query first reads the holders that have changed,
 * and then tests each place on its way from the part to the root. That test reads one entry of a hash map or a tree
 * map, and any other holder as a whole.
 */
final class Referrers {
    /** Marks a part with more than {@link #MAX_PLACES}, of which the index knows nothing. */
    private static final Place MANY = new Place(new Object(), ReferenceReader.WHOLE, null);

    private static final int MAX_PLACES = 64;

    private final Object root;
    private final ObjectTable table;
    private final ReferenceReader reader;
    private final Map<Object, Place> places = new IdentityHashMap<>();

    /** The holders that report no changes, and are read by each query. */
    private final List<Object> untracked = new ArrayList<>();

    /** The objects without a place that were saved since the last query. They may have left again. */
    private final List<Object> visitors = new ArrayList<>();

    /** The parts that have left, and whose changes are no longer reported. */
    private final Set<Object> stale = Collections.newSetFromMap(new IdentityHashMap<>());

    /** Those of them that the running query has read again. */
    private final Set<Object> reread = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Deque<Object> unread = new ArrayDeque<>();

    /** The number of places at the start. */
    private final long size;

    private long added;

    /** The number of references that the running query has tested. */
    private long tested;

    /** The changes since the last query. */
    ChangedParts changed = ChangedParts.nothing();

    private record Place(
            Object holder, Object key, @Nullable Place next) {}

    Referrers(Object root, ObjectTable table) {
        this.root = root;
        this.table = table;
        this.reader = new ReferenceReader(table);
        unread.add(root);
        readNew();
        size = added;
    }

    /** Returns false if the index lacks changes, or holds as many removed parts as a new index would cost. */
    boolean isUsable() {
        return changed.isKnown() && !reader.isIncomplete && added + visitors.size() <= 2 * size;
    }

    /**
     * Returns those of some parts that have left the state, with all objects that still lead to them, and the parts that have left with them; null if only a search can tell.
     */
    @Nullable
    Set<Object> unreachable(Collection<Object> parts) {
        changed.forEach((holder, key) -> {
            if (holder == root || places.containsKey(holder)) {
                index(holder, ReferenceReader.place(holder, key));
            }
        });
        changed = ChangedParts.nothing();
        untracked.forEach(each -> index(each, ReferenceReader.WHOLE));
        readNew();
        // A saved object must be forgotten with any part behind it, or it would return without that part.
        visitors.stream().filter(each -> !places.containsKey(each)).forEach(each -> index(each, ReferenceReader.WHOLE));
        visitors.clear();
        readNew();
        reread.clear();
        tested = 0;
        Set<Object> unreachable = Collections.newSetFromMap(new IdentityHashMap<>());
        Set<Object> met = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> candidates = new ArrayDeque<>(parts);
        // These count as unsaved too, as after a search.
        Consumer<Object> behind = each -> {
            if (places.containsKey(each) && !unreachable.contains(each) && met.add(each)) {
                candidates.add(each);
            }
        };
        for (Object next = candidates.poll(); next != null; next = candidates.poll()) {
            Set<Object> above = Collections.newSetFromMap(new IdentityHashMap<>(4));
            if (!isReachable(next, above, unreachable)) {
                unreachable.addAll(above);
                above.forEach(each -> reader.read(each, ReferenceReader.WHOLE, behind));
            }
            if (tested > 2 * added || reader.isIncomplete) {
                return null;
            }
        }
        return unreachable;
    }

    /** Notes the objects that a record or a file has saved. */
    void saved(List<Object> encoded) {
        for (int i = 0; i < encoded.size(); i++) {
            Object each = encoded.get(i);
            if (each != root && !places.containsKey(each)) {
                visitors.add(each);
            } else if (stale.remove(each)) {
                changed.changed(each);
            }
        }
    }

    /** Notes that the changes of a part are no longer reported, so that it is read again if it returns. */
    void forget(Object part) {
        if (places.containsKey(part)) {
            stale.add(part);
        }
    }

    private boolean isReachable(Object part, Set<Object> above, Set<Object> unreachable) {
        Deque<Object> pending = new ArrayDeque<>(List.of(part));
        for (Object next = pending.poll(); next != null; next = pending.poll()) {
            if (next == root) {
                return true;
            }
            boolean isNew = !unreachable.contains(next) && above.add(next);
            for (Place each = isNew ? places.get(next) : null; each != null; each = each.next) {
                if (each == MANY || tested > 2 * added) {
                    tested = 2 * added + 1;
                    return true;
                } else if (refersTo(each, next)) {
                    pending.add(each.holder);
                }
            }
        }
        return false;
    }

    private boolean refersTo(Place place, Object part) {
        boolean[] isFound = {false};
        reader.read(place.holder, place.key, each -> {
            tested++;
            isFound[0] |= each == part;
        });
        return isFound[0];
    }

    private void readNew() {
        for (Object next = unread.poll(); next != null; next = unread.poll()) {
            index(next, ReferenceReader.WHOLE);
            if (!table.reportsWrites(next) && !stale.contains(next) && mayGainReferences(next)) {
                untracked.add(next);
            }
        }
    }

    private static boolean mayGainReferences(Object object) {
        boolean isPlain = object.getClass().isArray()
                ? !(object instanceof Object[])
                : object.getClass().getClassLoader() == null
                        && (object instanceof Number || object instanceof Date || object instanceof CharSequence);
        return !isPlain && !Serializers.of(object).descriptor().isFixed();
    }

    private void index(Object holder, Object key) {
        if (key == ReferenceReader.WHOLE && ReferenceReader.hasEntries(holder)) {
            Object[] current = {key};
            Consumer<Object> toPlace = each -> add(each, holder, current[0]);
            ((Map<?, ?>) holder).forEach((each, value) -> {
                current[0] = ReferenceReader.place(holder, each);
                if (current[0] == ReferenceReader.WHOLE) {
                    reader.readValue(each, toPlace);
                }
                reader.readValue(value, toPlace);
            });
        } else {
            reader.read(holder, key, each -> add(each, holder, key));
        }
    }

    private void add(Object part, Object holder, Object key) {
        if (stale.contains(part) && reread.add(part)) {
            unread.add(part);
        }
        Place first = places.get(part);
        int count = 0;
        for (Place each = first; each != null; each = each.next, count++) {
            if (each == MANY || (each.holder == holder && each.key.equals(key))) {
                return;
            }
        }
        if (!InstanceLock.isDurable(part)) {
            added++;
            places.put(part, count == MAX_PLACES ? MANY : new Place(holder, key, first));
            if (first == null) {
                unread.add(part);
            }
        }
    }
}
