package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.internal.LateAttemptChanges;
import dev.reknit.runtime.internal.Unloading;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.copy.PathSearch;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.BitSet;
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
 * <p>A search that cannot tell, as in a very large graph, returns null. That counts as a change, unless the receiver is
 * durable and can tell from its own parts. A late call's
 * {@link RevertedWrites} do not count at all.
 *
 * <p>The policies cannot depend on this module. They call the static methods of the superclass, which delegate to the
 * instance that is installed here. A method has <i>kept</i> changes if they were not rolled back.
 */
final class TimedScopes extends LateAttemptChanges {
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
            last.maybeTemporary = null; // examineWrites may set it for this scope.
            boolean hasKeptWrites = !isRolledBack && examineWrites(scope, last);
            if (hasKeptWrites) {
                // This attempt has kept writes, and replaces the outcome.
                last.changedBy = method;
            } else if (last.changedBy != null && Objects.equals(method.get(), last.changedBy.get())) {
                // It has kept none, and the outcome is that of an earlier attempt of the same method.
                last.changedBy = null;
            } else {
                // It has kept none, and any outcome is that of another method, which stays as it was.
                last.maybeTemporary = earlierTemporary;
            }
        } catch (VirtualMachineError exhausted) {
            // Ignored, since the scope must end.
        }
    }

    /**
     * Returns whether a scope has written anything. In a late call whose receivers contain none of the written objects,
     * it also stores those objects in {@code last.maybeTemporary}.
     */
    private static boolean examineWrites(LogScope scope, Outcome last) {
        Object self = scope.receiver();
        try {
            if (scope.hasChangedTouchedPart()) {
                return true;
            }
            if (self == null || !Environment.current().watch().isOverdue()) {
                return last.writes.findsAny(scope, /* skipped= */ null);
            }
            Set<Object> written = Collections.newSetFromMap(new IdentityHashMap<>());
            Writes writes = new Writes(written);
            if (!writes.findsAny(scope, RevertedWrites.of(scope))) {
                return false;
            }
            if (writes.hasPossiblePart && PathSearch.reaches(self, written::contains) == null) {
                return true;
            }
            if (areOutsideOfReceivers(written, scope, self)) {
                last.maybeTemporary = written.stream().map(WeakReference::new).toList();
            }
            return true;
        } catch (RuntimeException | VirtualMachineError incomparable) {
            return true;
        }
    }

    private static boolean areOutsideOfReceivers(Set<Object> written, LogScope scope, Object self) {
        // An Undo in the set stands for a changed object that its entry cannot identify.
        boolean areAllIdentified = written.stream().noneMatch(Undo.class::isInstance);
        return areAllIdentified
                && !mayBeInReceiver(scope, self, written)
                && !scope.others().mayReach(written);
    }

    /** Returns false only if no written object is the receiver or one of its parts. */
    private static boolean mayBeInReceiver(LogScope scope, Object self, Set<Object> written) {
        Boolean found = PathSearch.reaches(self, written::contains);
        if (found != null) {
            return found;
        }
        // The search cannot tell. A durable object knows its parts, however many they are, but the listener of a
        // replicated object does not answer that question.
        CommitListener listener = scope.listener();
        boolean knowsItsParts = listener != null && listener.changeTracker() != null && !listener.isReplicated();
        return !knowsItsParts || scope.hasChangedReceiver();
    }

    /** Returns whether the attempt of a method that has just returned on this thread has kept changes of state. */
    @Override
    protected boolean areKeptBy(Method method, @Nullable Object[] arguments) {
        Outcome last = LAST.get();
        if (last.changedBy == null || !method.equals(last.changedBy.get())) {
            return false;
        }
        if (last.maybeTemporary == null) {
            return true;
        }
        Set<Object> written = Collections.newSetFromMap(new IdentityHashMap<>());
        last.maybeTemporary.forEach(each -> written.add(each.get()));
        Object[] roots = Arrays.stream(arguments).filter(Objects::nonNull).toArray();
        Boolean found = PathSearch.reaches(roots, each -> written.contains(each) || isOpaque(each));
        return found == null || found;
    }

    /** Returns whether an object can change others that a search does not find, as a callback or a view does. */
    private static boolean isOpaque(Object object) {
        Class<?> type = object.getClass();
        Class<?> host = type.getNestHost();
        boolean isView = host != type && (Map.class.isAssignableFrom(host) || Collection.class.isAssignableFrom(host));
        return isView || type.isHidden() || PartLayout.of(object).role() == PartLayout.Role.CURSOR;
    }

    /** Records that a method has kept changes outside of its own scope, through a redundant alternate. */
    @Override
    protected void keptBy(Method method) {
        Outcome last = LAST.get();
        last.changedBy = new WeakReference<>(method);
        last.maybeTemporary = null;
    }

    /** Returns whether a transaction is open, which may still roll the kept changes back. */
    @Override
    protected boolean isInTransaction() {
        return HeldLocks.current() != null;
    }

    /** The last changes of one thread. Its references are weak, so that a pooled thread retains no class loader. */
    private static final class Outcome {
        final Writes writes = new Writes(/* objects= */ null);

        /** The method whose attempt has last kept writes; null if a later attempt of it has kept none. */
        @Nullable
        WeakReference<Method> changedBy;

        /** The written objects, if they are temporary unless they belong to an argument; otherwise null. */
        @Nullable
        List<WeakReference<Object>> maybeTemporary;
    }

    /** Finds the writes of a scope. An object that was copied as a precaution counts only if it has changed. */
    private static final class Writes implements ChangedObjects {
        /** Collects the written objects; null to find out only whether there are any. */
        private final @Nullable Set<Object> objects;

        private boolean found;

        /** Whether a written object may be a part that its durable owner does not know yet. */
        boolean hasPossiblePart;

        Writes(@Nullable Set<Object> objects) {
            this.objects = objects;
        }

        boolean findsAny(LogScope scope, @Nullable BitSet skipped) {
            found = false;
            scope.log.changedSince(scope.start(), this, skipped);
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
        public void touchedUnknown(Object object) {
            hasPossiblePart = true;
            // A search of the state would not find a temporary view of it.
            changed(objects != null && PartLayout.hidesTarget(object) ? TouchUndo.POSSIBLE_PART : object);
        }

        @Override
        public void copied(UndoGroup all) {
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
