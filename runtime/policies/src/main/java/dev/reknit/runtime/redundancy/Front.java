package dev.reknit.runtime.redundancy;

import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import org.jspecify.annotations.Nullable;

/**
 * What a redundant field holds. Its subclasses are generated, one for each field, and implement the field's interface: a
 * call asks {@link #first} for an instance, and calls it directly. So calls that succeed allocate nothing. Everything
 * else is the group's.
 *
 * <pre>{@code
 * long get(long key) {
 *     Object instance = first();
 *     if (instance == null) {
 *         return (Long) call(3, new Object[] {key});
 *     }
 *     long result;
 *     try {
 *         result = ((Store) instance).get(key);
 *     } catch (Throwable failure) {
 *         return (Long) failed(instance, failure, 3, new Object[] {key});
 *     }
 *     succeeded(instance);
 *     return result;
 * }
 * }</pre>
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public abstract class Front {
    private final Group group;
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

    /** The instance that a call may go to without more ado; null if the group has to decide. */
    protected final @Nullable Object first() {
        return group.first();
    }

    /** A call of what {@link #first} gave succeeded. */
    protected final void succeeded(Object instance) {
        group.firstSucceeded(instance);
    }

    /** A call of what {@link #first} gave failed; the others are tried. */
    protected final @Nullable Object failed(
            Object instance, Throwable failure, int method, @Nullable Object[] arguments) {
        try {
            return group.firstFailed(instance, failure, methods[method], arguments);
        } catch (Throwable end) {
            throw thrown(end, methods[method]);
        }
    }

    /** Has the group make a call. */
    protected final @Nullable Object call(int method, @Nullable Object[] arguments) {
        try {
            return group.call(methods[method], arguments);
        } catch (Throwable end) {
            throw thrown(end, methods[method]);
        }
    }

    /** As a proxy of the JDK does it: a checked exception that the method does not declare is wrapped. */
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
}
