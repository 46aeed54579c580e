package dev.reknit.runtime.config;

import dev.reknit.Backoff;
import dev.reknit.BreakerScope;
import dev.reknit.BreakerWindow;
import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.FallbackHandler;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.OnOutage;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitType;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.preset.Resilient;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Implements the annotations of the common policies without reflection. Generated from their declarations;
 * {@code PlainAnnotationsTest} writes a new version when they change.
 *
 * <p>Annotations are selected by name, and instances are returned as objects, so that only the classes in use
 * are loaded.
 */
final class PlainAnnotations {
    private static final String PACKAGE = Classifier.class.getPackageName().concat(".");
    private static final Object[][] NONE = {};

    private PlainAnnotations() {}

    /** Returns the name, the default and any unit attribute of each attribute; none for another annotation. */
    static Object[][] attributes(Class<?> type) {
        boolean isOurs = type.getName().startsWith(PACKAGE)
                && type.getClassLoader() == Classifier.class.getClassLoader();
        return switch (isOurs ? type.getName().substring(PACKAGE.length()) : "") {
            case "Retry" -> OfRetry.ATTRIBUTES;
            case "CircuitBreaker" -> OfCircuitBreaker.ATTRIBUTES;
            case "Timeout" -> OfTimeout.ATTRIBUTES;
            case "Bulkhead" -> OfBulkhead.ATTRIBUTES;
            case "RateLimit" -> OfRateLimit.ATTRIBUTES;
            case "Fallback" -> OfFallback.ATTRIBUTES;
            case "Hedge" -> OfHedge.ATTRIBUTES;
            case "Classify" -> OfClassify.ATTRIBUTES;
            case "Idempotent" -> OfIdempotent.ATTRIBUTES;
            case "preset.Resilient" -> OfResilient.ATTRIBUTES;
            default -> NONE;
        };
    }

    /** Creates an instance of an annotation that has {@link #attributes}. */
    static Object create(SyntheticAnnotation contents) {
        return switch (contents.annotationType().getSimpleName()) {
            case "Retry" -> OfRetry.create(contents);
            case "CircuitBreaker" -> OfCircuitBreaker.create(contents);
            case "Timeout" -> OfTimeout.create(contents);
            case "Bulkhead" -> OfBulkhead.create(contents);
            case "RateLimit" -> OfRateLimit.create(contents);
            case "Fallback" -> OfFallback.create(contents);
            case "Hedge" -> OfHedge.create(contents);
            case "Classify" -> OfClassify.create(contents);
            case "Idempotent" -> OfIdempotent.create(contents);
            case "Resilient" -> OfResilient.create(contents);
            default -> throw new IllegalArgumentException(contents.annotationType().getName());
        };
    }

    /** Returns the values that {@code @Resilient} declares for a part, given by its simple name. */
    static Map<String, Object> presets(String part) {
        return switch (part) {
            case "Retry" -> Map.of("abortOn", new Class<?>[] {CircuitBreakerOpenException.class},
                    "backoff", Backoff.EXPONENTIAL, "delay", 100L, "jitter", 100L, "maxDuration", 0L, "maxRetries", 4,
                    "pauseWhenFutile", true);
            case "CircuitBreaker" -> Map.of("delay", 100L, "delayFactor", 1.25, "failureRatio", 0.95,
                    "requestVolumeThreshold", 100);
            case "Timeout" -> Map.of("value", 5000L);
            case "Bulkhead" -> Map.of("adaptToTimeouts", true, "gracePeriod", 0L, "value", 1000000,
                    "waitingTaskQueue", 0);
            default -> throw new IllegalArgumentException(part);
        };
    }

    private static final class OfRetry extends SyntheticAnnotation implements Retry {
        static final Object[][] ATTRIBUTES = {
            {"abortOn", new Class<?>[] {}}, {"answers", new Class<?>[] {}}, {"awaitRecovery", false},
            {"backoff", Backoff.FIXED}, {"budget", ""}, {"budgetFloor", 10.0}, {"budgetRatio", 0.2},
            {"callTimeout", 0L, "callTimeoutUnit"}, {"callTimeoutUnit", ChronoUnit.MILLIS}, {"delay", 0L, "delayUnit"},
            {"delayUnit", ChronoUnit.MILLIS}, {"durationUnit", ChronoUnit.MILLIS}, {"exposeAttempt", false},
            {"factor", 2.0}, {"jitter", 200L, "jitterDelayUnit"}, {"jitterDelayUnit", ChronoUnit.MILLIS},
            {"jitterRatio", 0.0}, {"maxDelay", 60000L, "delayUnit"}, {"maxDuration", 180000L, "durationUnit"},
            {"maxRetries", 3}, {"name", ""}, {"on", ""}, {"pauseWhenFutile", false},
            {"retryOn", new Class<?>[] {Exception.class}}
        };

        static Object create(SyntheticAnnotation contents) { return new OfRetry(contents); }
        private OfRetry(SyntheticAnnotation contents) { super(contents); }

        @Override public Class<? extends Throwable>[] abortOn() { return get("abortOn"); }
        @Override public Class<? extends Throwable>[] answers() { return get("answers"); }
        @Override public boolean awaitRecovery() { return get("awaitRecovery"); }
        @Override public Backoff backoff() { return get("backoff"); }
        @Override public String budget() { return get("budget"); }
        @Override public double budgetFloor() { return get("budgetFloor"); }
        @Override public double budgetRatio() { return get("budgetRatio"); }
        @Override public long callTimeout() { return get("callTimeout"); }
        @Override public ChronoUnit callTimeoutUnit() { return get("callTimeoutUnit"); }
        @Override public long delay() { return get("delay"); }
        @Override public ChronoUnit delayUnit() { return get("delayUnit"); }
        @Override public ChronoUnit durationUnit() { return get("durationUnit"); }
        @Override public boolean exposeAttempt() { return get("exposeAttempt"); }
        @Override public double factor() { return get("factor"); }
        @Override public long jitter() { return get("jitter"); }
        @Override public ChronoUnit jitterDelayUnit() { return get("jitterDelayUnit"); }
        @Override public double jitterRatio() { return get("jitterRatio"); }
        @Override public long maxDelay() { return get("maxDelay"); }
        @Override public long maxDuration() { return get("maxDuration"); }
        @Override public int maxRetries() { return get("maxRetries"); }
        @Override public String name() { return get("name"); }
        @Override public String on() { return get("on"); }
        @Override public boolean pauseWhenFutile() { return get("pauseWhenFutile"); }
        @Override public Class<? extends Throwable>[] retryOn() { return get("retryOn"); }
    }

    private static final class OfCircuitBreaker extends SyntheticAnnotation implements CircuitBreaker {
        static final Object[][] ATTRIBUTES = {
            {"delay", 5000L, "delayUnit"}, {"delayFactor", 1.0}, {"delayUnit", ChronoUnit.MILLIS},
            {"failOn", new Class<?>[] {Throwable.class}}, {"failureRatio", 0.5}, {"maxDelay", 0L, "delayUnit"},
            {"minimumCalls", 0}, {"name", ""}, {"requestVolumeThreshold", 20}, {"scope", BreakerScope.METHOD},
            {"skipOn", new Class<?>[] {}}, {"slowCall", 0L, "slowCallUnit"}, {"slowCallRatio", 1.0},
            {"slowCallUnit", ChronoUnit.MILLIS}, {"successThreshold", 1}, {"trialTimeout", 60000L, "trialTimeoutUnit"},
            {"trialTimeoutUnit", ChronoUnit.MILLIS}, {"window", BreakerWindow.COUNT},
            {"windowDuration", 60000L, "windowDurationUnit"}, {"windowDurationUnit", ChronoUnit.MILLIS}
        };

        static Object create(SyntheticAnnotation contents) { return new OfCircuitBreaker(contents); }
        private OfCircuitBreaker(SyntheticAnnotation contents) { super(contents); }

        @Override public long delay() { return get("delay"); }
        @Override public double delayFactor() { return get("delayFactor"); }
        @Override public ChronoUnit delayUnit() { return get("delayUnit"); }
        @Override public Class<? extends Throwable>[] failOn() { return get("failOn"); }
        @Override public double failureRatio() { return get("failureRatio"); }
        @Override public long maxDelay() { return get("maxDelay"); }
        @Override public int minimumCalls() { return get("minimumCalls"); }
        @Override public String name() { return get("name"); }
        @Override public int requestVolumeThreshold() { return get("requestVolumeThreshold"); }
        @Override public BreakerScope scope() { return get("scope"); }
        @Override public Class<? extends Throwable>[] skipOn() { return get("skipOn"); }
        @Override public long slowCall() { return get("slowCall"); }
        @Override public double slowCallRatio() { return get("slowCallRatio"); }
        @Override public ChronoUnit slowCallUnit() { return get("slowCallUnit"); }
        @Override public int successThreshold() { return get("successThreshold"); }
        @Override public long trialTimeout() { return get("trialTimeout"); }
        @Override public ChronoUnit trialTimeoutUnit() { return get("trialTimeoutUnit"); }
        @Override public BreakerWindow window() { return get("window"); }
        @Override public long windowDuration() { return get("windowDuration"); }
        @Override public ChronoUnit windowDurationUnit() { return get("windowDurationUnit"); }
    }

    private static final class OfTimeout extends SyntheticAnnotation implements Timeout {
        static final Object[][] ATTRIBUTES = {
            {"betweenElements", 0L, "unit"}, {"executor", Executor.class}, {"mode", TimeoutMode.INTERRUPT},
            {"name", ""}, {"unit", ChronoUnit.MILLIS}, {"value", 1000L, "unit"}
        };

        static Object create(SyntheticAnnotation contents) { return new OfTimeout(contents); }
        private OfTimeout(SyntheticAnnotation contents) { super(contents); }

        @Override public long betweenElements() { return get("betweenElements"); }
        @Override public Class<? extends Executor> executor() { return get("executor"); }
        @Override public TimeoutMode mode() { return get("mode"); }
        @Override public String name() { return get("name"); }
        @Override public ChronoUnit unit() { return get("unit"); }
        @Override public long value() { return get("value"); }
    }

    private static final class OfBulkhead extends SyntheticAnnotation implements Bulkhead {
        static final Object[][] ATTRIBUTES = {
            {"adaptToTimeouts", false}, {"adaptive", false}, {"gracePeriod", 10000L, "gracePeriodUnit"},
            {"gracePeriodUnit", ChronoUnit.MILLIS}, {"maxWait", 0L, "maxWaitUnit"}, {"maxWaitUnit", ChronoUnit.MILLIS},
            {"name", ""}, {"scope", BreakerScope.METHOD}, {"tenantValues", ""}, {"value", 10},
            {"waitingTaskQueue", 10}
        };

        static Object create(SyntheticAnnotation contents) { return new OfBulkhead(contents); }
        private OfBulkhead(SyntheticAnnotation contents) { super(contents); }

        @Override public boolean adaptToTimeouts() { return get("adaptToTimeouts"); }
        @Override public boolean adaptive() { return get("adaptive"); }
        @Override public long gracePeriod() { return get("gracePeriod"); }
        @Override public ChronoUnit gracePeriodUnit() { return get("gracePeriodUnit"); }
        @Override public long maxWait() { return get("maxWait"); }
        @Override public ChronoUnit maxWaitUnit() { return get("maxWaitUnit"); }
        @Override public String name() { return get("name"); }
        @Override public BreakerScope scope() { return get("scope"); }
        @Override public String tenantValues() { return get("tenantValues"); }
        @Override public int value() { return get("value"); }
        @Override public int waitingTaskQueue() { return get("waitingTaskQueue"); }
    }

    private static final class OfRateLimit extends SyntheticAnnotation implements RateLimit {
        static final Object[][] ATTRIBUTES = {
            {"maxKeys", 100000}, {"maxWait", 0L, "maxWaitUnit"}, {"maxWaitUnit", ChronoUnit.MILLIS},
            {"minSpacing", 0L, "minSpacingUnit"}, {"minSpacingUnit", ChronoUnit.SECONDS}, {"name", ""},
            {"onOutage", OnOutage.LOCAL}, {"pauseOnRetryAfter", false}, {"permits", 1}, {"permitsParameter", -1},
            {"permitsUsed", ""}, {"scope", BreakerScope.METHOD}, {"shared", false}, {"tenantValues", ""},
            {"type", RateLimitType.FIXED}, {"value", 100}, {"window", 1L, "windowUnit"},
            {"windowUnit", ChronoUnit.SECONDS}
        };

        static Object create(SyntheticAnnotation contents) { return new OfRateLimit(contents); }
        private OfRateLimit(SyntheticAnnotation contents) { super(contents); }

        @Override public int maxKeys() { return get("maxKeys"); }
        @Override public long maxWait() { return get("maxWait"); }
        @Override public ChronoUnit maxWaitUnit() { return get("maxWaitUnit"); }
        @Override public long minSpacing() { return get("minSpacing"); }
        @Override public ChronoUnit minSpacingUnit() { return get("minSpacingUnit"); }
        @Override public String name() { return get("name"); }
        @Override public OnOutage onOutage() { return get("onOutage"); }
        @Override public boolean pauseOnRetryAfter() { return get("pauseOnRetryAfter"); }
        @Override public int permits() { return get("permits"); }
        @Override public int permitsParameter() { return get("permitsParameter"); }
        @Override public String permitsUsed() { return get("permitsUsed"); }
        @Override public BreakerScope scope() { return get("scope"); }
        @Override public boolean shared() { return get("shared"); }
        @Override public String tenantValues() { return get("tenantValues"); }
        @Override public RateLimitType type() { return get("type"); }
        @Override public int value() { return get("value"); }
        @Override public long window() { return get("window"); }
        @Override public ChronoUnit windowUnit() { return get("windowUnit"); }
    }

    private static final class OfFallback extends SyntheticAnnotation implements Fallback {
        static final Object[][] ATTRIBUTES = {
            {"applyOn", new Class<?>[] {Exception.class}}, {"fallbackMethod", ""}, {"lastKnownGood", false},
            {"maxAge", 60L, "maxAgeUnit"}, {"maxAgeUnit", ChronoUnit.MINUTES}, {"maxWeight", 10000L},
            {"skipOn", new Class<?>[] {}}, {"value", Fallback.None.class}
        };

        static Object create(SyntheticAnnotation contents) { return new OfFallback(contents); }
        private OfFallback(SyntheticAnnotation contents) { super(contents); }

        @Override public Class<? extends Throwable>[] applyOn() { return get("applyOn"); }
        @Override public String fallbackMethod() { return get("fallbackMethod"); }
        @Override public boolean lastKnownGood() { return get("lastKnownGood"); }
        @Override public long maxAge() { return get("maxAge"); }
        @Override public ChronoUnit maxAgeUnit() { return get("maxAgeUnit"); }
        @Override public long maxWeight() { return get("maxWeight"); }
        @Override public Class<? extends Throwable>[] skipOn() { return get("skipOn"); }
        @Override public Class<? extends FallbackHandler<?>> value() { return get("value"); }
    }

    private static final class OfHedge extends SyntheticAnnotation implements Hedge {
        static final Object[][] ATTRIBUTES = {
            {"budget", ""}, {"budgetFloor", 10.0}, {"budgetRatio", 0.2}, {"delay", 100L, "delayUnit"},
            {"delayUnit", ChronoUnit.MILLIS}, {"executor", Executor.class}, {"mode", TimeoutMode.INTERRUPT},
            {"quantile", 0.0}
        };

        static Object create(SyntheticAnnotation contents) { return new OfHedge(contents); }
        private OfHedge(SyntheticAnnotation contents) { super(contents); }

        @Override public String budget() { return get("budget"); }
        @Override public double budgetFloor() { return get("budgetFloor"); }
        @Override public double budgetRatio() { return get("budgetRatio"); }
        @Override public long delay() { return get("delay"); }
        @Override public ChronoUnit delayUnit() { return get("delayUnit"); }
        @Override public Class<? extends Executor> executor() { return get("executor"); }
        @Override public TimeoutMode mode() { return get("mode"); }
        @Override public double quantile() { return get("quantile"); }
    }

    private static final class OfClassify extends SyntheticAnnotation implements Classify {
        static final Object[][] ATTRIBUTES = {
            {"causes", false}, {"closeDiscarded", true}, {"connectsOnce", false}, {"failIf", ""},
            {"maxRetryAfter", 60000L, "maxRetryAfterUnit"}, {"maxRetryAfterUnit", ChronoUnit.MILLIS}, {"retryIf", ""},
            {"value", new Class<?>[] {}}
        };

        static Object create(SyntheticAnnotation contents) { return new OfClassify(contents); }
        private OfClassify(SyntheticAnnotation contents) { super(contents); }

        @Override public boolean causes() { return get("causes"); }
        @Override public boolean closeDiscarded() { return get("closeDiscarded"); }
        @Override public boolean connectsOnce() { return get("connectsOnce"); }
        @Override public String failIf() { return get("failIf"); }
        @Override public long maxRetryAfter() { return get("maxRetryAfter"); }
        @Override public ChronoUnit maxRetryAfterUnit() { return get("maxRetryAfterUnit"); }
        @Override public String retryIf() { return get("retryIf"); }
        @Override public Class<? extends Classifier>[] value() { return get("value"); }
    }

    private static final class OfIdempotent extends SyntheticAnnotation implements Idempotent {
        static final Object[][] ATTRIBUTES = {
            {"value", true}
        };

        static Object create(SyntheticAnnotation contents) { return new OfIdempotent(contents); }
        private OfIdempotent(SyntheticAnnotation contents) { super(contents); }

        @Override public boolean value() { return get("value"); }
    }

    private static final class OfResilient extends SyntheticAnnotation implements Resilient {
        static final Object[][] ATTRIBUTES = {
            {"answers", new Class<?>[] {}}, {"awaitRecovery", false}, {"callTimeout", 0L, "timeoutUnit"}, {"name", ""},
            {"scope", BreakerScope.METHOD}, {"timeout", 5000L, "timeoutUnit"}, {"timeoutUnit", ChronoUnit.MILLIS}
        };

        static Object create(SyntheticAnnotation contents) { return new OfResilient(contents); }
        private OfResilient(SyntheticAnnotation contents) { super(contents); }

        @Override public Class<? extends Throwable>[] answers() { return get("answers"); }
        @Override public boolean awaitRecovery() { return get("awaitRecovery"); }
        @Override public long callTimeout() { return get("callTimeout"); }
        @Override public String name() { return get("name"); }
        @Override public BreakerScope scope() { return get("scope"); }
        @Override public long timeout() { return get("timeout"); }
        @Override public ChronoUnit timeoutUnit() { return get("timeoutUnit"); }
    }
}
