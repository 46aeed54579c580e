package com.acme.released;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Random;
import java.util.UUID;
import java.util.function.Supplier;

/** Reads the inputs that a journal records. */
final class Inputs {
    private Inputs() {}

    static String read() {
        Supplier<UUID> byReference = UUID::randomUUID;
        return UUID.randomUUID() + " " + byReference.get() + " " + new Random().nextInt(1_000_000) + " "
                + Double.toHexString(Math.random()) + " " + Instant.now() + " " + System.nanoTime() + " "
                + ZoneId.systemDefault();
    }
}
