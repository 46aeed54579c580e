package dev.reknit.runtime.context;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Carries the mapped diagnostic context of the SLF4J that a class loader sees. That need not be one the runtime sees: with
 * the agent, it is on the boot path. So nothing here links to SLF4J.
 */
final class ReflectiveMdcCarrier implements ContextCarrier {
    private static final String MDC = "org.slf4j.MDC";

    private final MethodHandle copy;
    private final MethodHandle set;
    private final MethodHandle clear;

    private ReflectiveMdcCarrier(Class<?> mdc) throws ReflectiveOperationException {
        Lookup lookup = MethodHandles.publicLookup();
        copy = lookup.findStatic(mdc, "getCopyOfContextMap", MethodType.methodType(Map.class));
        set = lookup.findStatic(mdc, "setContextMap", MethodType.methodType(void.class, Map.class));
        clear = lookup.findStatic(mdc, "clear", MethodType.methodType(void.class));
    }

    /** The carrier of what a class loader sees; empty if that is no SLF4J, or one without a context. */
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
        return () -> {
            Map<String, String> before = current();
            put(captured);
            return () -> put(before);
        };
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
