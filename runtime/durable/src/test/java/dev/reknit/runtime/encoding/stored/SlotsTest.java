package dev.reknit.runtime.encoding.stored;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlotsTest {
    private static final int IN_ROW = 20_000;
    private static final int ROWS = 40;

    /**
     * A state whose objects are continually replaced retains a few from each range. A linear probe of a whole range
     * would take minutes.
     */
    @Timeout(20)
    @ParameterizedTest
    @ValueSource(longs = {1 << 20, 1 << 21, 1 << 24, 1_000_000, 1L << 32})
    void numbersInDistantRanges_areFoundQuickly(long apart) {
        Slots slots = new Slots();
        boolean right = true;
        for (int i = 0; i < ROWS * IN_ROW; i++) {
            right &= slots.of(i / IN_ROW * apart + i % IN_ROW) == i;
        }
        for (int i = 0; i < ROWS * IN_ROW; i++) {
            right &= slots.find(i / IN_ROW * apart + i % IN_ROW) == i;
        }
        assertThat(right).isTrue();
        assertThat(slots.find(IN_ROW)).isEqualTo(-1);
    }

    @Test
    void clear_removesAllNumbers() {
        Slots slots = new Slots();
        assertThat(slots.of(7)).isZero();
        slots.clear();
        assertThat(slots.find(7)).isEqualTo(-1);
        assertThat(slots.of(8)).isZero();
    }
}
