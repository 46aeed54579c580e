package dev.reknit.runtime.classify;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryAfterHeaderTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "30|''|30",
                "Tue, 01 Jan 2030 00:00:20 GMT|''|20",
                "Tuesday, 01-Jan-30 00:00:20 GMT|''|20",
                "Tue Jan  1 00:00:20 2030|''|20",
                "Tue, 01 Jan 2030 01:00:20 GMT|Tue, 01 Jan 2030 01:00:00 GMT|20",
                "Sunday, 06-Nov-94 08:49:37 GMT|Sun, 06 Nov 1994 08:49:17 GMT|20",
                "99999999999999999999|''|9223372036854775807",
                "-5|''|0",
                "soon|''|0",
                "''|''|0"
            })
    void value_givesTheDelay(String value, String date, long seconds) {
        assertThat(RetryAfterHeader.parse(value, date, Instant.parse("2030-01-01T00:00:00Z")))
                .isEqualTo(Duration.ofSeconds(seconds));
    }
}
