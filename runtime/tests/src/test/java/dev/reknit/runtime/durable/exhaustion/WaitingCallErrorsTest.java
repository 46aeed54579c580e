package dev.reknit.runtime.durable.exhaustion;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Classifier;
import dev.reknit.Hedge;
import dev.reknit.Locked;
import dev.reknit.LockedException;
import dev.reknit.RateLimit;
import dev.reknit.Verdict;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An error in a timer of a rate limit, lock or hedge leaves no call waiting. */
@Timeout(60)
class WaitingCallErrorsTest {
    private static final Error INJECTED = new OutOfMemoryError("injected");

    private final VirtualTime time = VirtualTime.autoAdvancing();
    private final BreakableTime breakable = new BreakableTime();
    private final RecordedEvents events = new RecordedEvents();
    private final Environment environment = new Environment(breakable, breakable, null);
    private final Environment.Binding binding = environment.bind();

    WaitingCallErrorsTest() {
        environment.add(events);
    }

    @AfterEach
    void close() {
        LeaseRegistry.of(environment).close();
        binding.close();
    }

    /** Throws once, when the countdown of either clock readings or scheduled tasks reaches zero. */
    private final class BreakableTime implements Clock, Scheduler {
        final AtomicInteger readings = new AtomicInteger();
        final AtomicInteger tasks = new AtomicInteger();

        @Override
        public long nanoTime() {
            countDown(readings);
            return time.nanoTime();
        }

        @Override
        public void sleep(long nanos) throws InterruptedException {
            time.sleep(nanos);
        }

        @Override
        public Cancellable schedule(long nanos, Runnable task) {
            countDown(tasks);
            return time.schedule(nanos, task);
        }

        private void countDown(AtomicInteger left) {
            if (left.decrementAndGet() == 0) {
                throw INJECTED;
            }
        }
    }

    /** Grants each lease that is not held by another process. */
    private static final class Leases implements LeaseStore {
        boolean isHeldElsewhere = true;
        int held;

        @Override
        public Duration length() {
            return Duration.ofSeconds(30);
        }

        @Override
        public Answer take(String name) {
            held += isHeldElsewhere ? 0 : 1;
            return new Answer(isHeldElsewhere ? 0 : 1, "a process");
        }

        @Override
        public boolean renew(String name, long token) {
            return true;
        }

        @Override
        public void release(String name, long token) {
            held--;
        }

        @Override
        public void close() {}
    }

    /** Fails when it is asked for the resource of a result. */
    static final class BrokenClassifier implements Classifier {
        @Override
        public Verdict classifyResult(Object result) {
            return Verdict.ANSWER;
        }

        @Override
        public AutoCloseable resource(Object result) {
            throw INJECTED;
        }
    }

    private static CompletableFuture<String> call(Guard guard) {
        return guard.stage(() -> CompletableFuture.completedFuture("done")).toCompletableFuture();
    }

    @Test
    void errorWhileARateLimitReadsTheClock_onlyDelaysItsQueue() {
        assertQueueResumes(() -> breakable.readings.set(1));
    }

    /** The first task admits a call, and the second is the next timer. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void errorWhileARateLimitSchedulesATask_onlyDelaysItsQueue(int task) {
        assertQueueResumes(() -> breakable.tasks.set(task));
    }

    private void assertQueueResumes(Runnable inject) {
        Guard guard = Guard.of(
                "send", policy(RateLimit.class).with(RateLimit::value, 1).with(RateLimit::maxWait, 60_000L));
        List<CompletableFuture<String>> calls = List.of(call(guard), call(guard), call(guard));
        inject.run();

        time.advance(Duration.ofMinutes(1));

        assertThat(calls).allSatisfy(each -> assertThat(each).isCompletedWithValue("done"));
        assertThat(events.withCode(RuntimeCode.BACKGROUND_TASK_FAILED)).hasSize(1);
    }

    @Test
    void errorInTheExpiryOfAWaitForALock_leavesTheLockUsable() {
        Leases leases = new Leases();
        Guard guard = lockIn(leases);
        CompletableFuture<String> first = call(guard);
        time.advance(Duration.ofSeconds(5));
        CompletableFuture<String> second = call(guard);
        var unused = first.whenComplete((value, failure) -> {
            leases.isHeldElsewhere = false;
            breakable.tasks.set(1); // The expiry schedules the poll of the next call.
        });

        time.advance(Duration.ofMinutes(1));

        assertThat(first).isDone();
        assertThatThrownBy(first::get).hasCauseInstanceOf(LockedException.class);
        assertThat(second).isCompletedWithValue("done");
        assertThat(events.withCode(RuntimeCode.BACKGROUND_TASK_FAILED)).hasSize(1);
    }

    @Test
    void errorWhileThePollOfALockReadsTheClock_isRetried() {
        Leases leases = new Leases();
        CompletableFuture<String> result = call(lockIn(leases));
        leases.isHeldElsewhere = false;
        breakable.readings.set(1);

        time.advance(Duration.ofMinutes(1));

        assertThat(result).isCompletedWithValue("done");
    }

    @Test
    void errorWhileALockStartsItsRenewal_failsTheCallAndReleasesTheLease() {
        Leases leases = new Leases();
        Guard guard = lockIn(leases);
        CompletableFuture<String> result = call(guard);
        leases.isHeldElsewhere = false;
        breakable.tasks.set(1);

        time.advance(Duration.ofMinutes(1));

        assertThat(result).isDone();
        assertThatThrownBy(result::get).cause().isSameAs(INJECTED);
        assertThat(leases.held).isZero();
        assertThat(guard.call(() -> "sent")).isEqualTo("sent");
    }

    private Guard lockIn(Leases leases) {
        LeaseRegistry.of(environment).use(leases);
        return Guard.of("send", policy(Locked.class).with(Locked::value, "invoice"));
    }

    @Test
    void errorInTheTimerOfAHedge_leavesTheCallToItsFirstAttempt() {
        CompletableFuture<String> attempt = new CompletableFuture<>();
        CompletableFuture<String> result = Guard.of("find", policy(Hedge.class), Guard.idempotent(true))
                .stage(() -> attempt)
                .toCompletableFuture();
        breakable.readings.set(1);

        time.advance(Duration.ofSeconds(1));
        attempt.complete("done");

        assertThat(time.failures()).containsExactly(INJECTED);
        assertThat(result).isCompletedWithValue("done");
    }

    @Test
    void errorAtTheEndOfARival_failsTheCall() {
        List<CompletableFuture<String>> attempts = new ArrayList<>();
        CompletableFuture<String> result = Guard.of(
                        "find", policy(Hedge.class), Guard.idempotent(true), Guard.classify(BrokenClassifier.class))
                .stage(() -> {
                    attempts.add(new CompletableFuture<>());
                    return attempts.get(attempts.size() - 1);
                })
                .toCompletableFuture();
        time.advance(Duration.ofSeconds(1));

        attempts.get(0).completeExceptionally(new IOException("down"));
        attempts.get(1).complete("done");

        assertThat(result).isDone();
        assertThatThrownBy(result::get).cause().isSameAs(INJECTED);
    }
}
