package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.internal.KeptChanges;
import dev.reknit.runtime.internal.Unloading;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records whether the scope of a method with a timeout has ended with changes, so that the timeout can ask whether a
 * late attempt has changed state. Every such scope is examined, since the time may run out after it has ended, as
 * during the commit of a shared store. Thread-safe: each thread has its own {@link Outcome}.
 *
 * <p>The undo log also has the writes to temporary objects, such as the list that a query builds. Telling them from
 * changes of state takes a search, which is made only if the call is late already. It has two steps, because a scope
 * does not know its arguments:
 *
 * <ol>
 *   <li>When the scope ends, {@link #ending} searches the receivers of the call and of its nested calls for the written
 *       objects. If it finds none, it notes them as possibly temporary.
 *   <li>When the timeout asks, {@link #areKeptBy} searches the arguments for those objects.
 * </ol>
 *
 * <p>A search that cannot tell counts as a change, unless the receiver is durable and can tell from its own parts.
 */
final class TimedScopes extends KeptChanges {
    private static final ThreadLocal<Outcome> LAST = Unloading.threadLocal(Outcome::new);

    static {
        install(new TimedScopes());
    }

    private TimedScopes() {}

    /** Records the end of a scope. Allocates nothing, unless it has copied objects or is late. Does not throw. */
    static void ending(WeakReference<Method> method, LogScope scope, boolean isRolledBack) {
        try {
            Outcome last = LAST.get();
            List<WeakReference<Object>> earlierTemporary = last.maybeTemporary;
            last.maybeTemporary = null;
            if (!isRolledBack && mayHaveChanges(scope, last)) {
                last.keptBy = method;
            } else if (last.keptBy != null && Objects.equals(method.get(), last.keptBy.get())) {
                last.keptBy = null; // The changes of an earlier attempt are not those of this one.
            } else {
                last.maybeTemporary = earlierTemporary; // Any record is about another method, and stays.
            }
        } catch (VirtualMachineError exhausted) {
            // Ignored, since the scope must end.
        }
    }

    /** Returns whether a scope has written anything. In a late call, also notes the writes that may be temporary. */
    private static boolean mayHaveChanges(LogScope scope, Outcome last) {
        Object self = scope.receiver();
        try {
            if (scope.hasChangedTouchedPart()) {
                return true;
            }
            if (self == null || !Environment.current().watch().isOverdue()) {
                return last.writes.findsAny(scope);
            }
            Set<Object> written = Collections.newSetFromMap(new IdentityHashMap<>());
            if (!new Writes(written).findsAny(scope)) {
                return false;
            }
            if (areOutsideOfReceivers(written, scope, self)) {
                last.maybeTemporary = written.stream().map(WeakReference::new).toList();
            }
            return true;
        } catch (RuntimeException incomparable) {
            return true;
        }
    }

    private static boolean areOutsideOfReceivers(Set<Object> written, LogScope scope, Object self) {
        // An Undo in the set stands for a changed object that its entry cannot identify.
        boolean areAllIdentified = written.stream().noneMatch(Undo.class::isInstance);
        return areAllIdentified
                && !hasChangedReceiver(scope, self, written)
                && !scope.others().mayReach(written);
    }

    /** Searches the receiver. If that cannot tell, a durable object still knows its parts, however many they are. */
    private static boolean hasChangedReceiver(LogScope scope, Object self, Set<Object> written) {
        Boolean found = PathSearch.reaches(self, written::contains);
        if (found != null) {
            return found;
        }
        CommitListener listener = scope.listener();
        return listener == null || listener.keeper() == null || listener.isReplicated() || scope.hasChangedReceiver();
    }

    @Override
    protected boolean areKeptBy(Method method, @Nullable Object[] arguments) {
        Outcome last = LAST.get();
        if (last.keptBy == null || !method.equals(last.keptBy.get())) {
            return false;
        }
        if (last.maybeTemporary == null) {
            return true;
        }
        Set<Object> written = Collections.newSetFromMap(new IdentityHashMap<>());
        last.maybeTemporary.forEach(each -> written.add(each.get()));
        Object[] roots = Arrays.stream(arguments).filter(Objects::nonNull).toArray();
        Boolean found = PathSearch.reaches(roots, each -> written.contains(each) || isOpaque(each));
        return found == null || found; // Null if the search cannot tell.
    }

    /** Returns whether an object can change others that a search does not find, as a callback or a view does. */
    private static boolean isOpaque(Object object) {
        Class<?> type = object.getClass();
        Class<?> host = type.getNestHost();
        boolean isView = host != type && (Map.class.isAssignableFrom(host) || Collection.class.isAssignableFrom(host));
        return isView || type.isHidden() || PartLayout.of(object).role() == PartLayout.Role.CURSOR;
    }

    @Override
    protected void keptBy(Method method) {
        Outcome last = LAST.get();
        last.keptBy = new WeakReference<>(method);
        last.maybeTemporary = null;
    }

    @Override
    protected boolean isInTransaction() {
        return HeldLocks.current() != null;
    }

    /** The last changes of one thread. Its references are weak, so that a pooled thread retains no class loader. */
    private static final class Outcome {
        final Writes writes = new Writes(null);

        /** The method whose attempt has last ended with writes. */
        @Nullable
        WeakReference<Method> keptBy;

        /** The written objects, if they are temporary unless they belong to an argument; otherwise null. */
        @Nullable
        List<WeakReference<Object>> maybeTemporary;
    }

    /** Finds the writes of a scope. An object that was copied as a precaution counts only if it has changed. */
    private static final class Writes implements ChangedObjects {
        /** Collects the written objects; null to find out only whether there are any. */
        private final @Nullable Set<Object> objects;

        private boolean found;

        Writes(@Nullable Set<Object> objects) {
            this.objects = objects;
        }

        boolean findsAny(LogScope scope) {
            found = false;
            scope.log.changedSince(scope.start(), this);
            return found;
        }

        @Override
        public void changed(Object object) {
            found = true;
            if (objects != null) {
                objects.add(object);
            }
        }

        @Override
        public void changed(Object collection, @Nullable Object key) {
            changed(collection);
        }

        @Override
        public void touchedUnknown() {
            changed(TouchUndo.POSSIBLE_PART);
        }

        @Override
        public void copied(Several all) {
            if (!found || objects != null) {
                all.forEachChanged(this::changed);
            }
        }

        @Override
        public void copiedArray(Object array, Object before) {
            if (!Objects.deepEquals(array, before)) {
                changed(array);
            }
        }
    }
}
