package dev.reknit.cli;

import static dev.reknit.runtime.Guard.policy;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import java.io.IOException;

/** An application with a guarded call and no durable objects, which runs until its input ends. */
public final class Calling {
    private static final Guard PRICES =
            Guard.of("prices", policy(Retry.class), policy(CircuitBreaker.class), policy(Bulkhead.class));

    private Calling() {}

    /** Takes no arguments. */
    public static void main(String[] arguments) throws IOException {
        System.out.println(PRICES.call(() -> "ready"));
        System.in.read();
    }
}
