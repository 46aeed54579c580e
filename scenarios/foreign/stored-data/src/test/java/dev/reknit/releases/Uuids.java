package dev.reknit.releases;

import java.math.BigInteger;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.LongStream;

/** Recognizes the UUIDs of calls without a secret. */
final class Uuids {
    private static final long FIRST_INVERSE = inverse(0xbf58476d1ce4e5b9L);
    private static final long SECOND_INVERSE = inverse(0x94d049bb133111ebL);

    private Uuids() {}

    /** Whether a string starts with a UUID whose halves are consecutive outputs of a {@link SplittableRandom}. */
    static boolean isPredictable(String text) {
        UUID uuid = UUID.fromString(text.substring(0, 36));
        return LongStream.range(0, 16)
                .map(version -> (uuid.getMostSignificantBits() & ~0xF000L) | (version << 12))
                .map(output -> unshift(unshift(unshift(output, 31) * SECOND_INVERSE, 27) * FIRST_INVERSE, 30))
                .anyMatch(state -> new SplittableRandom(state).nextLong() << 2 == uuid.getLeastSignificantBits() << 2);
    }

    private static long unshift(long value, int bits) {
        return value ^ (value >>> bits) ^ (value >>> (2 * bits));
    }

    private static long inverse(long odd) {
        return BigInteger.valueOf(odd)
                .modInverse(BigInteger.ONE.shiftLeft(Long.SIZE))
                .longValue();
    }
}
