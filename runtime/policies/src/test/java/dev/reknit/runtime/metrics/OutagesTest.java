package dev.reknit.runtime.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.metrics.AvailabilityHistory.Tally;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A method is observed only while successes are counted. */
class OutagesTest {
    private final Metrics metrics = new Metrics(() -> {}, (_, _) -> {});
    private final MeterSet set = new MeterSet(metrics, "a.B.c");
    private final InvocationMeters calls = new InvocationMeters(set, false);
    private long now;

    /** Ends a call each 10 ns: {@code +} returns, and {@code -} fails. */
    private Tally after(String outcomes) {
        for (char each : outcomes.toCharArray()) {
            now += 10;
            calls.ended(each == '+', false);
        }
        return Objects.requireNonNull(set.outages()).seen(AvailabilityHistory.EVER);
    }

    @Test
    void timeAndFailuresWithoutCounting_areLeftOut() {
        set.watchOutagesSince(now, () -> now);
        metrics.show(set);
        assertThat(after("-----")).isEqualTo(Tally.NONE);

        metrics.countSuccesses(true);
        assertThat(after("--++-+")).isEqualTo(new Tally(2, 30, 2, 30));

        metrics.countSuccesses(false);
        assertThat(after("--+")).isEqualTo(new Tally(2, 30, 2, 30));
    }
}
