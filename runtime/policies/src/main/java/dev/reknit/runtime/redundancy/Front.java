package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Detour;
import dev.reknit.runtime.redundancy.Rotation.Slot;
import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.repeat.FirstAttempts;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import org.jspecify.annotations.Nullable;

/**
 * The proxy in a redundant field. Its subclasses are generated, one for each field, and implement the field's interface: a
 * call asks {@link #first} for an instance, and calls it directly. Successful calls therefore allocate nothing.
 * All other cases are delegated to the group.
 *
 * <pre>{@code
 * long get(long key) {
 *     Object slot = first();
 *     if (slot == null) {
 *         return (Long) call(3, new Object[] {key});
 *     }
 *     long result;
 *     try {
 *         result = ((Store) reknit$instance(slot)).get(key);    // object results go to reknit$check
 *     } catch (Throwable failure) {
 *         return (Long) failed(slot, failure, 3, new Object[] {key});
 *     }
 *     succeeded(slot);
 *     return result;
 * }
 * }</pre>
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public abstract class Front {
    final Group group;
    private final Method[] methods;

    /**
     * For the generated subclass.
     *
     * @param group the group, which the subclass cannot name
     * @param methods the methods of the interface by their numbers
     */
    protected Front(Object group, Method[] methods) {
        this.group = (Group) group;
        this.methods = methods;
    }

    /** Returns the slot of the member for a direct call; null if the group has to make the call. */
    protected final @Nullable Object first() {
        return group.first();
    }

    /**
     * Begins the attempt, and returns the member in the given slot. The prefix of this method's name avoids a clash
     * with a method of the interface.
     */
    protected final Object reknit$instance(Object slot) {
        FirstAttempts marked = marks(slot);
        if (marked != null && !marked.enter()) {
            throw Detour.TAKEN;
        }
        return ((Slot) slot).instance();
    }

    private static @Nullable FirstAttempts marks(Object slot) {
        return AttemptMark.isUsed() ? ((Slot) slot).plan().firstAttempts() : null;
    }

    /**
     * Throws an exception unless the result is classified as an answer. The generated method passes that exception to
     * {@link #failed}.
     */
    protected final void reknit$check(@Nullable Object result, Object slot, int method) {
        FieldPlan plan = ((Slot) slot).plan();
        plan.checkResult(methods[method], result);
        if (plan.inspectsResults()
                && !plan.target(methods[method])
                        .classification()
                        .verdict(group.owner(), result, null)
                        .isAnswer()) {
            throw new FailedResult(result);
        }
    }

    /** Records that the direct call of a slot has succeeded. */
    protected final void succeeded(Object slot) {
        FirstAttempts marked = marks(slot);
        if (marked != null) {
            marked.leave();
        }
        group.succeeded((Slot) slot);
    }

    /** Fails over to the other members after the direct call of a slot has failed. */
    protected final @Nullable Object failed(Object slot, Throwable failure, int method, @Nullable Object[] arguments) {
        try {
            PoolCall call = group.resume((Slot) slot, methods[method], arguments);
            return failure instanceof FailedResult failed ? call.returned(failed.result) : call.failed(failure);
        } catch (Throwable end) {
            throw thrown(end, methods[method]);
        }
    }

    /** Makes a call through the group. */
    protected final @Nullable Object call(int method, @Nullable Object[] arguments) {
        try {
            return group.call(methods[method], arguments);
        } catch (Throwable end) {
            throw thrown(end, methods[method]);
        }
    }

    /** Wraps a checked exception that the method does not declare, as a JDK proxy does. */
    private static RuntimeException thrown(Throwable end, Method method) {
        if (end instanceof RuntimeException || end instanceof Error) {
            throw Front.<RuntimeException>sneaky(end);
        }
        for (Class<?> each : method.getExceptionTypes()) {
            if (each.isInstance(end)) {
                throw Front.<RuntimeException>sneaky(end);
            }
        }
        return new UndeclaredThrowableException(end);
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> T sneaky(Throwable failure) throws T {
        throw (T) failure;
    }

    @Override
    public final boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public final int hashCode() {
        return System.identityHashCode(this);
    }

    @Override
    public final String toString() {
        return group.toString();
    }

    /** Carries a result to the handler of the generated method. */
    private static final class FailedResult extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient @Nullable Object result;

        FailedResult(@Nullable Object result) {
            super(null, null, false, false);
            this.result = result;
        }
    }
}
