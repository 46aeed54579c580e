package com.acme;

import dev.reknit.Retry;
import java.io.IOException;

/** Fails with an exception that its retry does not list. */
public final class Unlisted {
    private Unlisted() {}

    @Retry(retryOn = IOException.class)
    static void call() {
        throw new IllegalStateException("not listed");
    }

    public static void main(String[] arguments) {
        try {
            call();
        } catch (IllegalStateException expected) {
            System.out.println("failed");
        }
    }
}
