package dev.reknit.cluster.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member's cluster time ignores a minority of wrong clocks. The arguments of {@code read} are another member, the
 * time that it reported, and the round-trip time; all times are in milliseconds.
 */
class ClusterClockTest {
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final long START = 1_000 * DAY;

    private long elapsed;
    private long skew;
    private final ClusterClock clock = new ClusterClock(() -> START + elapsed + skew, () -> elapsed, () -> START);

    /** Errors are in days, this member's first. */
    @ParameterizedTest
    @ValueSource(strings = {"1 0 0", "-1 0 0", "0 1 0", "0 0 -1", "0 1", "1 0", "0 -1", "-1 0", "1 1 0 0 0", "0"})
    void minorityOfWrongClocks_isIgnored_andTimeMovesOn(String errors) {
        long[] days = Stream.of(errors.split(" ")).mapToLong(Long::parseLong).toArray();
        skew = days[0] * DAY;
        for (int i = 1; i < days.length; i++) {
            clock.read("member " + i, START + days[i] * DAY, 1);
        }
        assertThat(clock.millis()).isEqualTo(START);
        elapsed = 2_000;
        assertThat(clock.millis()).isEqualTo(START + 2_000);
    }

    @Test
    void slowFirstAnswers_overruleOnlyAClockThatIsOffByMoreThanTheirDelay() {
        elapsed = 6_000;
        clock.read("b", START, 6_000);
        clock.read("c", START, 6_000);
        assertThat(clock.millis()).isEqualTo(START + 6_000);

        skew = DAY;
        clock.retain(List.of());
        clock.read("b", START, 6_000);
        clock.read("c", START, 6_000);
        assertThat(clock.millis()).isEqualTo(START + 6_000);
    }

    @Test
    void slowAnswer_replacesNoReading() {
        clock.read("b", START, 1);
        elapsed = 60_000;
        clock.read("b", START, 60_000);
        assertThat(clock.millis()).isEqualTo(START + 60_000);
    }
}
