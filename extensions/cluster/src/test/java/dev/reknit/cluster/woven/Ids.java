package dev.reknit.cluster.woven;

import java.security.SecureRandom;

/** A helper outside of the state. */
final class Ids {
    private static final ThreadLocal<SecureRandom> RANDOM = ThreadLocal.withInitial(SecureRandom::new);

    private Ids() {}

    static long next() {
        return RANDOM.get().nextLong();
    }
}
