package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RandomPositionTest {
    @ParameterizedTest
    @ValueSource(longs = {0, -1, 42, Long.MIN_VALUE})
    void generatorAtTheSamePosition_continuesTheSequence(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 200; i++) {
            Random other = new Random(1);
            RandomPosition.of(random).set(other);
            assertThat(RandomPosition.of(other)).isEqualTo(RandomPosition.of(random));
            double next = i % 3 == 0 ? random.nextGaussian() : random.nextInt();
            assertThat(i % 3 == 0 ? other.nextGaussian() : other.nextInt()).isEqualTo(next);
        }
    }
}
