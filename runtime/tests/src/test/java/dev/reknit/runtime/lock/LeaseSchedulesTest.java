package dev.reknit.runtime.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.Scheduler;
import dev.reknit.runtime.time.Scheduler.Cancellable;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Processes that request a lease, work, pause and resume, in random order. */
class LeaseSchedulesTest {
    private static final int STEPS = 3_000;

    /** A simulated process. Its scheduled tasks do not run while it is paused. */
    private static final class Program implements Scheduler {
        private final VirtualTime time;
        private final NamedLock lock;
        private final List<Runnable> late = new ArrayList<>();
        private boolean paused;
        private NamedLock.Request request;

        Program(VirtualTime time, SimulatedLeases leases, int number) {
            this.time = time;
            this.lock = new NamedLock("lock", leases.of("program " + number), new Environment(time, this, null));
        }

        @Override
        public Cancellable schedule(long nanos, Runnable task) {
            boolean[] cancelled = {false};
            Runnable unlessCancelled = () -> {
                if (!cancelled[0]) {
                    task.run();
                }
            };
            Cancellable scheduled = time.schedule(nanos, () -> {
                if (paused) {
                    late.add(unlessCancelled);
                } else {
                    unlessCancelled.run();
                }
            });
            return () -> {
                cancelled[0] = true;
                scheduled.cancel();
            };
        }

        void pause(boolean is) {
            paused = is;
            while (!paused && !late.isEmpty()) {
                late.remove(0).run();
            }
        }

        void step(boolean asks) {
            if (paused) {
                return;
            }
            if (request == null && asks) {
                request = lock.request(Long.MAX_VALUE, failure -> failure, () -> false);
                if (lock.enqueue(request)) {
                    lock.serveNext();
                }
            } else if (request != null && !asks) {
                request.end();
                request = null;
            }
        }

        /** The lease that it may rely on; null if it has none. */
        Lease lease() {
            Lease lease = request == null ? null : request.lease();
            return lease == null || lease.whyLost() != null ? null : lease;
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void randomSchedules_neverHaveTwoHolders(long seed) {
        Random random = new Random(seed);
        VirtualTime time = VirtualTime.autoAdvancing();
        SimulatedLeases leases = new SimulatedLeases(time);
        List<Program> programs = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            programs.add(new Program(time, leases, i));
        }
        Set<Long> tokens = new HashSet<>();
        long highest = 0;
        for (int i = 0; i < STEPS; i++) {
            Program program = programs.get(random.nextInt(programs.size()));
            if (random.nextInt(5) == 0) {
                program.pause(random.nextInt(3) == 0);
            } else {
                program.step(random.nextBoolean());
            }
            leases.setDown(random.nextInt(20) == 0);
            time.advance(Duration.ofMillis(random.nextInt(4_000)));
            List<Lease> held = new ArrayList<>();
            programs.forEach(each -> {
                if (each.lease() != null) {
                    held.add(each.lease());
                }
            });
            assertThat(held).as("seed " + seed + ", step " + i).hasSizeLessThanOrEqualTo(1);
            for (Lease each : held) {
                assertThat(each.number()).isGreaterThanOrEqualTo(highest);
                highest = each.number();
                tokens.add(highest);
            }
        }
        assertThat(tokens).hasSizeGreaterThan(100);
    }
}
