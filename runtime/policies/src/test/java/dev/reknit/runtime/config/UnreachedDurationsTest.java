package dev.reknit.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.config.UnreachedDurations.Found;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A duration that a timeout cuts short is reported with its consequence for that policy. */
class UnreachedDurationsTest {
    @Test
    void retryWithinAShorterTimeout_isReportedAsNeverStarting() {
        Policy timeout = new Policy("Timeout", Map.of("value", 80L));
        Policy retry = new Policy("Retry", Map.of("maxRetries", 3L, "delay", 100L));

        assertThat(UnreachedDurations.among(List.of(timeout, retry)))
                .singleElement()
                .extracting(Found::message)
                .asString()
                .contains("so no retry ever starts");
    }

    private record Policy(String name, Map<String, Long> numbers) implements UnreachedDurations.Values {
        @Override
        public long number(String attribute) {
            return numbers.getOrDefault(attribute, 0L);
        }

        @Override
        public double real(String attribute) {
            return 0;
        }

        @Override
        public ChronoUnit unit(String attribute) {
            return ChronoUnit.MILLIS;
        }

        @Override
        public boolean isForTimeouts(String on, String except) {
            return true;
        }
    }
}
