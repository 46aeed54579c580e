package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.SlowPathSignal;
import dev.reknit.runtime.redundancy.Rotation.Slot;
import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.repeat.FirstAttempts;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import org.jspecify.annotations.Nullable;

/**
 * The proxy in a redundant field. Its subclasses are generated, one for each field, and implement the field's
 * interface. A call asks {@link #first} for a <i>slot</i>, which holds one member of the pool, and calls that member
 * directly. Successful calls therefore allocate nothing. All other cases are delegated to the {@code Group}, which
 * manages the members. The method with the number 3 would be generated as:
 *
 * <pre>{@code
 * long get(long key) {
 *     Object slot = first();
 *     if (slot == null) {
 *         return (Long) call(3, new Object[] {key});
 *     }
 *     long stamp = reknit$begin(slot);
 *     long result;
 *     try {
 *         result = ((Store) reknit$instance(slot)).get(key);    // object results go to reknit$check
 *     } catch (Throwable failure) {
 *         return (Long) failed(slot, stamp, failure, 3, new Object[] {key});
 *     }
 *     succeeded(slot, stamp);
 *     return result;
 * }
 * }</pre>
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public abstract class PoolProxy {
    final Group group;
    private final Method[] methods;

    /**
     * For the generated subclass.
     *
     * @param group the group, which the subclass cannot name
     * @param methods the methods of the interface by their numbers
     */
    protected PoolProxy(Object group, Method[] methods) {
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
     *
     * @throws SlowPathSignal if the call must leave the fast path, to check the attempt marks first; the generated
     *     method passes the signal to {@link #failed}
     */
    protected final Object reknit$instance(Object slot) {
        FirstAttempts attempts = firstAttempts(slot);
        if (attempts != null && !attempts.enter()) {
            throw SlowPathSignal.TAKEN;
        }
        return ((Slot) slot).instance();
    }

    /** Returns the stamp by which the meters time the direct call of a slot. */
    protected final long reknit$begin(Object slot) {
        return ((Slot) slot).record().beginCall(((Slot) slot).plan());
    }

    /** Returns what maintains the pool's {@link AttemptMark}s; null while no method in this process sets such marks. */
    private static @Nullable FirstAttempts firstAttempts(Object slot) {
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
    protected final void succeeded(Object slot, long stamp) {
        FirstAttempts attempts = firstAttempts(slot);
        if (attempts != null) {
            attempts.leave();
        }
        group.succeeded((Slot) slot, stamp);
    }

    /** Fails over to the other members after the direct call of a slot has failed. */
    protected final @Nullable Object failed(
            Object slot, long stamp, Throwable failure, int method, @Nullable Object[] arguments) {
        try {
            PoolCall call = group.resume((Slot) slot, stamp, methods[method], arguments);
            return failure instanceof FailedResult failed ? call.returned(failed.result) : call.failed(failure);
        } catch (Throwable thrown) {
            throw rethrowOrWrap(thrown, methods[method]);
        }
    }

    /** Makes a call through the group. */
    protected final @Nullable Object call(int method, @Nullable Object[] arguments) {
        try {
            return group.call(methods[method], arguments);
        } catch (Throwable thrown) {
            throw rethrowOrWrap(thrown, methods[method]);
        }
    }

    /** Rethrows an exception that the method may throw. Wraps any other, as a JDK proxy does. */
    private static RuntimeException rethrowOrWrap(Throwable thrown, Method method) {
        if (thrown instanceof RuntimeException || thrown instanceof Error) {
            throw PoolProxy.<RuntimeException>sneaky(thrown);
        }
        for (Class<?> each : method.getExceptionTypes()) {
            if (each.isInstance(thrown)) {
                throw PoolProxy.<RuntimeException>sneaky(thrown);
            }
        }
        return new UndeclaredThrowableException(thrown);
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
