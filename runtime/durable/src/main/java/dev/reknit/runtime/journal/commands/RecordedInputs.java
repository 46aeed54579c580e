package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.journal.records.LocaleDefaults;
import dev.reknit.runtime.state.Digest;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The time and randomness of a journaled call. The call's entry records them, so a replay gets the same values. Time
 * stands still during the call, but {@link #nanoTime} advances by a microsecond with each reading, so that waiting
 * loops end. Random numbers come from the entry's seed. UUIDs come from a {@link UuidSecret}, which is generated only
 * when the call asks for a UUID. Not thread-safe.
 *
 * <p>An instance has one of four origins, which determines where its secret comes from:
 *
 * <ul>
 *   <li>A new call reads the clock, and generates a secret on demand. {@link #renew} reuses the instance.
 *   <li>A replay is given the recorded values, and has a secret only if one was recorded.
 *   <li>{@link #again} repeats other inputs, and asks them for the secret and the locale defaults, so that the original
 *       records whatever a replica has used.
 *   <li>{@link #next} derives the seed and the secret of a nested call from those of the enclosing one.
 * </ul>
 *
 * @hidden Internal; not part of the API.
 */
public final class RecordedInputs {
    private static final long STEP_NANOS = TimeUnit.MICROSECONDS.toNanos(1);

    /**
     * Readings of the wall clock and of the nanosecond clock at the same instant, used to convert between the two
     * clocks.
     */
    private static final long START_MILLIS = System.currentTimeMillis();

    private static final long START_NANOS = System.nanoTime();

    private long millis;

    /** The call's first reading of the nanosecond clock, or the recorded value of that reading. */
    private long firstNanos;

    /** Whether {@link #firstNanos} is set. */
    private boolean hasNanos;

    private boolean timeRead;
    private long seed;

    /** The time zone and locales. Null until the call reads them, unless they were recorded. */
    private @Nullable LocaleDefaults localeDefaults;

    /**
     * The original inputs that this instance repeats, which must record any reading of the locale defaults; null if
     * this instance is not a repetition.
     */
    private @Nullable RecordedInputs repeated;

    /** The number of calls of {@link #nanoTime} so far. */
    private long nanoReadings;

    private @Nullable RandomGenerator generator;
    /** The number of seeds that {@link #nextSeed} has returned. */
    private long seedCount;

    /**
     * The inputs of the enclosing call, from whose secret this call's secret is derived; null if there is no enclosing
     * call.
     */
    private @Nullable RecordedInputs outer;

    /** The index of the seed that this call got from {@link #outer}. It also selects the derived secret. */
    private long indexInOuter;

    /** Whether these are the inputs of a new, outermost call. Only such inputs may generate a secret. */
    private boolean mayGenerateSecret;

    private @Nullable UuidSecret secret;
    private long uuidCount;
    private long secureBlockCount;

    /**
     * The generator that replays the UUIDs of an entry without a secret, as releases before format 4 generated them.
     */
    private @Nullable RandomGenerator legacyUuids;

    /** Creates the inputs of a call that begins now. */
    public RecordedInputs(long seed) {
        this.millis = System.currentTimeMillis();
        this.seed = seed;
        this.mayGenerateSecret = true;
    }

    /**
     * Resets the inputs of a new call for the next one, which begins now. Does not reset {@link #wasTimeRead}, which
     * only the body of a workflow asks about.
     */
    public RecordedInputs renew(long newSeed) {
        millis = System.currentTimeMillis();
        seed = newSeed;
        hasNanos = false;
        localeDefaults = null;
        nanoReadings = 0;
        generator = null;
        secret = null;
        uuidCount = 0;
        secureBlockCount = 0;
        seedCount = 0;
        return this;
    }

    /**
     * Creates recorded inputs.
     *
     * @param millis since 1970-01-01T00:00Z
     * @param nanos by {@link System#nanoTime}
     * @param secret null if the entry has none
     * @param localeDefaults null for the defaults of this process when they are first read
     */
    public RecordedInputs(
            long millis, long nanos, long seed, @Nullable UuidSecret secret, @Nullable LocaleDefaults localeDefaults) {
        this.millis = millis;
        this.firstNanos = nanos;
        this.hasNanos = true;
        this.seed = seed;
        this.secret = secret;
        this.localeDefaults = localeDefaults;
    }

    /** Returns a copy of these inputs that repeats the same values from the start, for another replica. */
    public RecordedInputs again() {
        RecordedInputs same = new RecordedInputs(millis, nanos(), seed, /* secret= */ null, /* localeDefaults= */ null);
        same.repeated = this;
        return same;
    }

    /** Returns the inputs of a nested call: the same time, and different random numbers for each such call. */
    public RecordedInputs next() {
        long index = seedCount;
        RecordedInputs nested =
                new RecordedInputs(millis, nanos(), nextSeed(), /* secret= */ null, /* localeDefaults= */ null);
        nested.outer = this;
        nested.indexInOuter = index;
        return nested;
    }

    public long millis() {
        timeRead = true;
        return millis;
    }

    /** Returns whether {@link #millis} or {@link #nanoTime} was called. */
    public boolean wasTimeRead() {
        return timeRead;
    }

    /**
     * Returns the value that the entry records for {@link #nanoTime}, without counting as a reading. Unless the call
     * has read that clock, the value is derived from the milliseconds, since reading the clock costs more than the rest
     * of this class's work.
     */
    public long nanos() {
        return hasNanos ? firstNanos : START_NANOS + TimeUnit.MILLISECONDS.toNanos(millis - START_MILLIS);
    }

    public long seed() {
        return seed;
    }

    /** Returns the time zone and locales, which the entry then has to record. */
    public LocaleDefaults localeDefaults() {
        LocaleDefaults known = localeDefaults;
        if (known == null) {
            known = repeated == null ? LocaleDefaults.now() : repeated.localeDefaults();
            localeDefaults = known;
        }
        return known;
    }

    /** Returns the locale defaults if the call has read them; otherwise null. */
    public @Nullable LocaleDefaults localeDefaultsIfAsked() {
        return localeDefaults;
    }

    /** Returns the next reading in place of {@link System#nanoTime}, a microsecond after the previous one. */
    public long nanoTime() {
        timeRead = true;
        if (!hasNanos) {
            firstNanos = System.nanoTime();
            hasNanos = true;
        }
        return firstNanos + STEP_NANOS * nanoReadings++;
    }

    /** Returns the call's generator of random numbers. */
    public RandomGenerator numbers() {
        RandomGenerator known = generator;
        if (known == null) {
            known = new SplittableRandom(Digest.mix(seed, 1)); // 1, 2 and 3 separate the three uses of the seed.
            generator = known;
        }
        return known;
    }

    /** Returns a new seed for a generator that the application creates. */
    public long nextSeed() {
        return Digest.mix(Digest.mix(seed, 2), seedCount++);
    }

    /** Returns the call's next UUID of version 4. */
    public UUID nextUuid() {
        UuidSecret known = secret();
        if (known != null) {
            return known.uuid(uuidCount++);
        }
        if (legacyUuids == null) {
            legacyUuids = new SplittableRandom(Digest.mix(seed, 3));
        }
        return UuidSecret.version4(legacyUuids.nextLong(), legacyUuids.nextLong());
    }

    /** Fills an array with cryptographically strong bytes; returns false if the entry has no secret. */
    boolean nextSecureBytes(byte[] bytes) {
        UuidSecret known = secret();
        for (int at = 0; known != null && at < bytes.length; ) {
            byte[] block = known.block(secureBlockCount++);
            int length = Math.min(block.length, bytes.length - at);
            System.arraycopy(block, 0, bytes, at, length);
            at += length;
        }
        return known != null;
    }

    /** Returns the secret that the entry has to record; null if nothing depends on it. */
    public @Nullable UuidSecret secretIfUsed() {
        return secret;
    }

    private @Nullable UuidSecret secret() {
        if (secret != null) {
            return secret;
        }
        if (mayGenerateSecret) {
            secret = UuidSecret.generate();
        } else if (repeated != null) {
            secret = repeated.secret();
        } else if (outer != null) {
            UuidSecret ofOuter = outer.secret();
            secret = ofOuter == null ? null : ofOuter.nested(indexInOuter);
        }
        return secret;
    }
}
