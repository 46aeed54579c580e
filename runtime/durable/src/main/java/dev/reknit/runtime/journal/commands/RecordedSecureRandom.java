package dev.reknit.runtime.journal.commands;

import java.security.SecureRandom;
import java.security.SecureRandomParameters;

/**
 * Replaces a {@link SecureRandom} within a logged call, and draws from the call's {@link UuidSecret}. A reference that
 * escapes to another thread or outlives the call draws from the original, so no output is ever repeated.
 *
 * @hidden Internal; not part of the API.
 */
public final class RecordedSecureRandom extends SecureRandom {
    private static final long serialVersionUID = 1;

    private final SecureRandom original;

    /** Whether the application has seeded SHA1PRNG before its first use, to get a reproducible sequence. */
    private boolean seeded;

    /** Whether the call has created the generator, and has not used {@link #nextBytes(byte[])} yet. */
    private boolean isFresh;

    /** Wraps a generator. {@code fresh} is true if the current call has just created the generator. */
    public RecordedSecureRandom(SecureRandom original, boolean fresh) {
        super(null, original.getProvider());
        this.original = original;
        this.isFresh = fresh;
    }

    @Override
    public void nextBytes(byte[] bytes) {
        if (seeded || !drawRecorded(bytes)) {
            original.nextBytes(bytes);
        }
        isFresh = false;
    }

    @Override
    public void nextBytes(byte[] bytes, SecureRandomParameters parameters) {
        if (!drawRecorded(bytes)) {
            original.nextBytes(bytes, parameters);
        }
    }

    @Override
    public byte[] generateSeed(int length) {
        byte[] seed = new byte[Math.max(0, length)];
        return length > 0 && drawRecorded(seed) ? seed : original.generateSeed(length);
    }

    private static boolean drawRecorded(byte[] bytes) {
        RecordedInputs inputs = CurrentCall.inputsOfThread();
        return inputs != null && inputs.nextSecureBytes(bytes);
    }

    @Override
    public void setSeed(byte[] seed) {
        original.setSeed(seed);
        noteSeed();
    }

    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // As in SecureRandom.
    public void setSeed(long seed) {
        if (seed != 0) { // The constructor of Random passes 0, which SecureRandom ignores.
            original.setSeed(seed);
            noteSeed();
        }
    }

    private void noteSeed() {
        seeded |= isFresh && getAlgorithm().equals("SHA1PRNG");
    }

    @Override
    public void reseed() {
        original.reseed();
    }

    @Override
    public void reseed(SecureRandomParameters parameters) {
        original.reseed(parameters);
    }

    @Override
    public String getAlgorithm() {
        return original.getAlgorithm();
    }

    @Override
    public SecureRandomParameters getParameters() {
        return original.getParameters();
    }

    @Override
    public String toString() {
        return original.toString();
    }
}
