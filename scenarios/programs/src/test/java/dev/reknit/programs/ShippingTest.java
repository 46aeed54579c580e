package dev.reknit.programs;

import dev.reknit.programs.ShippingTrial.Size;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Random programs with moves, removal, passivation, reflective copies and three releases; see {@link ShippingTrial}. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class ShippingTest {
    static final Size SMALL = new Size(3, 0, 3, 12, 4);

    private static final int SCALE = Integer.getInteger("shipping", Boolean.getBoolean("reknit.slow") ? 40 : 1);

    @Test
    void smallStates() throws InterruptedException {
        run(10 * SCALE, SMALL);
    }

    @Test
    void largeStates() throws InterruptedException {
        run(SCALE, new Size(3, 80, 3, 10, 3));
    }

    @Test
    void manyObjectsAndThreads_withCompaction() throws InterruptedException {
        run(SCALE, new Size(40, 3, 16, 20, 3));
    }

    private static void run(int programs, Size size) throws InterruptedException {
        Seeds.forEach(programs, seed -> {
            try {
                new ShippingTrial(seed, size).run();
            } catch (Throwable failure) {
                throw new AssertionError("With -Dreknit.seed=" + seed + ": " + failure.getMessage(), failure);
            }
        });
    }
}
