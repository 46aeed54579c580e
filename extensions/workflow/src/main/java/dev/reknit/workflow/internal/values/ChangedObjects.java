package dev.reknit.workflow.internal.values;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the execution whose step has first changed each object. Every execution of a body creates its data again,
 * so an object that two executions meet is a service. It already has the changes of the recorded steps, and a replay
 * must not make them a second time. Retains neither the objects nor the executions. Thread-safe.
 */
final class ChangedObjects {
    private static final Map<Key, Reference<Object>> EXECUTIONS = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    private ChangedObjects() {}

    /** Notes that an execution changes an object. Returns false if another execution has changed it before. */
    @SuppressWarnings("ReferenceEquality")
    static boolean claim(Object object, Object execution) {
        for (Reference<?> each = COLLECTED.poll(); each != null; each = COLLECTED.poll()) {
            EXECUTIONS.remove((Key) each);
        }
        Reference<Object> first = EXECUTIONS.putIfAbsent(new Key(object), new WeakReference<>(execution));
        return first == null || first.get() == execution;
    }

    private static final class Key extends WeakReference<Object> {
        private final int hash;

        Key(Object object) {
            super(object, COLLECTED);
            hash = System.identityHashCode(object);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            Object object = get();
            return this == other || (object != null && other instanceof Key key && key.refersTo(object));
        }

        @Override
        public int hashCode() {
            return hash;
        }
    }
}
