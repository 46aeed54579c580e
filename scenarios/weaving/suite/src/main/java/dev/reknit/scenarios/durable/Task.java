package dev.reknit.scenarios.durable;

import dev.reknit.AfterRecovery;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** Has a constant for its status, and a field that is not saved. */
public class Task {
    /** Constants that are compared with {@code ==}. */
    public static final class Status {
        public static final Status OPEN = new Status("open");
        public static final Status DONE = new Status("done");

        private final String name;

        private Status(String name) {
            this.name = name;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private Status status = Status.OPEN;
    private transient Lock lock = new ReentrantLock();

    @AfterRecovery
    private void begin() {
        lock = new ReentrantLock();
    }

    public void finish() {
        lock.lock();
        try {
            status = Status.DONE;
        } finally {
            lock.unlock();
        }
    }

    public Status status() {
        return status;
    }
}
