package dev.reknit.jdbc.woven;

import dev.reknit.Atomic;
import java.time.temporal.ChronoUnit;

/** Has one atomic method with a short lock timeout. */
public class ImpatientWallet extends EffectWallet {
    public ImpatientWallet(String key) {
        super(key);
    }

    @Override
    @Atomic(lockTimeout = 50, lockTimeoutUnit = ChronoUnit.MILLIS)
    public void atomically(Runnable body) {
        body.run();
    }
}
