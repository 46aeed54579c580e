package dev.reknit.runtime.lock;

import dev.reknit.runtime.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** A lease store that the simulated processes of a test share, with one clock. */
final class SimulatedLeases {
    static final Duration LENGTH = Duration.ofSeconds(10);

    private final Clock clock;
    private final Map<String, Held> all = new HashMap<>();
    private boolean down;

    private record Held(long token, String holder, long untilNanos) {}

    SimulatedLeases(Clock clock) {
        this.clock = clock;
    }

    /** Makes the store unreachable, or reachable again. */
    synchronized void setDown(boolean is) {
        down = is;
    }

    private synchronized LeaseStore.Answer take(String name, String program) {
        checkThere();
        Held last = all.getOrDefault(name, new Held(0, "", clock.nanoTime()));
        if (clock.nanoTime() - last.untilNanos() < 0) {
            return new LeaseStore.Answer(0, last.holder());
        }
        all.put(name, new Held(last.token() + 1, program, clock.nanoTime() + LENGTH.toNanos()));
        return new LeaseStore.Answer(last.token() + 1, program);
    }

    private synchronized boolean setLength(String name, long token, Duration length) {
        checkThere();
        Held held = all.get(name);
        if (held.token() != token) {
            return false;
        }
        all.put(name, new Held(token, held.holder(), clock.nanoTime() + length.toNanos()));
        return true;
    }

    private void checkThere() {
        if (down) {
            throw new IllegalStateException("the database is away");
        }
    }

    /** Returns one process's view of the store. */
    LeaseStore of(String program) {
        return new LeaseStore() {
            private volatile boolean closed;

            @Override
            public Duration length() {
                return LENGTH;
            }

            @Override
            public Answer take(String name) {
                return SimulatedLeases.this.take(name, program);
            }

            @Override
            public boolean renew(String name, long token) {
                if (closed) {
                    throw new IllegalStateException("the store is closed");
                }
                return setLength(name, token, LENGTH);
            }

            @Override
            public void release(String name, long token) {
                setLength(name, token, Duration.ZERO);
            }

            @Override
            public void close() {
                closed = true;
            }
        };
    }
}
