package dev.reknit.runtime.encoding.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrintsTest {
    private final Fingerprints fingerprints = new Fingerprints();

    /** The halves of -1 cancel out. */
    @ParameterizedTest
    @CsvSource({"1, 7", "63, -1", "64, 7", "1000000, -1"})
    void fingerprint_isFoundUntilItIsRemoved(long number, long print) {
        fingerprints.put(number, 3);
        fingerprints.put(number, print);
        fingerprints.put(number + 1, 3);
        assertThat(fingerprints.is(number, print)).isTrue();
        assertThat(fingerprints.is(number, 3)).isFalse();
        assertThat(fingerprints.count()).isEqualTo(2);

        fingerprints.remove(number);
        fingerprints.remove(number);
        assertThat(fingerprints.has(number)).isFalse();
        assertThat(fingerprints.is(number + 1, 3)).isTrue();
        assertThat(fingerprints.count()).isOne();
    }
}
