package com.acme;

import java.security.SecureRandom;
import java.util.Random;
import java.util.function.LongSupplier;

/** Obtains the time and random values in the ways that libraries do. */
public final class Library {
    private static final Random DICE = new SecureRandom();
    private static final Ticker TICKER = new SystemTicker();
    private static final LongSupplier SERIALS = serials();

    private static long logged;

    private Library() {}

    private interface Ticker {
        long read();
    }

    private static final class SystemTicker implements Ticker {
        @Override
        public long read() {
            return System.currentTimeMillis();
        }
    }

    /** A moment. */
    public record Stamp(long millis) {
        /** Creates the current moment. */
        public Stamp() {
            this(now());
        }
    }

    private static LongSupplier serials() {
        return () -> System.nanoTime() << 1;
    }

    /** Returns a random number. */
    public static long token() {
        return token(DICE);
    }

    /** The same, from the generator of the caller. */
    public static long token(Random dice) {
        return dice.nextLong();
    }

    /** The time. */
    public static long now() {
        return TICKER.read();
    }

    /** A number that grows with the time. */
    public static long serial() {
        return SERIALS.getAsLong();
    }

    /** Records the time. */
    public static void log() {
        logged = Math.max(logged, now());
    }

    /** Records the time, which is not part of the result. */
    public static long twice(long number) {
        log();
        return 2 * number;
    }
}
