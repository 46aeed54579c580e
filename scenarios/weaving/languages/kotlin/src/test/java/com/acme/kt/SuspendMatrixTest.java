package com.acme.kt;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.kt.Launcher.Call;
import dev.reknit.BulkheadException;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.LockedException;
import dev.reknit.RateLimitException;
import dev.reknit.TimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import kotlin.Unit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each call policy in each scenario, for suspend functions.
 *
 * <p>A {@code Server} takes one of its steps for each attempt, and repeats the last. {@code after} advances the time,
 * and returns the value or exception of a call, or "running".
 */
class SuspendMatrixTest extends CoroutineFixture {
    @ParameterizedTest
    @EnumSource
    void value_isReturnedWithOrWithoutSuspending(Policy policy) {
        Server server = new Server("tea at once", "wait");
        assertThat(after(0, start(policy, server))).isEqualTo("tea");

        Call call = start(policy, server);
        assertThat(after(50, call)).isEqualTo("running");
        server.open();
        assertThat(after(0, call)).isEqualTo("tea");
        assertThat(server.getAttempts()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void failure_reachesThePolicyBeforeOrAfterSuspending(Policy policy) {
        for (String step : List.of("fail at once", "fail")) {
            Server server = new Server(step);
            assertThat(after(200, start(policy, server))).isEqualTo(policy.getAnswers() ? "cached" : server.getBusy());
            assertThat(server.getAttempts()).isEqualTo(policy.getAttempts());
        }
    }

    @ParameterizedTest
    @EnumSource
    void cancellation_reachesTheAttempt_andIsNoFailure(Policy policy) {
        Server server = new Server("hang", "tea");
        Call call = start(policy, server);
        call.cancel();
        assertThat(after(1_000, call)).isInstanceOf(CancellationException.class);
        assertThat(server.getCancelled()).isEqualTo(1);
        assertThat(server.getAttempts()).isEqualTo(1);
        assertThat(after(0, start(policy, server))).isEqualTo("tea");
    }

    @ParameterizedTest
    @EnumSource
    void contextOfTheCaller_reachesTheLastAttempt(Policy policy) {
        Server server = policy.getAttempts() > 1 ? new Server("fail", "name") : new Server("name");
        assertThat(after(100, start(policy, server))).isEqualTo("Ada");
    }

    @ParameterizedTest
    @EnumSource(names = {"BULKHEAD", "LOCK", "ALL"})
    void cancelledAttempt_keepsItsPermitDuringCleanup(Policy policy) {
        Server server = new Server("slow cleanup", "tea");
        Call first = start(policy, server);
        Call second = start(policy, server);
        first.cancel();
        assertThat(after(100, first)).isEqualTo("running");
        assertThat(server.getAttempts()).isEqualTo(1);

        server.open();
        assertThat(after(100, first)).isInstanceOf(CancellationException.class);
        assertThat(after(0, second)).isEqualTo("tea");
    }

    @ParameterizedTest
    @EnumSource(names = {"BULKHEAD", "LOCK"})
    void cancelledWhileQueued_neverRuns(Policy policy) {
        Server server = new Server("wait");
        Call first = start(policy, server);
        Call second = start(policy, server);
        second.cancel();
        assertThat(after(0, second)).isInstanceOf(CancellationException.class);
        server.open();
        assertThat(after(100, first)).isEqualTo("tea");
        assertThat(server.getAttempts()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"POLL", "CLASSIFIED"})
    void rejectedValue_isRetried(Policy policy) {
        assertThat(after(100, start(policy, new Server("pending", "tea")))).isEqualTo("tea");
    }

    @Test
    void retry_cancelledDuringBackoff_makesNoFurtherAttempt() {
        Server server = new Server("fail");
        Call call = start(Policy.RETRY, server);
        call.cancel();
        assertThat(after(0, call)).isInstanceOf(CancellationException.class);
        pass(1_000);
        assertThat(server.getAttempts()).isEqualTo(1);
    }

    @Test
    void retry_treatsATimeoutInTheBodyAsAFailure() {
        assertThat(after(100, start(Policy.RETRY, new Server("own timeout", "tea"))))
                .isEqualTo("tea");
    }

    @Test
    void timeout_cancelsTheAttempt() {
        Server server = new Server("hang");
        Call call = start(Policy.TIMEOUT, server);
        assertThat(after(499, call)).isEqualTo("running");
        assertThat(after(1, call)).isInstanceOf(TimeoutException.class);
        assertThat(server.getCancelled()).isEqualTo(1);
    }

    @Test
    void timeout_doesNotWaitForCleanup_butTheNextAttemptWaitsForThePermit() {
        Server server = new Server("slow cleanup", "slow cleanup", "tea");
        assertThat(after(500, start(Policy.TIMEOUT, server))).isInstanceOf(TimeoutException.class);
        Call call = start(Policy.ALL, server);
        assertThat(after(700, call)).isEqualTo("running");
        server.open();
        assertThat(after(0, call)).isEqualTo("tea");
    }

    @Test
    void timeout_detachedAttemptContinues() {
        Server server = new Server("wait");
        Call call = start(next -> new Functions().detached(server, next));
        assertThat(after(500, call)).isInstanceOf(TimeoutException.class);
        assertThat(server.getFinished()).isZero();
        server.open();
        pass(0);
        assertThat(server.getFinished()).isEqualTo(1);
    }

    @Test
    void lateResult_isClosedAfterATimeout_andDeliveredAfterCancellation() {
        AtomicInteger closed = new AtomicInteger();
        Runnable onClose = closed::incrementAndGet;
        start(next -> new Functions().lateResource(new Server("hang"), onClose, next));
        pass(500);
        assertThat(closed).hasValue(1);
        Call call = start(next -> new Functions().lateResource(new Server("hang"), onClose, next));
        call.cancel();
        assertThat(after(0, call)).isInstanceOf(AutoCloseable.class);
        assertThat(closed).hasValue(1);
    }

    @Test
    void deadline_isThatOfTheCurrentAttempt() {
        assertThat(after(600, start(Policy.ALL, new Server("hang", "deadline"))))
                .isEqualTo("500 ms");
    }

    @Test
    void breaker_opensAndCloses() {
        Server server = new Server("fail", "fail", "tea");
        start(Policy.BREAKER, server);
        start(Policy.BREAKER, server);
        assertThat(after(5_001, start(Policy.BREAKER, server))).isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(after(0, start(Policy.BREAKER, server))).isEqualTo("tea");
    }

    @Test
    void breaker_ignoresCancellations() {
        for (int i = 0; i < 3; i++) {
            start(Policy.BREAKER, new Server("hang")).cancel();
        }
        assertThat(after(0, start(Policy.BREAKER, new Server("tea")))).isEqualTo("tea");
    }

    @Test
    void bulkhead_queuesOneAndRejectsTheNext() {
        Server server = new Server("wait");
        start(Policy.BULKHEAD, server);
        Call queued = start(Policy.BULKHEAD, server);
        assertThat(after(0, start(Policy.BULKHEAD, server))).isInstanceOf(BulkheadException.class);
        server.open();
        assertThat(after(1, queued)).isEqualTo("tea");
    }

    @Test
    void rateLimit_countsCallsAndNotResumptions() {
        Server server = new Server("tea");
        start(Policy.RATE, server);
        assertThat(after(0, start(Policy.RATE, server))).isEqualTo("tea");
        assertThat(after(0, start(Policy.RATE, server))).isInstanceOf(RateLimitException.class);
    }

    @Test
    void hedge_cancelsTheSlowerAttempt() {
        Server server = new Server("hang", "tea");
        assertThat(after(100, start(Policy.HEDGE, server))).isEqualTo("tea");
        assertThat(server.getCancelled()).isEqualTo(1);
    }

    @Test
    void lastKnownGood_ignoresTheContinuation() {
        Server server = new Server("tea", "fail");
        start(Policy.STALE, server);
        assertThat(after(0, start(Policy.STALE, server))).isEqualTo("tea");
    }

    @Test
    void lock_isReentrantAndFencesAcrossSuspensionsAndRetries() {
        assertThat(after(100, start(next -> new Functions().reenters(new Server("fail", "token"), next))))
                .isEqualTo("fenced true");
    }

    @Test
    void leaderOnly_fencesAcrossSuspensions() {
        List<String> answers = new ArrayList<>();
        assertThat(after(0, start(next -> new Functions().leading(new Server("token"), answers, next))))
                .isEqualTo(Unit.INSTANCE);
        assertThat(answers).containsExactly("fenced true");
    }

    @Test
    void lostLease_cancelsTheAttempt() {
        Server server = new Server("lose lease");
        assertThat(after(0, start(Policy.LOCK, server))).isInstanceOf(LockedException.class);
    }

    @ParameterizedTest
    @EnumSource
    void cancelledCaller_runsNonCancellableWorkOnly(Policy policy) {
        Server server = new Server("hang at once", "save at once");
        Call hanging = launcher().startCancelled(next -> policy.getCall().invoke(offers, server, next));
        assertThat(after(1_000, hanging)).isInstanceOf(CancellationException.class);
        assertThat(server.getAttempts()).isEqualTo(1);

        Call saving = launcher().startCancelled(next -> policy.getCall().invoke(offers, server, next));
        assertThat(after(0, saving)).isEqualTo("running");
        server.open();
        assertThat(after(0, saving)).isEqualTo("saved");
    }

    @ParameterizedTest
    @EnumSource
    void failedCleanup_isThrownUnlessAPolicyHandlesIt_andNeverRetried(Policy policy) {
        Server server = new Server("failed cleanup");
        Call call = start(policy, server);
        call.cancel();
        Object outcome = after(1_000, call);
        switch (policy) {
            case PLAIN, HANDLER -> assertThat(outcome).isEqualTo("cached");
            case RETRY, POLL, CLASSIFIED, FALLBACK, ALTERNATE, ALL ->
                assertThat(outcome).isInstanceOf(CancellationException.class);
            default -> assertThat(outcome).isSameAs(server.getBusy());
        }
        assertThat(server.getAttempts()).isEqualTo(1);
    }
}
