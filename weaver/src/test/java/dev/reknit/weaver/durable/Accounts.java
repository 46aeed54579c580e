package dev.reknit.weaver.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Retry;
import java.util.Date;

/** Classes that use the monitors of their objects in different ways. */
final class Accounts {
    private Accounts() {}

    static final class Modifiers implements Account {
        private int balance;

        Modifiers(String name) {}

        @Override
        @Checkpointed
        public synchronized void deposit(int amount) {
            balance += amount;
            notifyAll();
        }

        @Override
        @Checkpointed
        public synchronized void transfer(Account to, int amount, Runnable between) {
            balance -= amount;
            between.run();
            to.deposit(amount);
        }

        @Override
        @Checkpointed
        public synchronized void await(int amount) throws InterruptedException {
            while (balance < amount) {
                wait();
            }
            balance -= amount;
        }

        @Override
        public synchronized int balance() {
            return balance;
        }
    }

    /** Synchronized blocks around each whole body, and a field that each call copies. */
    static class Blocks implements Account {
        private final Date last = new Date(0);
        private int balance;

        Blocks(String name) {}

        @Override
        @Checkpointed
        public void deposit(int amount) {
            if (amount < 0) {
                throw new IllegalArgumentException("cannot deposit " + amount);
            }
            synchronized (this) {
                last.setTime(last.getTime() + 1);
                balance += amount;
                notifyAll();
            }
        }

        @Override
        @Checkpointed
        public void transfer(Account to, int amount, Runnable between) {
            synchronized (this) {
                balance -= amount;
                between.run();
                to.deposit(amount);
            }
        }

        @Override
        @Checkpointed
        public void await(int amount) throws InterruptedException {
            synchronized (this) {
                while (balance < amount) {
                    wait();
                }
                balance -= amount;
            }
        }

        @Override
        public int balance() {
            synchronized (this) {
                return balance;
            }
        }
    }

    static final class Retried extends Blocks {
        @Ephemeral
        private int attempts;

        Retried(String name) {
            super(name);
        }

        @Override
        @Checkpointed
        @Retry(maxRetries = 100, delay = 0, jitter = 0)
        public synchronized void deposit(int amount) {
            super.deposit(amount);
            if (attempts++ % 2 == 0) {
                throw new IllegalStateException("each other attempt fails");
            }
        }
    }

    /** Does some work before it takes the monitor. */
    static final class Parts implements Account {
        private int balance;

        Parts(String name) {}

        @Override
        @Checkpointed
        public void deposit(int amount) {
            Thread.yield();
            synchronized (this) {
                balance += amount;
                notifyAll();
            }
        }

        @Override
        @Checkpointed
        public void transfer(Account to, int amount, Runnable between) {
            synchronized (this) {
                balance -= amount;
            }
            between.run();
            to.deposit(amount);
        }

        @Override
        @Checkpointed
        public void await(int amount) throws InterruptedException {
            Thread.yield();
            synchronized (this) {
                while (balance < amount) {
                    wait();
                }
                balance -= amount;
            }
        }

        @Override
        public synchronized int balance() {
            return balance;
        }
    }

    @Checkpointed
    static final class Durables implements Account {
        @Key
        private final String name;

        private int balance;

        Durables(String name) {
            this.name = name;
        }

        @Override
        @Journaled
        public synchronized void deposit(int amount) {
            balance += amount;
            notifyAll();
        }

        @Override
        @Checkpointed
        public synchronized void transfer(Account to, int amount, Runnable between) {
            balance -= amount;
            between.run();
            to.deposit(amount);
        }

        @Override
        @Checkpointed
        public synchronized void await(int amount) throws InterruptedException {
            while (balance < amount) {
                wait();
            }
            balance -= amount;
        }

        @Override
        public synchronized int balance() {
            return balance;
        }
    }
}
