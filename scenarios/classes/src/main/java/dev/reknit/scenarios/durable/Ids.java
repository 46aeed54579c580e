package dev.reknit.scenarios.durable;

import java.util.Random;
import java.util.UUID;

/** A helper of journaled methods that is no part of any state. */
final class Ids {
    /** Drawn when the first call needs the class, which takes nothing from what that call draws. */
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
