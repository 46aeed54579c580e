package dev.reknit.runtime.internal;

import org.jspecify.annotations.Nullable;

/**
 * The key {@code Retry/maxAttempts}, which sets {@code maxRetries} by a number that includes the first attempt. A
 * placeholder or an environment variable cannot subtract one.
 */
public final class MaxAttempts {
    /** The end of a key that counts attempts. */
    public static final String KEY = "Retry/maxAttempts";

    private static final String RETRIES = "Retry/maxRetries";

    private MaxAttempts() {}

    /** Returns whether a key counts attempts. */
    public static boolean isKey(String key) {
        return key.equals(KEY) || key.endsWith("/" + KEY);
    }

    /** Returns the key that counts attempts in the same place as a key of {@code maxRetries}; null for any other key. */
    public static @Nullable String insteadOf(String key) {
        return key.endsWith(RETRIES) ? key.substring(0, key.length() - RETRIES.length()) + KEY : null;
    }

    /** Returns the key of {@code maxRetries} for a key that counts attempts, and any other key unchanged. */
    public static String asRetries(String key) {
        return isKey(key) ? key.substring(0, key.length() - KEY.length()) + RETRIES : key;
    }

    /**
     * Converts a number of attempts.
     *
     * @throws IllegalArgumentException if it is below 1
     */
    public static int retries(int attempts) {
        if (attempts < 1) {
            throw new IllegalArgumentException("allowed: 1 or more, since the first attempt is included");
        }
        return attempts - 1;
    }
}
