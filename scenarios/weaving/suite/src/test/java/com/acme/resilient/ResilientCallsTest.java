package com.acme.resilient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Deadline;
import dev.reknit.scenarios.BeforeLoading;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** {@code @Resilient} takes effect on a method, in a composed annotation and on a superclass. */
class ResilientCallsTest {
    private final ResilientCalls calls = new ResilientCalls();

    @Test
    void blockingCall_isRetried() {
        assertThat(calls.blocking(failsOnce())).isEqualTo("answer");
    }

    @Test
    @BeforeLoading(BeforeLoading.STAGE)
    void stageAndPublisher_areRetried() {
        assertThat(calls.stage(failsOnce()).join()).isEqualTo("answer");
        assertThat(calls.publisher(failsOnce()).block()).isEqualTo("answer");
    }

    @Test
    void eachPlace_passesItsTimeoutOn() {
        assertThat(calls.blocking(ResilientCallsTest::timeout)).isEqualTo("written");
        assertThat(calls.composed(ResilientCallsTest::timeout)).isEqualTo("written");
        assertThat(new ResilientCalls.Derived().call(ResilientCallsTest::timeout))
                .isEqualTo("written");
    }

    @Test
    void composedAnnotationBesideIt_replacesOnlyThatPart() {
        assertThatThrownBy(() -> calls.replaced(failsOnce())).hasMessage("first");
        assertThat(calls.replaced(ResilientCallsTest::timeout)).isEqualTo("written");
    }

    @Test
    void applicationsAnnotationOfTheSameName_getsNoParts() {
        assertThat(calls.namesake(ResilientCallsTest::timeout)).isEqualTo("none");
    }

    @Test
    void callIsNotIdempotent_fallbackAnswersWithoutARetry() {
        assertThat(calls.once(failsOnce())).isEqualTo("fallback");
    }

    /** Returns which timeout is in force: the long one that the fixture specifies, the preset one, or none. */
    private static String timeout() {
        return Deadline.remaining()
                .map(left -> left.toMinutes() > 3 ? "written" : "preset")
                .orElse("none");
    }

    private static Supplier<String> failsOnce() {
        AtomicInteger attempts = new AtomicInteger();
        return () -> {
            if (attempts.incrementAndGet() == 1) {
                throw new IllegalStateException("first");
            }
            return "answer";
        };
    }
}
