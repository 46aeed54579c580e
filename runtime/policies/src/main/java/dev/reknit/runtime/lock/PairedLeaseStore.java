package dev.reknit.runtime.lock;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/**
 * Acquires each lease both in the temporary folder and in the default lock store. Earlier versions lock only in the
 * temporary folder, which is also the only location that all of a user's processes on a machine share. Tokens increase
 * across both stores.
 */
record PairedLeaseStore(FolderLeaseStore temporary, LeaseStore main) implements LeaseStore {
    @Override
    public Duration length() {
        return main.length();
    }

    @Override
    public Answer take(String name) {
        return take(name, 0);
    }

    @Override
    public Answer take(String name, long above) {
        return take(name, last -> main.take(name, Math.max(last, above)));
    }

    @Override
    public Answer take(String name, long above, Duration timeout) {
        return take(name, last -> main.take(name, Math.max(last, above), timeout));
    }

    private Answer take(String name, LongFunction<Answer> inMain) {
        AtomicLong granted = new AtomicLong();
        try {
            return temporary.take(name, false, last -> {
                Answer answer = inMain.apply(last);
                granted.set(answer.token());
                return answer;
            });
        } catch (RuntimeException e) {
            if (granted.get() != 0) {
                main.release(name, granted.get());
            }
            throw e;
        }
    }

    @Override
    public boolean renew(String name, long token) {
        return main.renew(name, token);
    }

    @Override
    public boolean renew(String name, long token, Duration minHold) {
        return main.renew(name, token, minHold);
    }

    @Override
    public void release(String name, long token) {
        boolean unused = release(name, token, Duration.ZERO);
    }

    @Override
    public boolean release(String name, long token, Duration minHold) {
        try {
            return main.release(name, token, minHold);
        } finally {
            temporary.release(name, token);
        }
    }

    @Override
    public void close() {
        temporary.close();
        main.close();
    }

    @Override
    public String toString() {
        return main + " and " + temporary;
    }
}
