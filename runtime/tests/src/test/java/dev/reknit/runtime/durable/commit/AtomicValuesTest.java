package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The last call before a crash writes an external value to an atomic variable, which other threads may also change. */
class AtomicValuesTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    /** The external value. It differs during recovery, so a replay of the call would write another one. */
    private static final ThreadLocal<Integer> ID = new ThreadLocal<>();

    private final SimulatedDisk disk = new SimulatedDisk();

    enum Place {
        NUMBER,
        REFERENCE,
        ADDER,
        MADE_BY_AN_EARLIER_CALL
    }

    @Checkpointed(name = "gauge")
    static final class Gauge {
        private final AtomicLong number = new AtomicLong();
        private final AtomicReference<String> text = new AtomicReference<>("");
        private final LongAdder adder = new LongAdder();
        private final Map<String, AtomicLong> named = new HashMap<>();

        @Journaled
        void open() {
            named.put("a", new AtomicLong());
        }

        @Journaled
        void write(Place place) {
            int id = ID.get();
            switch (place) {
                case NUMBER -> number.set(id);
                case REFERENCE -> text.set("id " + id);
                case ADDER -> adder.add(id);
                case MADE_BY_AN_EARLIER_CALL ->
                    Objects.requireNonNull(named.get("a")).set(id);
            }
        }

        @Journaled
        synchronized void writeWithMonitor(Place place) {
            write(place);
        }

        @Override
        public String toString() {
            return number + " " + text + " " + adder + " " + named;
        }
    }

    @Checkpointed(name = "histogram", journal = JournalMode.CALLS)
    static final class Histogram {
        private final AtomicLongArray counts = new AtomicLongArray(2);

        @Journaled
        long count() {
            return counts.incrementAndGet(1);
        }
    }

    @Test
    void unsaveableObject_isRecoveredFromItsJournal() {
        for (int process = 0; process < 2; process++) {
            World world = new World(disk);
            Histogram histogram = new Histogram();
            histogram.count();
            assertThat(histogram.count()).isEqualTo(2 * process + 2);
            world.crash(disk, NOTHING_UNSAFE_KEPT);
        }
    }

    @ParameterizedTest
    @EnumSource
    void value_isRecoveredUnchanged(Place place) {
        World world = new World(disk);
        Gauge gauge = new Gauge();
        for (int process = 0; process < 2; process++) {
            gauge.open();
            ID.set(100 + process);
            if (process == 0) {
                gauge.write(place);
            } else {
                gauge.writeWithMonitor(place);
            }
            String acknowledged = gauge.toString();
            world.crash(disk, NOTHING_UNSAFE_KEPT);
            ID.set(7);
            world = new World(disk);
            gauge = new Gauge();
            assertThat(gauge).hasToString(acknowledged);
            assertThat(world.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
        world.close();
    }
}
