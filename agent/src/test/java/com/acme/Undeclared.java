package com.acme;

import dev.reknit.Idempotent;
import dev.reknit.Retry;

/** A retried method that does not declare its idempotency, and calls a non-idempotent one. */
public class Undeclared {
    @Idempotent(false)
    static String inner() {
        return "ran";
    }

    @Retry
    public static void main(String[] arguments) {
        System.out.println(inner());
    }
}
