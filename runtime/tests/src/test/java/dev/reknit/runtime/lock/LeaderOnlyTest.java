package dev.reknit.runtime.lock;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.LeaderOnly;
import dev.reknit.LockedException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Of two processes, only the leader runs a leader-only method. Each call that runs adds the name of its process and its
 * fencing token to {@code done}.
 */
class LeaderOnlyTest {
    private final VirtualTime time = VirtualTime.autoAdvancing();
    private final SimulatedLeases leases = new SimulatedLeases(time);
    private final Environment one = program("one");
    private final Environment two = program("two");
    private final List<String> done = new ArrayList<>();

    private Environment program(String name) {
        Environment environment = new Environment(time, time, null);
        LeaseRegistry.of(environment).use(leases.of(name));
        return environment;
    }

    private void work(Environment program, String text) {
        try (Environment.Binding bound = program.bind()) {
            Guard.of("clean", policy(LeaderOnly.class).with(LeaderOnly::value, "cleaner"))
                    .run(() -> done.add(text + " " + Lease.token()));
        }
    }

    @Test
    void firstProcess_leadsUntilItEnds() {
        for (int i = 0; i < 20; i++) {
            work(one, "one");
            work(two, "two");
            time.advance(Duration.ofSeconds(7));
        }
        assertThat(done).hasSize(20).containsOnly("one 1");
        LeaseRegistry.of(one).close();
        time.advance(Duration.ofSeconds(4));
        work(two, "two");
        assertThat(done).hasSize(21).endsWith("two 2");
        LeaseRegistry.of(two).close();
        assertThat(time.pending()).isEmpty();
    }

    @Test
    void leaderWithoutADatabase_stopsAndNobodyWorks() {
        work(one, "one");
        leases.setDown(true);
        try (Environment.Binding bound = one.bind()) {
            // An exception would end the schedule of an executor.
            boolean isInterrupted = Guard.of("clean", policy(LeaderOnly.class).with(LeaderOnly::value, "cleaner"))
                    .call(() -> catchThrowable(() -> time.sleep(TimeUnit.SECONDS.toNanos(60)))
                            instanceof InterruptedException);
            assertThat(isInterrupted).isTrue();
            assertThat(Thread.interrupted()).isFalse();
        }
        work(one, "one");
        work(two, "two");
        assertThat(done).containsExactly("one 1");
        leases.setDown(false);
        time.advance(Duration.ofSeconds(10));
        work(two, "two");
        assertThat(done).containsExactly("one 1", "two 2");
    }

    @Test
    void callThatOutlastsTheShutdown_keepsTheLeaseUntilItEnds() {
        try (Environment.Binding bound = one.bind()) {
            Guard.of("clean", policy(LeaderOnly.class).with(LeaderOnly::value, "cleaner"))
                    .run(() -> {
                        LeaseRegistry.of(one).close();
                        tryToLeadForAMinute();
                        done.add("one " + Lease.token());
                    });
        }
        time.advance(Duration.ofSeconds(4));
        work(two, "two");

        assertThat(done).containsExactly("one 1", "two 2");
    }

    @Test
    void transactionThatOutlastsTheShutdown_keepsTheLeaseUntilItEnds() {
        List<Runnable> atCommit = new ArrayList<>();
        LeaseRegistry.of(one).watch(atCommit::add);
        work(one, "one");
        LeaseRegistry.of(one).close();
        tryToLeadForAMinute();
        assertThat(done).containsExactly("one 1");

        atCommit.forEach(Runnable::run);
        time.advance(Duration.ofSeconds(4));
        work(two, "two");

        assertThat(done).containsExactly("one 1", "two 2");
    }

    @Test
    void leaseThatIsLostDuringTheShutdown_interruptsTheCall() {
        try (Environment.Binding bound = one.bind()) {
            Guard guard = Guard.of("clean", policy(LeaderOnly.class).with(LeaderOnly::value, "cleaner"));
            guard.run(() -> {
                LeaseRegistry.of(one).close();
                leases.setDown(true);
                time.advance(SimulatedLeases.LENGTH.minusMillis(1));
                done.add("interrupted " + Thread.currentThread().isInterrupted());
            });
        }
        assertThat(done).containsExactly("interrupted true");
    }

    private void tryToLeadForAMinute() {
        for (int second = 0; second < 60; second++) {
            time.advance(Duration.ofSeconds(1));
            work(two, "two");
        }
    }

    @Test
    void leaderWithoutADatabase_failsTheTransactionAroundItsCall() {
        List<Runnable> atEnd = new ArrayList<>();
        LeaseRegistry.of(one).watch(atEnd::add);
        try (Environment.Binding bound = one.bind()) {
            Guard guard = Guard.of("clean", policy(LeaderOnly.class).with(LeaderOnly::value, "cleaner"));

            assertThatThrownBy(() -> guard.call(() -> {
                        leases.setDown(true);
                        return catchThrowable(() -> time.sleep(TimeUnit.SECONDS.toNanos(60)));
                    }))
                    .isInstanceOf(LockedException.class)
                    .hasMessageContaining("leadership was lost while the method ran");
        } finally {
            atEnd.forEach(Runnable::run);
        }
    }
}
