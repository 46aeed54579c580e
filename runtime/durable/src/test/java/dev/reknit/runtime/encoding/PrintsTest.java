package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrintsTest {
    private final Fingerprints prints = new Fingerprints();

    /** The halves of -1 cancel out. */
    @ParameterizedTest
    @CsvSource({"1, 7", "63, -1", "64, 7", "1000000, -1"})
    void print_isThereUntilItIsRemoved(long number, long print) {
        prints.put(number, 3);
        prints.put(number, print);
        prints.put(number + 1, 3);
        assertThat(prints.is(number, print)).isTrue();
        assertThat(prints.is(number, 3)).isFalse();
        assertThat(prints.count()).isEqualTo(2);

        prints.remove(number);
        prints.remove(number);
        assertThat(prints.has(number)).isFalse();
        assertThat(prints.is(number + 1, 3)).isTrue();
        assertThat(prints.count()).isOne();
    }
}
