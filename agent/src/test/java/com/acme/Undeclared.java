package com.acme;

import dev.reknit.Classify;
import dev.reknit.Retry;
import dev.reknit.runtime.classify.HttpFailures;

/** A retried method that calls an HTTP method whose idempotency is not declared. */
public class Undeclared {
    @Retry
    @Classify(HttpFailures.class)
    static String inner() {
        return "ran";
    }

    @Retry
    public static void main(String[] arguments) {
        System.out.println(inner());
    }
}
