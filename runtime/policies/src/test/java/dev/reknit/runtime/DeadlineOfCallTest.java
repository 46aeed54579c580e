package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.runtime.time.Watch;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** An asynchronous call keeps its deadline, however long the thread pauses while the deadline is handed over. */
class DeadlineOfCallTest {
    @Test
    void clockAdvancesBetweenReadings_doesNotPostponeTheCallsDeadline() {
        Hasty clock = new Hasty();
        Environment environment = new Environment(clock, SystemTime.INSTANCE, null);
        long ticket = environment.watch().enter(100, false);
        long begun = clock.now;

        long left = Deadline.ofCall(environment, ticket).leftNanos();

        assertThat(clock.now + left).isEqualTo(begun + 100);
    }

    @Test
    void clockAdvancesBetweenReadings_doesNotPostponeTheThreadsDeadline() {
        Hasty clock = new Hasty();
        Environment environment = new Environment(clock, SystemTime.INSTANCE, null);
        try (Environment.Binding ignored = environment.bind()) {
            long unused = environment.watch().enter(100, false);
            long begun = clock.now;

            long left = Deadline.current().leftNanos();

            assertThat(clock.now + left).isBetween(begun + 90, begun + 100);
        }
    }

    @Test
    void inRealTime_deadlineMatchesTheWatch() {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        Watch watch = environment.watch();
        long ticket = watch.enter(Duration.ofHours(1).toNanos(), false);
        try {
            long before = watch.leftNanos(ticket);
            long left = Deadline.ofCall(environment, ticket).leftNanos();

            assertThat(left).isBetween(watch.leftNanos(ticket), before);
        } finally {
            assertThat(watch.leave(ticket)).isTrue();
        }
    }

    /** A clock that advances by 10 ns at each reading. */
    private static final class Hasty implements Clock {
        long now;

        @Override
        public long nanoTime() {
            now += 10;
            return now;
        }

        @Override
        public void sleep(long nanos) {
            now += nanos;
        }
    }
}
