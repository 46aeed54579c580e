package dev.reknit.runtime.state;

import static dev.reknit.runtime.state.IdentitySets.newSet;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a rollback from restoring the arrays of ephemeral fields, such as a counter. A write to an array does not show
 * the field that it came from, so the call notes its reads of ephemeral fields whose type mentions an array. Such a
 * field may also be an index into the state. So a rollback spares a changed array only if a {@link StateSearch} does
 * not find it. Each undo log has one instance, which serves one outermost call at a time.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class EphemeralArrays {
    private static final int MAX_REUSED = 16;

    /** The arrays of final fields that a search has not found. They need no second search. */
    private static final Set<Object> OUTSIDE_STATE =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** The values that were read, and whether their fields are final. */
    private IdentityHashMap<Object, Boolean> values = new IdentityHashMap<>(2);

    /** The holders of those fields, and the receivers of the calls that have read them. */
    private Set<@Nullable Object> roots = newSet();

    private @Nullable Object lastValue;

    EphemeralArrays() {}

    /** Called after a read of an ephemeral field. {@code log} is null outside of calls. */
    public static void read(Object holder, @Nullable Object value, boolean isFinal, @Nullable UndoLog log) {
        if (log != null && value != null && log.arrays().ephemeral.lastValue != value) {
            EphemeralArrays arrays = log.arrays().ephemeral;
            arrays.lastValue = value;
            arrays.values.put(value, isFinal);
            arrays.roots.add(holder);
            arrays.roots.add(log.scopes().innermost().receiver());
        }
    }

    /** Has the rollback of the innermost scope spare the arrays to which only ephemeral fields lead. */
    void spare(LogScope scope) {
        UndoLog log = scope.log;
        // Within a replayed call, the result must be that which an earlier release has produced.
        if (lastValue == null || log.scopes().isWithinReplayedCall(scope)) {
            return;
        }
        UndoLog paused = UndoLog.pause();
        try {
            Set<Object> spared = newSet();
            Set<Object> doubtful = newSet();
            for (Object each : loggedArrays(log)) {
                (OUTSIDE_STATE.contains(each) ? spared : doubtful).add(each);
            }
            if (!doubtful.isEmpty()) {
                for (int i = 0; i < log.depth(); i++) {
                    roots.add(log.scope(i).receiver());
                }
                LibraryParts.searchFor(doubtful, log).removeReachable(roots);
                doubtful.stream()
                        .filter(each -> values.getOrDefault(each, false))
                        .forEach(OUTSIDE_STATE::add);
                spared.addAll(doubtful);
            }
            log.rollback().spared.addAll(spared);
        } catch (RuntimeException | LinkageError | VirtualMachineError unreadable) {
            // The rollback must run, and then restores those arrays too.
        } finally {
            UndoLog.resume(paused);
        }
    }

    /** Returns the logged arrays among the values, and within their arrays and collections. */
    private Set<Object> loggedArrays(UndoLog log) {
        Set<Object> logged = newSet();
        Set<Object> seen = newSet();
        Deque<Object> pending = new ArrayDeque<>(values.keySet());
        for (Object next = pending.poll(); next != null; next = pending.poll()) {
            if (log.arrays().isLogged(next)) {
                logged.add(next);
            }
            if (next instanceof Object[] || isCollection(next)) {
                CarriedObjects.forEachReferenced(next, each -> {
                    if (each != null && (each.getClass().isArray() || isCollection(each)) && seen.add(each)) {
                        pending.add(each);
                    }
                });
            }
        }
        return logged;
    }

    private static boolean isCollection(Object object) {
        return object instanceof Collection || object instanceof Map;
    }

    /** Drops all references, after the outermost scope. */
    void clear() {
        if (lastValue == null) {
            return;
        }
        lastValue = null;
        if (values.size() > MAX_REUSED || roots.size() > MAX_REUSED) {
            values = new IdentityHashMap<>(2);
            roots = newSet();
        } else {
            values.clear();
            roots.clear();
        }
    }
}
