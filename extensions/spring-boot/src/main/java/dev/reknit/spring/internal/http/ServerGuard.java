package dev.reknit.spring.internal.http;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.PolicySettings;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.runtime.config.Overrides;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.internal.ResilientParts;
import dev.reknit.runtime.time.Nanos;
import dev.reknit.spring.ReknitHttp;
import dev.reknit.spring.internal.settings.HttpSettings;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * {@link Resilient} with {@link HttpFailures}, for one kind of request to one server. All guards of a server have the
 * same name, and therefore the same breaker, limit and meters.
 *
 * @param timeoutNanos how long an attempt may take, and how long a response body may be silent; 0 for no limit
 * @param streamNanos how long an upload or an event stream may be silent; 0 for no limit
 * @param isUpload whether only silence ends an attempt, and not its duration
 * @param isDisabled whether the settings disable all policies
 * @param isUnlimited whether not even the deadline of an enclosing call ends a request
 * @param isThrottled whether the {@link RetryThrottle} applies
 * @param isDeclaredIdempotent whether the request or the settings say so, and not only the HTTP method
 * @param retriesUndeclaredWrites whether a PUT or DELETE that may have been executed is retried without that
 * @param renewedHeaders the parts of a request that the filters of a {@code WebClient} may change in a retry
 */
record ServerGuard(
        Guard guard,
        long timeoutNanos,
        long streamNanos,
        boolean isUpload,
        boolean isDisabled,
        boolean isUnlimited,
        boolean isThrottled,
        boolean isDeclaredIdempotent,
        boolean retriesUndeclaredWrites,
        Set<String> renewedHeaders) {
    /** The size of the largest request body that is no upload. */
    static final int MAX_SMALL_BYTES = 1 << 20;

    /** The size of the chunks by which the progress of an upload is measured. */
    static final int CHUNK_BYTES = 1 << 16;

    private static final long CALL_MILLIS = 30_000;

    /** The kinds of request bodies. */
    enum Payload {
        SMALL,
        LARGE,
        READ_ONCE
    }

    /**
     * What distinguishes guards.
     *
     * @param server null for the servers that share a guard
     * @param configuration the named configuration; empty for none
     * @param declared the idempotency that the request declares; null for none
     * @param byMethod whether the HTTP method is idempotent
     * @param clientNanos the client's own read timeout; 0 for none
     */
    record Variant(
            @Nullable String server,
            String configuration,
            @Nullable Boolean declared,
            boolean byMethod,
            Payload payload,
            long clientNanos) {}

    static ServerGuard of(Variant variant, List<Setting> inForce) {
        String name = Objects.requireNonNullElse(
                variant.server, "others" + variant.configuration.replace(HttpSettings.ALL, ""));
        Overrides settings = Environment.current()
                .configuration()
                .overrides(
                        Target.ofGuard(ReknitHttp.class, name),
                        ClassUtils.getMethod(ReknitHttp.class, "guard", Object.class),
                        ReknitHttp.class);
        // The strict mode alone adds no setting to a configuration.
        String configuration = settings.select(variant.configuration, true).isEmpty() ? variant.configuration : "";
        boolean lenient = HttpSettings.isLenient(inForce, variant.configuration);
        Idempotent ofServer = settings.unwritten(Idempotent.class);
        Boolean declared = variant.declared == null && ofServer != null ? (Boolean) ofServer.value() : variant.declared;

        // The client's own timeout gets a head start, so that the application sees the exception that it expects.
        long timeoutDefault = part(Timeout.class).value() + millis(variant.clientNanos);
        Timeout timeout = configured(settings, Timeout.class, Map.of("value", timeoutDefault));
        long timeoutNanos = timeout == null ? 0 : Nanos.of(timeout.value(), timeout.unit());
        long callDefault = timeoutNanos == 0 ? 0 : Math.max(CALL_MILLIS, millis(timeoutNanos));
        Retry retry = configured(settings, Retry.class, Map.of("callTimeout", callDefault));
        long callNanos = retry == null ? 0 : Nanos.of(retry.callTimeout(), retry.callTimeoutUnit());

        // A value in the code would hide a setting, so a default is written only where no setting replaces it.
        PolicySettings<Resilient> resilient = Guard.policy(Resilient.class);
        if (variant.payload != Payload.SMALL) {
            resilient = resilient
                    .with(Resilient::timeout, 0L)
                    .with(Resilient::callTimeout, 0L)
                    .with(Resilient::awaitRecovery, false);
        } else {
            if (variant.clientNanos > 0 && millis(timeoutNanos) == timeoutDefault) {
                resilient = resilient.with(Resilient::timeout, timeoutDefault);
            }
            if (millis(callNanos) == callDefault) {
                resilient = resilient.with(Resilient::callTimeout, callDefault);
            }
        }
        long streamNanos = callNanos > 0 ? callNanos : TimeUnit.MILLISECONDS.toNanos(callDefault);
        PolicySettings<?>[] policies = policies(variant, resilient, declared, configuration);
        return new ServerGuard(
                HttpSettings.hasAllMeters(inForce)
                        ? Guard.of(ReknitHttp.class, name, policies)
                        : Guard.unvalidated(ReknitHttp.class, name, policies),
                timeoutNanos,
                timeoutNanos == 0 ? 0 : Math.max(timeoutNanos, streamNanos),
                variant.payload != Payload.SMALL,
                Stream.of(Retry.class, CircuitBreaker.class, Timeout.class, Bulkhead.class)
                        .allMatch(each -> configured(settings, each, Map.of()) == null),
                lenient && timeoutNanos == 0 && callNanos == 0,
                lenient && retry != null && retry.pauseWhenFutile() && !retry.awaitRecovery(),
                Boolean.TRUE.equals(declared),
                HttpSettings.retriesUndeclaredWrites(inForce),
                HttpSettings.renewedHeaders(inForce));
    }

    private static PolicySettings<?>[] policies(
            Variant variant, PolicySettings<Resilient> resilient, @Nullable Boolean declared, String configuration) {
        List<PolicySettings<?>> policies = new ArrayList<>();
        policies.add(variant.server != null ? resilient : resilient.with(Resilient::scope, BreakerScope.KEY));
        PolicySettings<Classify> classify = Guard.classify(HttpFailures.class);
        policies.add(
                variant.payload != Payload.READ_ONCE
                        ? classify
                        : classify.test(
                                Classify::retryIf,
                                Object.class,
                                outcome ->
                                        outcome instanceof Throwable failure && FailureMatcher.isRejection(failure)));
        policies.add(Guard.idempotent(Objects.requireNonNullElse(declared, variant.byMethod)));
        if (!configuration.isEmpty()) {
            policies.add(Guard.configured(configuration));
        }
        return policies.toArray(PolicySettings<?>[]::new);
    }

    /** Returns a part of the preset with other defaults and then the settings applied; null if it is disabled. */
    private static <A extends Annotation> @Nullable A configured(
            Overrides settings, Class<A> type, Map<String, Long> defaults) {
        return settings.apply(SyntheticAnnotation.of(part(type), defaults), true, () -> Set.of(ResilientParts.MARKER));
    }

    private static <A extends Annotation> A part(Class<A> type) {
        return Objects.requireNonNull(Resilient.class.getAnnotation(type));
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
