package dev.reknit.scenarios.durable;

import java.util.Random;
import java.util.UUID;

/** A helper of journaled methods that is no part of any state. */
final class Ids {
    /** Generated when the first call initializes the class, without consuming that call's random numbers. */
    static final UUID OF_PROCESS = UUID.randomUUID();

    enum Style {
        SHORT {
            @Override
            String next() {
                return Long.toHexString(new Random().nextLong());
            }
        };

        abstract String next();
    }

    private Ids() {}

    static String next() {
        return UUID.randomUUID().toString();
    }
}
