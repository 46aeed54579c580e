package dev.reknit.runtime.ratelimit;

import dev.reknit.runtime.time.Clock;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;

/**
 * A sliding-window limit. A ring holds the times of the latest calls, and a call is admitted if the oldest is at least
 * one window old. It needs 8 bytes per permit, and O(1) time and one reading of the clock per call. Lock-free, and
 * without allocation.
 *
 * <p>A call's <i>turn</i> is the number of calls before it. The call takes it by replacing the oldest time with its
 * own. Then it, or the next caller, advances the head, as in the queue of M. Michael and M. Scott ("Simple, Fast, and
 * Practical Non-Blocking and Blocking Concurrent Queue Algorithms", PODC 1996). The lowest bit of an entry alternates
 * with each round of the ring, and shows whether the turn was taken. The clock is read after the head, so the times in
 * the ring are ordered, and there is no ABA problem.
 *
 * <p>To grow, to apply new settings, or after the clock has gone back, {@link #adopt} <i>seals</i> the ring, so that no
 * further turn can be taken, and replaces it by a copy.
 */
final class RollingLimit implements Limit {
    private volatile Ring current;

    /**
     * The size of the ring, unless the limit is lower. The capacity doubles when more calls than it can hold fall into
     * one window.
     */
    private int capacity;

    /**
     * Set by the first call that needs several permits. From then on all calls take the lock, so that no call can take
     * a turn between the turns of a multi-permit call.
     */
    private volatile boolean weighted;

    RollingLimit(RateLimitSettings settings, int capacity) {
        this.capacity = capacity;
        current = new Ring(settings, capacity, 0);
    }

    @Override
    public long take(int permits, Clock clock) {
        return permits == 1 && !weighted ? takeOne(clock) : takeAll(permits, clock);
    }

    private synchronized long takeAll(int wanted, Clock clock) {
        weighted = true;
        Ring ring = current;
        int permits = Math.min(wanted, ring.settings.value());
        // The permits are available if at most (value - permits) turns are within the window, so the turn before those
        // must have left it. A turn that is no longer in the ring has left it.
        long turnsBack = ring.settings.value() - permits + 1L;
        if (turnsBack <= Math.min(ring.head, ring.size())) {
            long elapsed = Ring.between(ring.word(ring.head - turnsBack), clock.nanoTime());
            if (elapsed < 0) {
                clockWentBack(ring, clock);
            }
            if (elapsed < ring.settings.windowNanos()) {
                return ring.settings.windowNanos() - Math.max(0, elapsed);
            }
        }
        // The check has found room for all. If a turn fails nevertheless, the earlier ones are not given back.
        long wait = TAKEN;
        for (int i = 0; i < permits && wait == TAKEN; i++) {
            wait = takeOne(clock);
        }
        return wait;
    }

    private long takeOne(Clock clock) {
        while (true) {
            Ring ring = current;
            long turn = ring.head;
            long oldest = ring.word(turn);
            if (oldest == Ring.SEALED) {
                Thread.onSpinWait(); // The ring is being replaced.
                continue;
            }
            if (Ring.isTaken(oldest, ring.round(turn))) {
                ring.advanceHead(turn); // Another call has taken this turn, but has not advanced the head yet.
                continue;
            }
            if (turn != ring.head) {
                continue; // The head has moved, so the word may belong to a later turn.
            }
            // Read the clock after the word, so that no time in the ring is later than now.
            long now = clock.nanoTime();
            long elapsed = Ring.between(oldest, now);
            boolean neverUsed = turn < ring.size();
            if (neverUsed || elapsed >= ring.settings.windowNanos()) {
                if (ring.take(turn, oldest, now)) {
                    return TAKEN;
                }
            } else if (ring.size() < ring.settings.value()) {
                grow(ring, clock); // The ring is full, but the limit is not reached.
            } else if (elapsed >= 0) {
                return ring.settings.windowNanos() - elapsed;
            } else {
                clockWentBack(ring, clock);
            }
        }
    }

    private synchronized void grow(Ring ring, Clock clock) {
        if (ring == current) {
            capacity *= 2;
            adopt(ring.settings, clock);
        }
    }

    private synchronized void clockWentBack(Ring ring, Clock clock) {
        if (ring == current) {
            adopt(ring.settings, clock);
        }
    }

    @Override
    public synchronized void adopt(RateLimitSettings settings, Clock clock) {
        Ring old = current;
        long turns = old.seal();
        current = old.copy(settings, capacity, turns, clock.nanoTime());
    }

    /** Does nothing. A settled limit cannot have this type, unless a method with the same name has imposed it. */
    @Override
    public void settle(long difference, Clock clock) {}

    @Override
    public boolean isIdle(long nowNanos) {
        Ring ring = current;
        long turn = ring.head;
        return turn == 0 || Ring.between(ring.word(turn - 1), nowNanos) >= ring.settings.windowNanos();
    }

    @Override
    public long accepted() {
        Ring ring = current;
        return ring.acceptedBefore + ring.head;
    }

    private static final class Ring {
        /**
         * The marker that replaces the oldest time while the ring is being replaced, so that no call can take that
         * turn.
         */
        static final long SEALED = 1L << 62;

        private static final VarHandle WORD = MethodHandles.arrayElementVarHandle(long[].class);
        private static final VarHandle HEAD;

        static {
            try {
                HEAD = MethodHandles.lookup().findVarHandle(Ring.class, "head", long.class);
            } catch (ReflectiveOperationException impossible) {
                throw new ExceptionInInitializerError(impossible);
            }
        }

        final RateLimitSettings settings;

        /** The number of accepted calls before turn 0 of this ring. */
        final long acceptedBefore;

        /**
         * The ring's entries. Each holds a time shifted left by one bit, and in bit 0 the lowest bit of the round in
         * which the turn was taken.
         */
        private final long[] words;

        /** The ring entry that was overwritten by the {@code SEALED} marker. */
        private long wordUnderSeal;

        /** The next turn. */
        volatile long head;

        Ring(RateLimitSettings settings, int capacity, long acceptedBefore) {
            this.settings = settings;
            this.acceptedBefore = acceptedBefore;
            words = new long[Math.min(capacity, settings.value())];
            // Bit 0 differs from that of round 0, so no turn counts as taken.
            Arrays.fill(words, 1);
        }

        int size() {
            return words.length;
        }

        long round(long turn) {
            return turn / words.length;
        }

        /** Returns the ring entry at the position of a turn. */
        long word(long turn) {
            return (long) WORD.getVolatile(words, index(turn));
        }

        static boolean isTaken(long word, long round) {
            return ((word ^ round) & 1) == 0;
        }

        /** Returns the nanoseconds from the time in a word to another time; correct up to 146 years. */
        static long between(long word, long time) {
            return ((time << 1) - (word & ~1L)) >> 1;
        }

        boolean take(long turn, long oldest, long now) {
            boolean taken = WORD.compareAndSet(words, index(turn), oldest, encode(now, round(turn)));
            if (taken) {
                advanceHead(turn);
            }
            return taken;
        }

        void advanceHead(long turn) {
            HEAD.compareAndSet(this, turn, turn + 1);
        }

        /** Prevents further turns, and returns how many were taken. */
        long seal() {
            while (true) {
                long turn = head;
                long word = word(turn);
                if (isTaken(word, round(turn))) {
                    advanceHead(turn);
                } else if (turn == head && WORD.compareAndSet(words, index(turn), word, SEALED)) {
                    wordUnderSeal = word;
                    return turn;
                }
            }
        }

        /** Copies the latest calls of a sealed ring, with their times capped at now. */
        Ring copy(RateLimitSettings to, int capacity, long turns, long now) {
            int kept = (int) Math.min(turns, Math.min(words.length, to.value()));
            Ring copy = new Ring(to, capacity, acceptedBefore + turns - kept);
            for (int i = 0; i < kept; i++) {
                long word = word(turns - kept + i);
                long elapsed = between(word == SEALED ? wordUnderSeal : word, now);
                copy.words[i] = encode(now - Math.max(0, elapsed), 0);
            }
            copy.head = kept;
            return copy;
        }

        /**
         * Encodes a time and a round as a ring entry. Once in 146 years the result would equal the seal value; that
         * time is moved back by a nanosecond, never forward.
         */
        private static long encode(long time, long round) {
            long word = time << 1 | (round & 1);
            return word == SEALED ? word - 2 : word;
        }

        private int index(long turn) {
            return (int) (turn % words.length);
        }
    }
}
