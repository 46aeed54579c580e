package com.acme;

import dev.reknit.Retry;

/** Always fails, and has one member that cannot be woven. */
public class Hopeless {
    @Retry
    native String unwoven();

    @Retry(maxRetries = 1, jitter = 0)
    String answer() {
        throw new IllegalStateException("never");
    }

    public static void main(String[] arguments) {
        for (int i = 0; i < 2; i++) {
            try {
                new Hopeless().answer();
            } catch (IllegalStateException expected) {
                System.out.println("failed with " + expected.getMessage());
            }
        }
    }
}
