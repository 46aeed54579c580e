package dev.reknit.runtime.resilient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Bulkhead;
import dev.reknit.BulkheadException;
import dev.reknit.Idempotent;
import dev.reknit.TimeoutException;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The bulkhead of {@code @Resilient} sets a concurrency limit once attempts keep timing out, and not after other
 * failures. Retries are off. {@code admitted()} measures the limit, and returns {@code MANY} if there is none.
 */
@ReknitTest
class ResilientLoadTest {
    private static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final int MANY = 50;

    @Resilient(timeout = 500, name = "server")
    @Idempotent
    Object call(Callable<?> body) throws Exception {
        return body.call();
    }

    @Resilient(timeout = 500, name = "server")
    @Idempotent
    CompletableFuture<String> send(CompletableFuture<String> response) {
        return response;
    }

    @Bulkhead(name = "server", value = 1_000_000, adaptToTimeouts = true)
    CompletableFuture<String> download(CompletableFuture<String> response) {
        return response;
    }

    @Bulkhead(value = MANY, waitingTaskQueue = 0, adaptive = true)
    CompletableFuture<String> poll(CompletableFuture<String> response) {
        return response;
    }

    @BeforeEach
    void disableRetries() {
        Reknit.configuration().set("Retry/enabled", "false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INTERRUPT", "ABANDON"})
    void blockingCallsTimeOut_fifthSetsALimit(String mode, VirtualTime time) {
        Reknit.configuration().set("Timeout/mode", mode);
        assertFifthSetsALimit(TimeoutException.class, () -> {
            time.sleep(2 * TIMEOUT.toNanos());
            return "late";
        });
    }

    @Test
    void bodyIgnoresTheInterrupt_lateResultIsATimeout(VirtualTime time) {
        assertFifthSetsALimit(TimeoutException.class, () -> {
            try {
                time.sleep(2 * TIMEOUT.toNanos());
            } catch (InterruptedException ignored) {
                Thread.currentThread().interrupt();
            }
            return "late";
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientHasItsOwnTimeout_countsToo(boolean socket) {
        assertFifthSetsALimit(IOException.class, () -> {
            throw new IOException(socket ? new SocketTimeoutException() : new HttpTimeoutException("late"));
        });
    }

    @Test
    void oneSlowRequestIsRepeated_setsNoLimit(VirtualTime time) {
        for (int i = 0; i < 10; i++) {
            start(1, new CompletableFuture<>());
            time.advance(TIMEOUT);
        }
        assertThat(admitted()).isEqualTo(MANY);
    }

    @Test
    void limitAdaptsOnlyToLatency_longPollsThatTimeOutAreAdmitted(VirtualTime time) {
        for (int round = 0; round < 3; round++) {
            CompletableFuture<String> response = new CompletableFuture<>();
            for (int i = 0; i < MANY; i++) {
                assertThat(poll(response.copy())).isNotDone();
            }
            time.advance(TIMEOUT);
            response.completeExceptionally(new SocketTimeoutException());
        }
    }

    @Test
    void answer_raisesTheLimit(VirtualTime time) {
        hang(time);
        assertThat(admitted()).isEqualTo(1);
        assertThat(admitted()).isEqualTo(2);
    }

    @Test
    void limitIsNotNeeded_isLifted(VirtualTime time) {
        hang(time);
        time.advance(Duration.ofSeconds(11));
        assertThat(admitted()).isEqualTo(MANY);
    }

    @Test
    void lostRepliesHoldAllPermits_anotherAttemptIsAdmitted(VirtualTime time) {
        Reknit.configuration().set("Bulkhead/gracePeriod", "1m");
        hang(time);
        assertThatThrownBy(() -> call(() -> "answer"))
                .isInstanceOf(BulkheadException.class)
                .hasMessageContaining("attempts have timed out");
        time.advance(TIMEOUT.multipliedBy(3));
        assertThat(admitted()).isEqualTo(1);
        time.advance(Duration.ofMinutes(1));
    }

    @Test
    void laterAttemptWasAnswered_timeoutsSetNoLimit(VirtualTime time) throws Exception {
        start(MANY, new CompletableFuture<>());
        call(() -> "answer");
        time.advance(TIMEOUT);
        assertThat(admitted()).isEqualTo(MANY);
    }

    @Test
    void cancellationsAndOtherFailures_setNoLimit() {
        start(MANY, new CompletableFuture<>()).forEach(each -> each.cancel(true));
        start(MANY, CompletableFuture.failedFuture(new IOException("503")));
        assertThat(admitted()).isEqualTo(MANY);
    }

    @Test
    void failuresReturnBeforeAnswers_breakerOpensOnlyIfTheyOutweighThem() {
        CompletableFuture<String> slow = new CompletableFuture<>();
        start(MANY, slow);
        CompletableFuture<String> failed = CompletableFuture.failedFuture(new IOException("503"));
        assertThat(start(5 * MANY, failed))
                .filteredOn(each -> each.handle((value, failure) ->
                                failure instanceof IOException || failure.getCause() instanceof IOException)
                        .join())
                .hasSize(4 * MANY);
        slow.complete("answer");
    }

    /** Checks that four timeouts in a row set no limit, and that five set a limit of 1, while another call runs. */
    private void assertFifthSetsALimit(Class<?> failure, Callable<?> body) {
        for (int timeouts = 4; timeouts <= 5; timeouts++) {
            CompletableFuture<String> concurrent = new CompletableFuture<>();
            assertThat(download(concurrent)).isNotDone();
            for (int i = 0; i < timeouts; i++) {
                assertThatThrownBy(() -> call(body)).isInstanceOf(failure);
            }
            concurrent.completeExceptionally(new IOException("reset"));
            assertThat(admitted()).isEqualTo(timeouts == 5 ? 1 : MANY);
        }
    }

    /** Lets ten concurrent calls time out, which sets a limit of 1. */
    private void hang(VirtualTime time) {
        for (int i = 0; i < 10; i++) {
            start(1, new CompletableFuture<>());
        }
        time.advance(TIMEOUT);
    }

    /** Returns how many of some concurrent calls are admitted, and answers them. */
    private long admitted() {
        CompletableFuture<String> response = new CompletableFuture<>();
        long admitted =
                start(MANY, response).stream().filter(each -> !each.isDone()).count();
        response.complete("answer");
        return admitted;
    }

    private List<CompletableFuture<String>> start(int calls, CompletableFuture<String> response) {
        List<CompletableFuture<String>> started = new ArrayList<>();
        for (int i = 0; i < calls; i++) {
            started.add(send(response.copy()));
        }
        return started;
    }
}
