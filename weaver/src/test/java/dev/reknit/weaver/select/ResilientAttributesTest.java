package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The attributes of {@link Resilient} for the whole call work, or fail the build. */
class ResilientAttributesTest {
    @Idempotent
    static class Valid {
        @Resilient(callTimeout = 300, answers = IllegalArgumentException.class)
        void handler() {}

        @Resilient(timeout = 2, callTimeout = 600, timeoutUnit = ChronoUnit.SECONDS, awaitRecovery = true)
        void batch() {}

        @Resilient(callTimeout = 10_000)
        @Retry(maxRetries = 1, callTimeout = 10_000)
        void replaced() {}
    }

    @Resilient(answers = IllegalArgumentException.class)
    static class Invalid {
        @Resilient(awaitRecovery = true)
        void endless() {}

        @Resilient(callTimeout = 10_000)
        @Retry(maxRetries = 1)
        void replaced() {}

        @Retry(maxRetries = 1)
        void replacesThatOfTheClass() {}

        void inherits() {}
    }

    @Test
    void validUses_haveNoProblems() {
        assertThat(problems(Valid.class)).isEmpty();
    }

    @Test
    void attributeThatCannotWork_isAnError() {
        assertThat(problems(Invalid.class))
                .allMatch(each -> each.severity() == Problem.Severity.ERROR)
                .map(Problem::member)
                .containsExactlyInAnyOrder("endless()", "replaced()", "replacesThatOfTheClass()");
    }

    static class Misused {
        @Resilient(timeout = -1)
        void negative() {}

        @Resilient
        native void bodiless();
    }

    @Test
    void error_namesTheAnnotationAsItIsWritten() {
        assertThat(problems(Misused.class))
                .map(each -> each.member() + " " + each.attribute())
                .containsExactlyInAnyOrder("negative() Resilient.timeout", "bodiless() Resilient");
    }

    private static List<Problem> problems(Class<?> type) {
        ClassIndex index = ClassIndex.of(type.getClassLoader());
        byte[] classFile = Objects.requireNonNull(index.read(type.getName().replace('.', '/')));
        return Weaver.standard().weave(classFile, index).report().problems();
    }
}
