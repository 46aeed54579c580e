package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Backoff;
import dev.reknit.Bulkhead;
import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Configured;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.preset.Resilient;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the values that the weaver passes with those that reflection finds in the same class. */
class WovenPoliciesTest {
    static class OnMethods {
        @Retry(maxRetries = 3, delay = 1, delayUnit = ChronoUnit.SECONDS, backoff = Backoff.EXPONENTIAL, factor = 1.5)
        @CircuitBreaker(
                failOn = {IOException.class, IllegalStateException.class},
                name = "é")
        @RateLimit(pauseOnRetryAfter = true)
        @Bulkhead(7)
        @Fallback(fallbackMethod = "other")
        @Classify(causes = true)
        String all() {
            return "";
        }

        String other() {
            return "";
        }

        @Timeout(500)
        static void overloaded(int number) {}

        @Hedge
        @Idempotent
        void overloaded(long number) {}

        @Resilient(timeout = 5_000, name = "shared")
        @Bulkhead
        @Idempotent
        void preset() {}
    }

    @Retry(jitter = 0)
    @Idempotent(false)
    static class OnClass {
        void plain() {}

        @Retry(maxRetries = 1)
        @Timeout
        void replaced() {}
    }

    @CircuitBreaker
    @Configured("remote")
    interface Remote {
        @Retry(abortOn = IOException.class)
        @Idempotent(false)
        void send();
    }

    static class Inherited implements Remote {
        @Override
        public void send() {}
    }

    static class Subclass extends OnClass {
        @Override
        void plain() {}
    }

    interface WithCode {
        @Retry
        default void run() {}
    }

    static class ByReflection {
        @Retry
        @Configured("remote")
        void named() {}

        @Retry
        @Checkpointed
        void withState() {}
    }

    /** The two names have the same hash code. */
    static class Colliding {
        @Retry(maxRetries = 1)
        void sendAa() {}

        @Retry(maxRetries = 2)
        void sendBB() {}
    }

    @ParameterizedTest
    @ValueSource(classes = {OnMethods.class, OnClass.class, Inherited.class, Subclass.class, WithCode.class})
    void passedValues_equalTheReflectedOnes(Class<?> type) throws Exception {
        List<Class<? extends Annotation>> annotations = new ArrayList<>(PolicyFactories.annotations());
        annotations.addAll(List.of(Classify.class, Idempotent.class, Configured.class, Checkpointed.class));
        for (Method method : woven(type)) {
            WovenPolicies values = passedFor(method);
            AnnotationLookup passed = AnnotationLookup.of(method, type, values);
            AnnotationLookup reflected = AnnotationLookup.of(method);

            assertThat(values).as("%s", method).isNotNull();
            assertThat(passed.woven()).isEqualTo(reflected.woven());
            for (Class<? extends Annotation> each : annotations) {
                Annotation expected = reflected.annotation(each);
                assertThat(passed.annotation(each)).as("%s on %s", each, method).isEqualTo(expected);
                if (expected != null) {
                    assertThat(expected).isEqualTo(passed.annotation(each)).hasSameHashCodeAs(passed.annotation(each));
                    assertThat(passed.mentions(each.getSimpleName())).isTrue();
                    assertThat(passed.isOfMethod(each)).isEqualTo(reflected.isOfMethod(each));
                    assertThat(passed.explicit(each)).isEqualTo(reflected.explicit(each));
                }
            }
        }
    }

    @Test
    void otherAnnotations_leaveTheMethodToReflection() throws Exception {
        for (Method each : woven(ByReflection.class)) {
            assertThat(passedFor(each)).as("%s", each).isNull();
        }
    }

    @Test
    void methodsWithTheSameHash_keepTheirOwnValues() throws Exception {
        assertThat(GuardedMethod.valuesName("sendAa", "()V")).isEqualTo(GuardedMethod.valuesName("sendBB", "()V"));
        for (Method each : woven(Colliding.class)) {
            assertThat(AnnotationLookup.of(each, Colliding.class, passedFor(each))
                            .annotation(Retry.class))
                    .isEqualTo(each.getAnnotation(Retry.class));
        }
    }

    private static List<Method> woven(Class<?> type) {
        List<Method> methods = Stream.of(type.getDeclaredMethods())
                .filter(each -> !each.getName().startsWith(GuardedMethod.BODY_PREFIX))
                .filter(each -> AnnotationLookup.of(each).isWoven())
                .toList();
        assertThat(methods).isNotEmpty();
        return methods;
    }

    private static @Nullable WovenPolicies passedFor(Method method) throws IllegalAccessException {
        MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(method.getDeclaringClass(), MethodHandles.lookup());
        return WovenPolicies.read(lookup, method.getName(), GuardedMethod.descriptor(method));
    }
}
