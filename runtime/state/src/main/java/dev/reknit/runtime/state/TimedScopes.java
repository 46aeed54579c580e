package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.internal.KeptChanges;
import dev.reknit.runtime.internal.Unloading;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records whether the scope of a method with a timeout has ended with changes. Every such scope is examined, since the
 * time may run out after it has ended, as during the commit of a shared store. Thread-safe.
 */
final class TimedScopes extends KeptChanges {
    private static final ThreadLocal<Last> LAST = Unloading.threadLocal(Last::new);

    static {
        install(new TimedScopes());
    }

    private TimedScopes() {}

    /** Records the end of a scope. Allocates nothing, unless the scope has copied objects. Does not throw. */
    static void ending(Method method, LogScope scope, boolean isRolledBack) {
        try {
            Last last = LAST.get();
            if (!isRolledBack && hasChanges(scope, last.writes)) {
                last.keptBy = method;
            } else if (method.equals(last.keptBy)) {
                last.keptBy = null;
            }
        } catch (VirtualMachineError exhausted) {
            // Ignored, since the scope must end.
        }
    }

    @Override
    protected @Nullable Method keptBy() {
        return LAST.get().keptBy;
    }

    @Override
    protected void keptBy(Method method) {
        LAST.get().keptBy = method;
    }

    @Override
    protected boolean isInTransaction() {
        return HeldLocks.current() != null;
    }

    /**
     * Returns whether a scope has changed state. The log also has the writes to temporary objects, such as the list
     * that a query builds. Distinguishing them takes a search, which is made only if the call is late already, and its
     * receiver is the only state that it can reach.
     */
    private static boolean hasChanges(LogScope scope, Writes writes) {
        Object self = scope.receiver();
        try {
            if (scope.hasChangedTouchedPart()) {
                return true;
            }
            if (self == null
                    || scope.hasCalledOthers()
                    || !Environment.current().watch().isOverdue()
                    || takesObjects(scope)) {
                return writes.findsAny(scope);
            }
            Set<Object> written = Collections.newSetFromMap(new IdentityHashMap<>());
            return new Writes(written).findsAny(scope)
                    && (written.stream().anyMatch(Undo.class::isInstance) || PathSearch.mayReach(self, written));
        } catch (RuntimeException incomparable) {
            return true;
        }
    }

    private static boolean takesObjects(LogScope scope) {
        return !Arrays.stream(
                        Objects.requireNonNull(scope.plan).method().method().getParameterTypes())
                .allMatch(each -> each.isPrimitive() || CopyRules.isValueType(each));
    }

    /** The record of one thread. */
    private static final class Last {
        final Writes writes = new Writes(null);

        @Nullable
        Method keptBy;
    }

    /** Finds the writes of a scope. An object that was copied as a precaution counts only if it has changed. */
    private static final class Writes implements ChangedObjects {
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
