package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.BreakerScope;
import dev.reknit.Idempotent;
import dev.reknit.Key;
import dev.reknit.Workflow;
import dev.reknit.preset.Resilient;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A mistake in {@link Resilient} is an error, as in one of its parts, and the presets cause no warning. */
class ResilientSelectionTest {
    @Idempotent
    static class Valid {
        @Resilient
        void plain() {}

        @Resilient(timeout = 5, timeoutUnit = ChronoUnit.MINUTES, name = "server")
        static void slow() {}

        @Resilient(timeout = 20, scope = BreakerScope.KEY)
        CompletableFuture<String> keyed(@Key String host) {
            return new CompletableFuture<>();
        }
    }

    static class NegativeTimeout {
        @Resilient(timeout = -1)
        void call() {}
    }

    @Resilient(timeout = -1)
    static class OnClass {
        void call() {}
    }

    static class NoKey {
        @Resilient(scope = BreakerScope.KEY)
        void call() {}
    }

    static class NoBody {
        @Resilient
        native void call();
    }

    static class OnWorkflow {
        @Resilient
        @Workflow
        void call() {}
    }

    @Test
    void validUses_haveNoProblems() throws IOException {
        assertThat(problems(Valid.class)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(classes = {NegativeTimeout.class, OnClass.class, NoKey.class, NoBody.class, OnWorkflow.class})
    void mistake_isAnError(Class<?> type) throws IOException {
        assertThat(problems(type)).anyMatch(each -> each.severity() == Problem.Severity.ERROR);
    }

    private static List<Problem> problems(Class<?> type) throws IOException {
        ClassIndex index = ClassIndex.of(type.getClassLoader());
        byte[] classFile = Objects.requireNonNull(index.read(type.getName().replace('.', '/')));
        return Weaver.standard().weave(classFile, index).report().problems();
    }
}
