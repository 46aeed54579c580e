package dev.reknit.runtime.redundancy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.metrics.Meter;
import dev.reknit.runtime.reliability.Lifetimes;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The failures, repairs, uptime and downtime of a pool and of each of its instances. */
class PoolLifetimesTest {
    private static final long SECOND = 1_000_000_000;

    private final World world = new World();
    private final FakeMirror a = new FakeMirror("a");
    private final FakeMirror b = new FakeMirror("b");
    private final List<Mirror> mirrors = List.of(a, b);

    @Redundant(from = "mirrors")
    @Idempotent
    private final Mirror mirror =
            (Mirror) RedundantField.create(MethodHandles.lookup(), "mirror").instance(this);

    @AfterEach
    void unbind() {
        world.close();
    }

    /** Returns the figures of the pool for {@code ""}, or of an instance for a slash and its name. */
    private Lifetimes seen(String subject) {
        return Lifetimes.of(Environment.current()).stream()
                .filter(each -> each.subject().equals(getClass().getName() + ".mirror" + subject))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void firstCall_notifiesStateListenersOnce() throws IOException {
        int[] told = {0};
        Environment.current().onStates(() -> told[0]++);
        mirror.fetch("x");
        mirror.fetch("x");
        assertThat(told[0]).isEqualTo(1);
    }

    @Test
    void failuresAndRepairs_areTimedForInstancesAndTheWhole() throws IOException {
        mirror.fetch("x");
        world.time.advanceMillis(10_000);
        a.failing();
        mirror.fetch("x");
        world.time.advanceMillis(2_000);
        b.failing();
        assertThatThrownBy(() -> mirror.fetch("x")).isInstanceOf(AllInstancesFailedException.class);
        world.time.advanceMillis(3_000);
        a.failing(null);
        mirror.fetch("x");
        world.time.advanceMillis(1_000);

        assertThat(seen("")).isEqualTo(new Lifetimes(seen("").subject(), 1, 13 * SECOND, 1, 3 * SECOND, 2, 1));
        assertThat(seen("/a")).isEqualTo(new Lifetimes(seen("/a").subject(), 1, 11 * SECOND, 1, 5 * SECOND, 0, 0));
        assertThat(seen("/b"))
                .as("nobody knows whether it is back")
                .isEqualTo(new Lifetimes(seen("/b").subject(), 1, 12 * SECOND, 0, 4 * SECOND, 0, 0));
        assertThat(Environment.current().metrics().meters())
                .filteredOn(each ->
                        each.toString().contains("faults") && each.toString().contains("threw"))
                .extracting(Meter::value)
                .containsExactly(3L);
    }
}
