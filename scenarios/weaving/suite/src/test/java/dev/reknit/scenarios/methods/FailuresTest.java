package dev.reknit.scenarios.methods;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** A failure that no policy handles reaches the caller as the same instance. */
@ReknitTest
class FailuresTest {
    private final Failures failures = new Failures();

    @Test
    void retriedCheckedException_isRethrownUnchanged() {
        Exception failure = new IOException();
        assertThat(catchThrowable(() -> failures.checked(failure))).isSameAs(failure);
        assertThat(failures.attempts()).isEqualTo(3);
        assertThat(failure.getSuppressed()).isEmpty();
    }

    @Test
    void error_isRethrownUnchangedWithoutARetry() {
        Error failure = new StackOverflowError();
        assertThat(catchThrowable(() -> failures.error(failure))).isSameAs(failure);
        assertThat(failures.attempts()).isEqualTo(1);
    }

    @Test
    void failureOfACheckpointedMethod_isRethrownUnchanged() {
        IOException failure = new IOException();
        assertThat(catchThrowable(() -> failures.checkpointed(failure))).isSameAs(failure);
        assertThat(failure.getSuppressed()).isEmpty();
    }

    @Test
    void failureThatTheFallbackDoesNotAccept_isRethrownUnchanged() throws Exception {
        Exception failure = new IOException();
        assertThat(catchThrowable(() -> failures.unanswered(failure))).isSameAs(failure);
        assertThat(failures.unanswered(new IllegalStateException())).isEqualTo("answered");
    }

    @Test
    void failureThatRedundancySkips_isRethrownUnchanged() {
        IOException failure = new IOException();
        assertThat(catchThrowable(() -> failures.skipped(failure))).isSameAs(failure);
        assertThat(failures.attempts()).isEqualTo(1);
    }

    @Test
    @BeforeLoading(BeforeLoading.STAGE)
    void stage_failsWithTheSameException(VirtualTime time) {
        Exception failure = new IOException();
        assertThat(catchThrowable(() -> time.await(failures.staged(failure))))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isSameAs(failure);
        assertThat(failures.attempts()).isEqualTo(3);
    }
}
