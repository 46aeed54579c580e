package dev.reknit.microprofile;

import dev.reknit.Classify;
import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.InterceptedMethod;
import dev.reknit.runtime.config.SyntheticAnnotation;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.interceptor.InvocationContext;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.faulttolerance.Asynchronous;
import org.eclipse.microprofile.faulttolerance.Bulkhead;
import org.eclipse.microprofile.faulttolerance.CircuitBreaker;
import org.eclipse.microprofile.faulttolerance.Fallback;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;
import org.eclipse.microprofile.faulttolerance.exceptions.BulkheadException;
import org.eclipse.microprofile.faulttolerance.exceptions.CircuitBreakerOpenException;
import org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A bean's method with Reknit's counterparts of its MicroProfile annotations. Thread-safe. */
final class Operation {
    /**
     * Maps each MicroProfile annotation to Reknit's counterpart, which has all of its attributes under the same names.
     */
    private static final Map<Class<?>, Class<? extends Annotation>> COUNTERPARTS = Map.of(
            Fallback.class, dev.reknit.Fallback.class,
            Retry.class, dev.reknit.Retry.class,
            CircuitBreaker.class, dev.reknit.CircuitBreaker.class,
            Timeout.class, dev.reknit.Timeout.class,
            Bulkhead.class, dev.reknit.Bulkhead.class);

    /** The largest bulkhead size that Reknit accepts. Applications write {@code Integer.MAX_VALUE} to mean no limit. */
    private static final int MAX_BULKHEAD = 1_000_000;

    private final InterceptedMethod guarded;
    private final @Nullable Recovery recovery;
    private final @Nullable Offloading offloading;

    /**
     * Configures and validates a definition.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    Operation(Definition definition, Config config, BeanManager beans) {
        Map<Class<?>, Map<String, Object>> enabled = definition.configure(config);
        if (!enabled.isEmpty() && !definition.isInterceptable()) {
            throw new IllegalArgumentException("CDI does not intercept private or static methods. Make it a"
                    + " business method, or use the woven annotations of dev.reknit");
        }
        offloading = enabled.containsKey(Asynchronous.class) ? new Offloading(definition.method(), beans) : null;
        Map<String, Object> fallback = enabled.get(Fallback.class);
        recovery = fallback == null
                ? null
                : Recovery.of(SyntheticAnnotation.of(Fallback.class, fallback), definition, beans);
        if (fallback != null && recovery != null) {
            fallback.remove("value");
            fallback.put("fallbackMethod", recovery.name());
        }
        enabled.getOrDefault(Bulkhead.class, new HashMap<>()).replaceAll(Operation::bulkheadSize);
        guarded = new InterceptedMethod(
                definition.bean(),
                definition.method(),
                offloading != null,
                counterparts(enabled),
                Operation::translate);
    }

    private static Object bulkheadSize(String attribute, Object size) {
        if ((int) size < 1) {
            throw new IllegalArgumentException("Bulkhead." + attribute + " = " + size + "; allowed: 1 or more");
        }
        return Math.min((int) size, MAX_BULKHEAD);
    }

    private static List<Annotation> counterparts(Map<Class<?>, Map<String, Object>> enabled) {
        List<Annotation> policies = new ArrayList<>();
        COUNTERPARTS.forEach((type, counterpart) -> {
            Map<String, Object> attributes = enabled.get(type);
            if (attributes != null) {
                policies.add(SyntheticAnnotation.of(counterpart, attributes));
            }
        });
        // Portable code does not expect a result that arrives after a timeout to be closed.
        policies.add(SyntheticAnnotation.of(Classify.class, Map.of("closeDiscarded", false)));
        return policies;
    }

    private static RuntimeException translate(dev.reknit.FaultToleranceException own) {
        return switch (own.policy()) {
            case "Timeout" -> new TimeoutException(own.getMessage());
            case "Bulkhead" -> new BulkheadException(own.getMessage());
            case "CircuitBreaker" -> new CircuitBreakerOpenException(own.getMessage());
            default -> own;
        };
    }

    /** Runs a call. The method's checked exceptions pass through undeclared. */
    @Nullable
    Object call(InvocationContext invocation) {
        Object result = guarded.call(new Call(invocation));
        return offloading == null
                ? result
                : offloading.forCaller((CompletableFuture<?>) Objects.requireNonNull(result));
    }

    void close() {
        guarded.close();
    }

    private final class Call implements InterceptedMethod.Call {
        private final InvocationContext invocation;

        Call(InvocationContext invocation) {
            this.invocation = invocation;
        }

        @Override
        public @Nullable Object make() throws Exception {
            return offloading == null ? invocation.proceed() : offloading.start(invocation::proceed);
        }

        @Override
        public @Nullable Object fallback(Throwable failure) throws Throwable {
            CapturedContext.Task task = () -> Objects.requireNonNull(recovery).recover(invocation, failure);
            return offloading == null ? task.run() : offloading.start(task);
        }
    }
}
