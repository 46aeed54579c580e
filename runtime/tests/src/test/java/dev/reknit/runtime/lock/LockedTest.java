package dev.reknit.runtime.lock;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Durability;
import dev.reknit.Locked;
import dev.reknit.LockedException;
import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Mutual exclusion among several processes.
 *
 * <p>The lease store {@code other} stands for a second process. Its {@code take} answers with the token 0 while this
 * process holds the lock.
 */
@ReknitTest
class LockedTest {
    private static final String LOCK = "lock report";

    private VirtualTime time;
    private SimulatedLeases leases;
    private LeaseStore other;

    @BeforeEach
    void shareLeases(Environment environment, VirtualTime given) {
        time = given;
        leases = new SimulatedLeases(given);
        other = leases.of("another process");
        LeaseRegistry.of(environment).use(leases.of("this process"));
    }

    private static Guard locked(int seconds) {
        return Guard.of(
                "report", policy(Locked.class).with(Locked::value, "report").with(Locked::maxWait, seconds));
    }

    private void sleep(int seconds) throws InterruptedException {
        time.sleep(TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void eachCall_hasAHigherToken() {
        List<Long> tokens = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            locked(1).run(() -> tokens.add(Lease.token()));
        }
        assertThat(tokens).isSorted().doesNotHaveDuplicates().hasSize(5);
        assertThatThrownBy(Lease::token).hasMessageStartingWith("This thread is not in a method with @Locked");
    }

    @Test
    void lockHeldByAnotherProcess_isAwaited() {
        long token = other.take(LOCK).token();
        time.schedule(TimeUnit.SECONDS.toNanos(3), () -> other.release(LOCK, token));
        locked(5).run(() -> assertThat(Lease.token()).isGreaterThan(token));
        assertThat(time.now()).isBetween(Duration.ofSeconds(3), Duration.ofMillis(3_600));
    }

    @Test
    void lockThatStaysHeld_rejectsTheCallOnTime() {
        assertThat(other.take(LOCK).token()).isPositive();
        assertThatThrownBy(() -> locked(5).run(() -> {}))
                .isInstanceOf(LockedException.class)
                .hasMessageContaining(
                        "Locked(\"report\") on LockedTest.report: it was not free within 5s: it is held by another process");
        assertThat(time.now()).isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void lock_isHeldAsLongAsTheMethodRuns() throws Exception {
        locked(1).call(() -> {
            for (int i = 0; i < 30; i++) {
                sleep(2);
                assertThat(other.take(LOCK).token()).isZero();
            }
            return true;
        });
        assertThat(other.take(LOCK).token()).isPositive();
    }

    /** The next holder may start only after the lease has expired. */
    @Test
    void failedRenewal_endsTheMethodBeforeTheLeaseExpires() {
        assertThatThrownBy(() -> locked(1).call(() -> {
                    locked(0).run(() -> {}); // The end of a nested call does not exempt the outer one.
                    leases.setDown(true);
                    sleep(60);
                    return true;
                }))
                .isInstanceOf(LockedException.class)
                .hasMessageContaining(
                        "the lock was lost while the method ran: lock report could not be renewed in time")
                .hasCauseInstanceOf(InterruptedException.class);
        assertThat(time.now()).isLessThan(SimulatedLeases.LENGTH);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void methodWithoutItsLock_writesNothingToStores(Environment environment) {
        Store store = FolderStore.open(new SimulatedDisk().open(), FolderStoreSettings.DEFAULTS);
        Stores.of(environment).bind("default", store);
        Store named = Stores.of(environment).named("default");
        List<Long> positions = new ArrayList<>();
        List<Throwable> failures = new ArrayList<>();
        Throwable outcome = catchThrowable(() -> locked(1).run(() -> {
            positions.add(named.append(1, buffer -> {}, Durability.SYNC));
            leases.setDown(true);
            catchThrowable(() -> sleep(60));
            failures.add(catchThrowable(() -> named.append(1, buffer -> {}, Durability.SYNC)));
        }));
        assertThat(outcome).isInstanceOf(LockedException.class);
        assertThat(positions).containsExactly(2L);
        assertThat(failures.get(0))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("Nothing was written to")
                .hasMessageContaining("lock report could not be renewed in time");
        assertThat(named.durable()).as("a token and a record").isEqualTo(2);
    }

    @Test
    void nestedCallWithTheSameLock_reusesIt() {
        locked(1).run(() -> {
            long token = Lease.token();
            locked(0).run(() -> assertThat(Lease.token()).isEqualTo(token));
            assertThat(other.take(LOCK).token()).isZero();
        });
        assertThat(other.take(LOCK).token()).isPositive();
    }

    @Test
    void eachAttempt_reacquiresTheLock() {
        List<Long> tokens = new ArrayList<>();
        Guard guard = Guard.of(
                "report",
                policy(Retry.class).with(Retry::maxRetries, 2),
                policy(Locked.class).with(Locked::value, "report"));
        catchThrowable(() -> guard.run(() -> {
            tokens.add(Lease.token());
            throw new IllegalStateException();
        }));
        assertThat(tokens).hasSize(3).doesNotHaveDuplicates();
    }

    @Test
    void stage_holdsTheLockUntilItCompletes_andOthersWaitWithoutAThread() throws Exception {
        CompletableFuture<String> running = new CompletableFuture<>();
        CompletableFuture<String> first = locked(5).stage(() -> running).toCompletableFuture();
        CompletableFuture<String> second = locked(5)
                .stage(() -> CompletableFuture.completedFuture("second"))
                .toCompletableFuture();
        CompletableFuture<String> impatient =
                locked(1).stage(() -> CompletableFuture.completedFuture("")).toCompletableFuture();
        time.advance(Duration.ofSeconds(2));
        assertThat(second).isNotDone();
        assertThat(impatient).isCompletedExceptionally();
        assertThat(other.take(LOCK).token()).isZero();
        running.complete("first");
        assertThat(time.await(first)).isEqualTo("first");
        assertThat(time.await(second)).isEqualTo("second");
        assertThat(other.take(LOCK).token()).isPositive();
    }

    @Test
    void cancelledStage_leavesTheQueue() throws Exception {
        assertThat(other.take(LOCK).token()).isPositive();
        CompletableFuture<String> waiting =
                locked(60).stage(() -> CompletableFuture.completedFuture("")).toCompletableFuture();
        time.advance(Duration.ofSeconds(1));
        waiting.cancel(true);
        assertThat(time.pending()).isEmpty();
    }

    @Test
    void stageInsideACall_holdsTheLockAfterThatCallReturns() {
        CompletableFuture<String> running = new CompletableFuture<>();
        locked(1).run(() -> locked(1).stage(() -> running));
        assertThat(other.take(LOCK).token()).isZero();
        running.complete("");
        assertThat(other.take(LOCK).token()).isPositive();
    }

    @Test
    void busyProcess_leavesAGapForOthers() {
        CompletableFuture<String> running = new CompletableFuture<>();
        locked(60).stage(() -> running);
        CompletableFuture<String> next =
                locked(60).stage(CompletableFuture<String>::new).toCompletableFuture();
        time.advance(Duration.ofSeconds(2));
        running.complete("");
        time.advance(Duration.ofMillis(100));
        assertThat(other.take(LOCK).token()).isPositive();
        next.cancel(true);
        time.advance(Duration.ofSeconds(1));
    }
}
