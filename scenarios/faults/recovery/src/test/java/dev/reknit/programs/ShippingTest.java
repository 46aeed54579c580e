package dev.reknit.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.programs.ShippingTrial.Size;
import dev.reknit.runtime.state.VerificationMode.Level;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random programs with moves, removal, passivation, reflective copies, library collections and three releases; see
 * {@link ShippingTrial}.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class ShippingTest {
    static final Size SMALL = new Size(3, 0, 3, 12, 4, Level.STRICT);

    private static final int SCALE = Integer.getInteger("shipping", Boolean.getBoolean("reknit.slow") ? 10 : 1);

    @Test
    @Tag("smoke")
    void smallStates_matchTheModel() throws InterruptedException {
        run(4 * SCALE, SMALL);
    }

    @Test
    void largeStates_matchTheModel() throws InterruptedException {
        run(SCALE, new Size(3, 70, 3, 6, 2, Level.STRICT));
    }

    @Test
    void partsFromGettersChangedInBatchesOfAThousand_matchTheModel() throws InterruptedException {
        run(SCALE, new Size(2, ShippingTrial.BATCH, 2, 3, 3, Level.OFF));
    }

    /**
     * Verification reads the whole state in each call, and its fallback comparisons differ from those in production.
     */
    @Test
    void programsWithoutVerification_matchTheModel() throws InterruptedException {
        run(4 * SCALE, new Size(3, 0, 2, 25, 4, Level.OFF));
        run(2 * SCALE, new Size(3, 70, 2, 25, 3, Level.OFF));
    }

    /** Untracked parts of a parcel change while it is away from a large depot, to which it returns. */
    @ParameterizedTest
    @ValueSource(longs = {13, 15, 19, 43})
    void returnToALargeState_losesNoChange(long seed) throws Throwable {
        new ShippingTrial(seed, new Size(3, 70, 2, 25, 3, Level.OFF)).run();
    }

    @Test
    void manyObjectsAndThreadsWithCompaction_matchTheModel() throws InterruptedException {
        assertThat(run(SCALE, new Size(40, 3, 16, 20, 3, Level.STRICT)))
                .as("compacted")
                .isTrue();
    }

    /** Returns whether any store was compacted. */
    private static boolean run(int programs, Size size) throws InterruptedException {
        AtomicBoolean compacted = new AtomicBoolean();
        Seeds.forEach(programs, seed -> {
            try {
                ShippingTrial trial = new ShippingTrial(seed, size);
                trial.run();
                compacted.compareAndSet(false, trial.hasCompacted());
            } catch (Throwable failure) {
                throw new AssertionError("With -Dreknit.seed=" + seed + ": " + failure.getMessage(), failure);
            }
        });
        return compacted.get();
    }
}
