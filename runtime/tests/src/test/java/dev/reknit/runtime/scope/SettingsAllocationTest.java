package dev.reknit.runtime.scope;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import java.lang.annotation.Annotation;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No setting takes the successful calls of a written policy off the fast path, on which they allocate nothing. */
class SettingsAllocationTest {
    private static final int CALLS = 1_500;
    private static final int ROUNDS = 4;
    private static final int PERMITS = Integer.MAX_VALUE;
    private static final String KEY = "stock";

    /** The two lookups of an instance in a weak map each wrap it, unless the JIT compiler removes the wrapper. */
    private static final int BYTES_OF_WEAK_KEYS = 64;

    /** These give each call work that needs objects, just as they do in the annotation. */
    private static final Set<String> WORK_FOR_EACH_CALL = Set.of(
            "Fallback/lastKnownGood", // Keeps the result.
            "Timeout/mode", // Runs the body on another thread.
            "RateLimit/shared", // Asks the back end.
            "RateLimit/permitsParameter"); // Reads the arguments.

    /** These select code or need a second setting, so that {@link #valuesOf} has no valid value for them. */
    private static final Set<String> WITHOUT_VALUE = Set.of(
            "Fallback/value",
            "Fallback/fallbackMethod",
            "Timeout/executor",
            "RateLimit/permitsUsed",
            "RateLimit/minSpacing",
            "RateLimit/tenantValues",
            "Bulkhead/tenantValues");

    private static final Map<String, String> VALUES = Map.of(
            "Classify/value", "dev.reknit.runtime.classify.HttpFailures",
            "Retry/on", "isEmpty",
            "Classify/failIf", "isEmpty",
            "Classify/retryIf", "isEmpty",
            "CircuitBreaker/minimumCalls", "5",
            "RateLimit/type", "ROLLING", // SMOOTH spaces the calls, so some of these would wait.
            "RateLimit/value", Integer.toString(PERMITS));

    /** The further settings without which a setting is invalid. */
    private static final Map<String, Map<String, String>> REQUIRED = Map.of(
            "Retry/awaitRecovery", Map.of("Retry/callTimeout", "170s"),
            "RateLimit/type", Map.of("RateLimit/value", "1000000"));

    @Retry
    String retry(String key) {
        return key;
    }

    @Timeout(160_000)
    String timeout(String key) {
        return key;
    }

    @CircuitBreaker
    String breaker(String key) {
        return key;
    }

    @Bulkhead
    String bulkhead(String key) {
        return key;
    }

    @RateLimit(PERMITS)
    String rateLimit(String key) {
        return key;
    }

    @Fallback(fallbackMethod = "none")
    String fallback(String key) {
        return key;
    }

    @Retry
    @Timeout(160_000)
    @CircuitBreaker
    @Bulkhead
    @RateLimit(PERMITS)
    @Fallback(fallbackMethod = "none")
    @Classify
    @Idempotent
    String all(String key) {
        return key;
    }

    @Resilient(timeout = 160_000)
    @Idempotent
    String resilient(String key) {
        return key;
    }

    @Resilient(timeout = 160_000, scope = BreakerScope.KEY)
    @RateLimit(value = PERMITS, scope = BreakerScope.KEY)
    @Idempotent
    String keyed(@Key String key) {
        return key;
    }

    String none(String key) {
        return "";
    }

    boolean isEmpty(String result) {
        return result.isEmpty();
    }

    @Test
    void successfulCalls_allocateNothingWithAnySetting() throws Exception {
        FutureTask<List<String>> allocating = new FutureTask<>(() -> Stream.of(
                        check("retry", this::retry, List.of(Retry.class)),
                        check("timeout", this::timeout, List.of(Timeout.class)),
                        check("breaker", this::breaker, List.of(CircuitBreaker.class)),
                        check("bulkhead", this::bulkhead, List.of(Bulkhead.class)),
                        check("rateLimit", this::rateLimit, List.of(RateLimit.class)),
                        check("fallback", this::fallback, List.of(Fallback.class)),
                        check(
                                "all",
                                this::all,
                                List.of(
                                        Retry.class,
                                        Timeout.class,
                                        CircuitBreaker.class,
                                        Bulkhead.class,
                                        RateLimit.class,
                                        Fallback.class,
                                        Classify.class,
                                        Idempotent.class)),
                        check(
                                "keyed",
                                this::keyed,
                                List.of(Retry.class, CircuitBreaker.class, Bulkhead.class, RateLimit.class)),
                        check(
                                "resilient",
                                this::resilient,
                                List.of(
                                        Retry.class,
                                        Timeout.class,
                                        CircuitBreaker.class,
                                        Bulkhead.class,
                                        Classify.class)))
                .flatMap(List::stream)
                .toList());
        // A platform thread, since virtual ones have no counter.
        new Thread(allocating).start();
        assertThat(allocating.get()).isEmpty();
    }

    /** Returns the settings under which the calls of a method allocate. */
    private List<String> check(String method, UnaryOperator<String> call, List<Class<? extends Annotation>> policies) {
        List<String> faults = new ArrayList<>();
        for (Class<?> policy : policies) {
            for (Method attribute : policy.getDeclaredMethods()) {
                String name = policy.getSimpleName() + "/" + attribute.getName();
                if (WORK_FOR_EACH_CALL.contains(name) || WITHOUT_VALUE.contains(name)) {
                    continue;
                }
                for (String value : valuesOf(name, attribute, method)) {
                    Map<String, String> settings = new HashMap<>(REQUIRED.getOrDefault(name, Map.of()));
                    settings.put(name, value);
                    long bytes = bytesWith(settings, method, call) / CALLS;
                    if (bytes > (value.equals("INSTANCE") ? BYTES_OF_WEAK_KEYS : 0)) {
                        faults.add(method + " with " + settings + ": " + bytes + " bytes");
                    }
                }
            }
        }
        return faults;
    }

    private long bytesWith(Map<String, String> settings, String method, UnaryOperator<String> call) {
        Map<String, String> ofMethod = new HashMap<>();
        settings.forEach((name, value) -> ofMethod.put(getClass().getName() + "/" + method + "/" + name, value));
        List<Event> events = new CopyOnWriteArrayList<>();
        try (var unused = Reknit.addListener(events::add)) {
            Reknit.configuration().set(ofMethod);
            // The first calls build the plan, and grow the window of a rolling limit.
            long bytes =
                    LongStream.generate(() -> bytesOf(call)).limit(ROUNDS).min().orElseThrow();
            assertThat(events).noneMatch(Event.PlanRejected.class::isInstance);
            return bytes;
        } finally {
            ofMethod.keySet().forEach(Reknit.configuration()::remove);
        }
    }

    private static List<String> valuesOf(String name, Method attribute, String method) {
        Class<?> type = attribute.getReturnType();
        if (VALUES.containsKey(name)) {
            return List.of(VALUES.get(name));
        } else if (type == ChronoUnit.class) {
            return List.of("MILLIS");
        } else if (type.isEnum()) {
            return Arrays.stream(type.getEnumConstants())
                    .filter(each -> each != BreakerScope.TENANT) // This JVM has declared no tenant.
                    .filter(each -> each != BreakerScope.KEY || method.equals("keyed"))
                    .map(Object::toString)
                    .toList();
        } else if (type == boolean.class) {
            return List.of("true", "false");
        } else if (type == long.class) {
            return List.of(name.equals("Retry/delay") ? "10" : "170000");
        } else if (type == int.class) {
            return List.of("30");
        } else if (type == double.class) {
            return List.of(name.endsWith("Ratio") ? "0.3" : "3");
        }
        return List.of(type == String.class ? "settings-of-" + method : "java.io.IOException");
    }

    private static long bytesOf(UnaryOperator<String> call) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int answered = 0;
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < CALLS; i++) {
            answered += call.apply(KEY).equals(KEY) ? 1 : 0;
        }
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(answered).isEqualTo(CALLS);
        return bytes;
    }
}
