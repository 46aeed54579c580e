package dev.reknit.runtime.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.reknit.runtime.config.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NanosTest {
    @ParameterizedTest
    @CsvSource({
        "PT0.25S, 250ms",
        "PT9.817994635S, 9.818s",
        "PT0.298400123S, 298.4ms",
        "PT1.5S, 1.5s",
        "PT2M, 2m",
        "PT1M30S, 90s",
        "PT90M, 90m",
        "PT24H, 1d",
        "PT0.0000015S, 1.5us",
        "PT0.000000001S, 1ns",
        "PT0S, 0ms",
    })
    void formattedDuration_isShortAndValidAsASetting(Duration duration, String text) {
        assertThat(Nanos.text(duration.toNanos())).isEqualTo(text);
        assertThat(Durations.parse(text, ChronoUnit.NANOS, "")).isCloseTo(duration.toNanos(), withinPercentage(1));
    }
}
