package dev.reknit.runtime.context;

import dev.reknit.runtime.context.ContextCarrier.Captured;
import dev.reknit.runtime.context.ContextCarrier.Restored;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.List;

/**
 * Binds the caller's {@code ScopedValue}s in attempts on other threads. Register a subclass as a {@link ContextCarrier}
 * service:
 *
 * <pre>{@code
 * public class RequestValues extends ScopedValueCarrier {
 *     public RequestValues() {
 *         super(Request.TENANT, Request.USER);
 *     }
 * }
 * }</pre>
 *
 * <p>An abandoned attempt can outlive the caller's scope, so carry only values that stay valid after it.
 *
 * @apiNote SPI, for authors of extensions.
 */
public abstract class ScopedValueCarrier implements ContextCarrier {
    private static final String TYPE = "java.lang.ScopedValue";

    private final List<Object> values;
    private final MethodHandle isBound;
    private final MethodHandle get;
    private final MethodHandle where;
    private final MethodHandle run;

    /**
     * Creates a carrier.
     *
     * @param scopedValues declared as objects, because Reknit also runs on Java 17
     * @throws IllegalArgumentException if one is not a {@code ScopedValue}, or this Java version has none
     */
    protected ScopedValueCarrier(Object... scopedValues) {
        values = List.of(scopedValues);
        for (Object each : values) {
            if (!each.getClass().getName().equals(TYPE)) {
                throw new IllegalArgumentException(
                        "Cannot carry a " + each.getClass().getName() + "; allowed: " + TYPE);
            }
        }
        try {
            Class<?> type = Class.forName(TYPE);
            MethodHandles.Lookup lookup = MethodHandles.publicLookup();
            isBound = lookup.unreflect(type.getMethod("isBound"));
            get = lookup.unreflect(type.getMethod("get"));
            where = lookup.unreflect(type.getMethod("where", type, Object.class));
            run = lookup.unreflect(where.type().returnType().getMethod("run", Runnable.class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("This Java version has no scoped values. Use Java 25 or newer", e);
        }
    }

    @Override
    public final Captured capture() {
        List<Object> bindings = new ArrayList<>();
        for (Object each : values) {
            if ((Boolean) invoke(isBound, each)) {
                bindings.add(invoke(where, each, invoke(get, each)));
            }
        }
        return bindings.isEmpty() ? Captured.NOTHING : new Bound(bindings, run);
    }

    private record Bound(List<Object> bindings, MethodHandle run) implements Captured {
        @Override
        public Restored restore() {
            return () -> {};
        }

        @Override
        public Runnable wrap(Runnable task) {
            Runnable wrapped = task;
            for (Object each : bindings) {
                Runnable inner = wrapped;
                wrapped = () -> invoke(run, each, inner);
            }
            return wrapped;
        }
    }

    /**
     * Invokes a method handle, and rethrows the exception of an attempt unchanged, even if it is a checked exception.
     */
    @SuppressWarnings("unchecked")
    private static <X extends Throwable> Object invoke(MethodHandle method, Object... arguments) throws X {
        try {
            return method.invokeWithArguments(arguments);
        } catch (Throwable failure) {
            throw (X) failure;
        }
    }
}
