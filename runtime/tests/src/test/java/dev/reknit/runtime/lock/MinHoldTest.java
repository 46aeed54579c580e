package dev.reknit.runtime.lock;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.LockedException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.testkit.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A scheduled job runs once per firing. */
class MinHoldTest {
    private static final Guard JOB = Guard.of(
            "job",
            policy(Locked.class)
                    .with(Locked::value, "job")
                    .with(Locked::maxWait, 0)
                    .with(Locked::minHold, 60));
    private static final Guard NIGHTLY = Guard.of(
            "nightly",
            policy(LeaderOnly.class).with(LeaderOnly::value, "nightly").with(LeaderOnly::minHold, 60));

    private final VirtualTime time = VirtualTime.autoAdvancing();
    private final Environment environment = new Environment(time, time, null);
    private final AtomicInteger runs = new AtomicInteger();

    @Test
    void lock_staysTakenFromTheStartOfTheCall() {
        try (Environment.Binding bound = environment.bind()) {
            JOB.run(() -> time.advance(Duration.ofSeconds(20)));
            time.advance(Duration.ofSeconds(39));
            assertThatThrownBy(() -> JOB.run(runs::incrementAndGet)).isInstanceOf(LockedException.class);
            time.advance(Duration.ofSeconds(1));
            JOB.run(runs::incrementAndGet);
        }
        assertThat(runs).hasValue(1);
    }

    @Test
    void successorOfALeader_doesNotRepeatTheFiring(@TempDir Path folder) {
        environment.configuration().set("reknit.locks.folder", folder.toString());
        try (Environment.Binding bound = environment.bind();
                LeaseRegistry registry = LeaseRegistry.of(environment)) {
            NIGHTLY.run(runs::incrementAndGet);
            NIGHTLY.run(runs::incrementAndGet);
            registry.close();
            NIGHTLY.run(runs::incrementAndGet);
        }
        assertThat(runs).hasValue(2);
    }

    @Test
    void storeWithoutSupport_rejectsTheCall_andReleasesTheLock() {
        SimulatedLeases leases = new SimulatedLeases(time);
        LeaseRegistry.of(environment).use(leases.of("one"));
        try (Environment.Binding bound = environment.bind()) {
            assertThatThrownBy(() -> JOB.run(runs::incrementAndGet))
                    .isInstanceOf(LockedException.class)
                    .hasMessageContaining("minHold");
        }
        assertThat(runs).hasValue(0);
        assertThat(leases.of("two").take("lock job").token()).isPositive();
    }
}
