package dev.reknit.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The usual form of a duration has its own parser. */
class PlainDurationsTest {
    @ParameterizedTest
    @EnumSource
    void usualForm_isParsedLikeAnyOther(ChronoUnit unit) {
        for (String number : List.of("", "0", "007", "1", "90", "1500", "106752", "999999999", "1000000000")) {
            for (String suffix : List.of("", "ns", "us", "µs", "ms", "s", "m", "h", "d", " s", "S", "x")) {
                String text = number + suffix;

                assertThat(outcome(() -> Durations.parse(text, unit, "key")))
                        .as(text)
                        .isEqualTo(outcome(() -> Durations.parseAnyForm(text, unit, "key")));
            }
        }
    }

    private static Object outcome(LongSupplier parser) {
        try {
            return parser.getAsLong();
        } catch (IllegalArgumentException rejected) {
            return rejected.getMessage();
        }
    }
}
