package dev.reknit.runtime.state;

import dev.reknit.StateCaptureException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.nio.ByteBuffer;
import java.util.Random;

/**
 * The position of a {@link Random} in its sequence. The fields are inaccessible, so they are read by serialization, and
 * restored through public methods.
 *
 * <p>{@link Random#nextGaussian} generates two numbers at once, and keeps the second for its next call. That pending
 * number can only be reproduced by generating it again. So the position is the seed from which the pair was generated,
 * plus the number of steps since. The generator is linear congruential (Knuth, The Art of Computer Programming, 3.2.1),
 * so it can be run backwards to find that seed.
 *
 * @param seed the generator's internal seed at that point
 * @param waits whether a Gaussian number is pending
 * @param steps how many steps to advance after generating the pair
 * @hidden Internal; not part of the API.
 */
public record RandomPosition(long seed, boolean waits, int steps) {
    private static final long MULTIPLIER = 0x5DEECE66DL;
    private static final long INVERSE = 0xDFE05BCB1365L;
    private static final long ADDEND = 0xB;
    private static final long MASK = (1L << 48) - 1;

    /** The number of generator steps needed for two 53-bit random numbers, at two steps each. */
    private static final int STEPS_FOR_TWO = 4;

    private static final int MAX_STEPS = 1 << 22;

    /** The size of the serialized fields: a boolean, a double and a long. One end marker follows them. */
    private static final int FIELD_BYTES = 1 + Double.BYTES + Long.BYTES;

    /**
     * Reads the position of a generator.
     *
     * @throws StateCaptureException for a subclass, or if a Gaussian number has been pending for more than four million
     *     steps
     */
    public static RandomPosition of(Random random) {
        if (random.getClass() != Random.class) {
            throw new StateCaptureException(
                    "The state has a " + random.getClass().getName()
                            + ", whose sequence cannot be rewound; allowed: java.util.Random itself",
                    null);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream stream = new ObjectOutputStream(bytes)) {
            stream.writeObject(random);
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        ByteBuffer fields = ByteBuffer.wrap(bytes.toByteArray(), bytes.size() - FIELD_BYTES - 1, FIELD_BYTES);
        boolean waits = fields.get() != 0;
        double pendingGaussian = fields.getDouble();
        long seed = fields.getLong();
        return waits ? beforePendingPair(pendingGaussian, seed) : new RandomPosition(seed, false, 0);
    }

    private static RandomPosition beforePendingPair(double pendingGaussian, long seed) {
        long at = seed;
        for (int i = 0; i < STEPS_FOR_TWO; i++) {
            at = previous(at);
        }
        for (int steps = 0; steps <= MAX_STEPS; steps++) {
            if (secondGaussian(at) == pendingGaussian) {
                return new RandomPosition(at, true, steps);
            }
            at = previous(at);
        }
        throw new StateCaptureException(
                "The state has a java.util.Random that cannot be rewound: an odd number of nextGaussian"
                        + " calls was followed by millions of other calls; call nextGaussian once more, or use a"
                        + " separate Random for it",
                null);
    }

    private static long previous(long seed) {
        return (seed - ADDEND) * INVERSE & MASK;
    }

    private static long next(long seed) {
        return seed * MULTIPLIER + ADDEND & MASK;
    }

    /**
     * Returns the second Gaussian number of the pair that follows a seed, or NaN if the polar method rejects the pair.
     */
    private static double secondGaussian(long seed) {
        long first = next(seed);
        long second = next(first);
        long third = next(second);
        long fourth = next(third);
        double one = toSignedFraction(first, second);
        double other = toSignedFraction(third, fourth);
        double square = one * one + other * other;
        return square >= 1 || square == 0 ? Double.NaN : other * StrictMath.sqrt(-2 * StrictMath.log(square) / square);
    }

    /** Converts two successive seeds to a number between -1 and 1. */
    private static double toSignedFraction(long high, long low) {
        return 2 * (((high >>> 22 << 27) + (low >>> 21)) * 0x1.0p-53) - 1;
    }

    /** Moves a generator to this position. */
    public void set(Random random) {
        random.setSeed(seed ^ MULTIPLIER); // Cancels the same XOR within setSeed.
        if (waits) {
            double unusedFirstOfPair = random.nextGaussian();
            for (int i = 0; i < steps; i++) {
                int unusedStep = random.nextInt();
            }
        }
    }
}
