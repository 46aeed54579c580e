package dev.reknit.microprofile;

import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.interceptor.InvocationContext;
import org.eclipse.microprofile.faulttolerance.Fallback;
import org.jspecify.annotations.Nullable;

/** The method or handler that a {@code @Fallback} names. */
sealed interface Recovery permits MethodRecovery, HandlerRecovery {
    /**
     * Resolves a fallback.
     *
     * @throws IllegalArgumentException if it does not exist, or does not fit the guarded method
     */
    static Recovery of(Fallback fallback, Definition definition, BeanManager beans) {
        boolean byHandler = fallback.value() != Fallback.DEFAULT.class;
        if (byHandler != fallback.fallbackMethod().isEmpty()) {
            throw new IllegalArgumentException("@Fallback needs exactly one of value and fallbackMethod");
        }
        return byHandler
                ? new HandlerRecovery(fallback.value(), definition, beans)
                : new MethodRecovery(fallback.fallbackMethod(), definition);
    }

    /** Returns the name that identifies this fallback in events. */
    String name();

    /** Returns the result that replaces a failure. */
    @Nullable
    Object recover(InvocationContext invocation, Throwable failure) throws Throwable;
}
