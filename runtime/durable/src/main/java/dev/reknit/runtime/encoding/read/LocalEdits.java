package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.Audit;
import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TrackedCollection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parts with unsaved changes for {@link PartReuse}, by a three-way comparison of the live part, its new
 * record, and its record in the <i>base</i>, the stored state that this process had before. Other threads may be
 * editing parts meanwhile. Used for one reload.
 */
public final class LocalEdits {
    private final ObjectTable table;
    private final StateTypes types;
    private final Map<Long, Object> objects;
    private final Set<Object> patched;
    private final Predicate<Object> reported;
    private final boolean mayKeep;

    private final Set<Object> reset = Collections.newSetFromMap(new IdentityHashMap<>(0));

    /** Set by {@link #afterFailure}. */
    boolean detachesAll;

    // PartReuse sets these four fields.

    final List<Object> detached = new ArrayList<>(0);

    /** Whether a caller keeps an edit that lacks a change of another process, and erases it if it is saved. */
    public boolean overwrites;

    /** Whether the load resets an edited part or its holder, instead of replacing it. */
    boolean resetsPart;

    /** Whether an object that seems edited has left the state, or cannot be replaced and is overwritten. */
    boolean mayLoseOther;

    /** Null once it has been used. Reading the base takes time in proportion to the state. */
    private @Nullable Supplier<@Nullable StoredGraph> baseReader;

    private @Nullable LiveComparison base;

    enum Edit {
        NONE,
        /** Only this process has changed the part, so it can stay as it is. */
        LOCAL,
        /** The part has an unsaved change that cannot stay in the state. */
        CONFLICT,
        /** The part has an unsaved change, but must take the contents of its record. */
        RESET
    }

    /**
     * @param patched the parts that an unfinished patch has written, which are no edits
     * @param reported tests whether a write to a part has been reported or found
     * @param baseReader returns the base, or null if that is not available
     * @param mayKeep false if changes may be the remains of a failed call
     */
    public LocalEdits(
            ObjectTable table,
            StateTypes types,
            Map<Long, Object> objects,
            Set<Object> patched,
            Predicate<Object> reported,
            Supplier<@Nullable StoredGraph> baseReader,
            boolean mayKeep) {
        this.table = table;
        this.types = types;
        this.objects = objects;
        this.patched = patched;
        this.reported = reported;
        this.baseReader = baseReader;
        this.mayKeep = mayKeep;
    }

    /** Reports the unsaved changes that a finished load has kept. Returns false if it may have lost others. */
    public static boolean findKept(ObjectLoader load, ObjectTable newTable, Consumer<Object> found) {
        return load.reuse != null && load.reuse.findUnsaved(newTable, found);
    }

    /**
     * Has the load replace the edited parts, since the request of a failed call may make its edit again. Those that lead
     * to the given writes are reset instead, so that a repeated call can change them, and does so only once.
     */
    public void afterFailure(List<Object> written) {
        detachesAll = true;
        Map<Object, List<Object>> holders = new IdentityHashMap<>();
        Deque<Object> pending = new ArrayDeque<>(written.isEmpty() ? List.of() : objects.values());
        pending.forEach(each -> holders.put(each, new ArrayList<>(1)));
        while (!pending.isEmpty()) {
            Object holder = pending.remove();
            boolean unused = SaveableSerializer.isOwner(holder)
                    || table.trial().write(holder, held -> {
                        if (holders.putIfAbsent(held, new ArrayList<>(1)) == null) {
                            pending.add(held);
                        }
                        Objects.requireNonNull(holders.get(held)).add(holder);
                    });
        }
        pending.addAll(written);
        for (Object next = pending.poll(); next != null; next = pending.poll()) {
            if (reset.add(next)) {
                pending.addAll(holders.getOrDefault(next, List.of()));
            }
        }
    }

    /**
     * Returns whether the load has overwritten an edit, so that no caller can save it any more.
     *
     * @param isAnyKnown whether an edit was known before the load. If not, the reload after a failed call overwrites
     *     only the writes of that call
     */
    public boolean isAnyOverwritten(boolean isAnyKnown) {
        return isAnyKnown ? resetsPart || mayLoseOther : resetsPart && mayKeep;
    }

    /** Returns the edited parts that the load has replaced, and their holders. */
    public List<Object> detached() {
        return detached;
    }

    boolean isReset(@Nullable Object part) {
        return reset.contains(part);
    }

    /**
     * Classifies a part, at most once.
     *
     * @param later has the new record, from which the part was just found to differ; null if the part cannot stay
     */
    Edit of(long number, Object part, @Nullable LiveComparison later) {
        if (patched.contains(part)) {
            return Edit.NONE;
        }
        // Comparing a view would renew the fingerprint of its collection, which is classified separately.
        boolean isWritten = reported.test(part)
                || (!Serializers.of(part).isView(part) && table.isChanged(part, /* otherwise= */ false));
        boolean canStay = later != null && mayKeep;
        if (!isWritten && !(canStay && mayHaveUnreportedWrite(number, part))) {
            return Edit.NONE;
        }
        LiveComparison earlier = base();
        if (earlier != null && later == null && !earlier.hasRecord(number)) {
            return Edit.NONE; // The object had already left the state.
        }
        if (earlier != null && later != null && canStay && later.hasSameRecord(earlier, number, part)) {
            return isReset(part) ? Edit.RESET : Edit.LOCAL;
        }
        if (!isWritten || (earlier != null && earlier.isEqual(number, part))) {
            return Edit.NONE;
        }
        return isReset(part) || (earlier != null && canStay) ? Edit.RESET : Edit.CONFLICT;
    }

    /** Returns whether another process may have changed a record since the base. */
    boolean isChangedElsewhere(long number, LiveComparison later) {
        LiveComparison earlier = base();
        return earlier == null || !later.hasSameRecord(earlier, number);
    }

    /** A barrier reports a write only after it has happened, and misses one by reflection. */
    private boolean mayHaveUnreportedWrite(long number, Object part) {
        return part instanceof TrackedCollection || (part instanceof Marked && Audit.differs(table, number, part));
    }

    private @Nullable LiveComparison base() {
        if (baseReader != null) {
            StoredGraph stored = baseReader.get();
            baseReader = null;
            base = stored == null ? null : new LiveComparison(stored, types, table, objects::get);
        }
        return base;
    }
}
