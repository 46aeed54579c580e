package dev.reknit.runtime.context;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Propagates the mapped diagnostic context of a class loader's SLF4J. It uses reflection, because the runtime may not
 * see that SLF4J: under the agent, the runtime is on the boot class path.
 */
final class ReflectiveMdcCarrier implements ContextCarrier {
    private static final String MDC = "org.slf4j.MDC";

    private final MethodHandle copy;
    private final MethodHandle set;
    private final MethodHandle clear;

    // Most threads have no map, and need no objects of their own.
    private final Restored toEmpty = () -> put(null);
    private final Captured empty = () -> swap(null);

    private ReflectiveMdcCarrier(Class<?> mdc) throws ReflectiveOperationException {
        Lookup lookup = MethodHandles.publicLookup();
        copy = lookup.findStatic(mdc, "getCopyOfContextMap", MethodType.methodType(Map.class));
        set = lookup.findStatic(mdc, "setContextMap", MethodType.methodType(void.class, Map.class));
        clear = lookup.findStatic(mdc, "clear", MethodType.methodType(void.class));
    }

    /** Returns the carrier for a class loader; empty if the loader has no SLF4J, or an SLF4J without an MDC. */
    static Optional<ContextCarrier> of(@Nullable ClassLoader loader) {
        try {
            Class<?> mdc = Class.forName(MDC, true, loader);
            return mdc.getMethod("getMDCAdapter").invoke(null) == null
                    ? Optional.empty()
                    : Optional.of(new ReflectiveMdcCarrier(mdc));
        } catch (ReflectiveOperationException | LinkageError missing) {
            return Optional.empty();
        }
    }

    @Override
    public Captured capture() {
        Map<String, String> captured = current();
        return captured == null ? empty : () -> swap(captured);
    }

    private Restored swap(@Nullable Map<String, String> captured) {
        Map<String, String> before = current();
        if (captured != null || before != null) {
            put(captured);
        }
        return before == null ? toEmpty : () -> put(before);
    }

    @SuppressWarnings("unchecked")
    private @Nullable Map<String, String> current() {
        try {
            return (Map<String, String>) copy.invokeExact();
        } catch (Throwable failure) {
            throw new IllegalStateException(failure);
        }
    }

    private void put(@Nullable Map<String, String> context) {
        try {
            if (context == null || context.isEmpty()) {
                clear.invokeExact();
            } else {
                set.invokeExact(context);
            }
        } catch (Throwable failure) {
            throw new IllegalStateException(failure);
        }
    }
}
