package dev.reknit.runtime.durable;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.Redundant;
import dev.reknit.Standby;
import dev.reknit.Strategy;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.LongUnaryOperator;

/** A replicated object, in each replication mode. All variants have the same state, a {@link Drawer}. */
public interface Till {
    /** Journaled; refuses to go below zero. */
    long add(String name, long amount);

    /** Not journaled. */
    long set(String name, long amount);

    /** Not journaled, but makes two journaled calls. */
    void twice(String name, long amount);

    /** Journaled; stores the time and a random value. */
    String stamp();

    /** Journaled; its argument is a part of the state. */
    long raise(Slot slot);

    Slot slot(String name);

    String contents();

    /** The fault of each replica, and the calls that each has executed. */
    final class Devices {
        @Ephemeral
        private final Set<Integer> broken = ConcurrentHashMap.newKeySet();

        @Ephemeral
        private final Set<Integer> lying = ConcurrentHashMap.newKeySet();

        @Ephemeral
        private final AtomicIntegerArray uses = new AtomicIntegerArray(3);

        @Ephemeral
        private final AtomicInteger opened = new AtomicInteger();

        public LongUnaryOperator open() {
            int number = Replicas.number();
            opened.incrementAndGet();
            return value -> {
                uses.incrementAndGet(number);
                if (broken.contains(number)) {
                    throw new IllegalStateException("device " + number);
                }
                return lying.contains(number) ? value + 1000 + number : value;
            };
        }

        public Set<Integer> broken() {
            return broken;
        }

        public Set<Integer> lying() {
            return lying;
        }

        public String uses() {
            return uses.toString();
        }

        public int opened() {
            return opened.get();
        }
    }

    final class Slot {
        private long amount;

        public void add(long more) {
            amount += more;
        }

        @Override
        public String toString() {
            return Long.toString(amount);
        }
    }

    /** Changes the state, and then fails. */
    final class Drawer {
        private final Map<String, Slot> slots = new TreeMap<>();
        private String stamp = "";

        public long add(String name, long amount, LongUnaryOperator device) {
            return add(slot(name), amount, device);
        }

        public long add(Slot slot, long amount, LongUnaryOperator device) {
            slot.add(amount);
            slot.amount = device.applyAsLong(slot.amount);
            if (slot.amount < 0) {
                throw new IllegalArgumentException("not enough");
            }
            return slot.amount;
        }

        long set(String name, long amount, LongUnaryOperator device) {
            return add(name, amount - slot(name).amount, device);
        }

        Slot slot(String name) {
            return slots.computeIfAbsent(name, any -> new Slot());
        }

        String stamp() {
            stamp = UUID.randomUUID() + " " + System.nanoTime() + " " + Instant.now() + " " + Math.random();
            return stamp;
        }

        @Override
        public String toString() {
            return slots + stamp;
        }
    }

    @Checkpointed(name = "till", journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
    @Redundant
    final class Hot implements Till {
        private final Drawer drawer = new Drawer();

        @Ephemeral
        private final LongUnaryOperator device;

        public Hot(Devices devices) {
            device = devices.open();
        }

        @Override
        @Journaled
        public long add(String name, long amount) {
            return drawer.add(name, amount, device);
        }

        @Override
        @Journaled
        public String stamp() {
            return drawer.stamp();
        }

        @Override
        @Journaled
        public long raise(Slot slot) {
            return drawer.add(slot, 1, device);
        }

        @Override
        public long set(String name, long amount) {
            return drawer.set(name, amount, device);
        }

        @Override
        public void twice(String name, long amount) {
            add(name, amount);
            add(name, amount);
        }

        @Override
        public Slot slot(String name) {
            return drawer.slot(name);
        }

        @Override
        public String contents() {
            return drawer.toString();
        }
    }

    @Checkpointed(name = "till", journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
    @Redundant(standby = Standby.WARM)
    final class Warm implements Till {
        private final Drawer drawer = new Drawer();

        @Ephemeral
        private final LongUnaryOperator device;

        Warm(Devices devices) {
            device = devices.open();
        }

        @Override
        @Journaled
        public long add(String name, long amount) {
            return drawer.add(name, amount, device);
        }

        @Override
        @Journaled
        public String stamp() {
            return drawer.stamp();
        }

        @Override
        @Journaled
        public long raise(Slot slot) {
            return drawer.add(slot, 1, device);
        }

        @Override
        public long set(String name, long amount) {
            return drawer.set(name, amount, device);
        }

        @Override
        public void twice(String name, long amount) {
            add(name, amount);
            add(name, amount);
        }

        @Override
        public Slot slot(String name) {
            return drawer.slot(name);
        }

        @Override
        public String contents() {
            return drawer.toString();
        }
    }

    @Checkpointed(name = "till", journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
    @Redundant(standby = Standby.COLD)
    final class Cold implements Till {
        private final Drawer drawer = new Drawer();

        @Ephemeral
        private final LongUnaryOperator device;

        public Cold(Devices devices) {
            device = devices.open();
        }

        @Override
        @Journaled
        public long add(String name, long amount) {
            return drawer.add(name, amount, device);
        }

        @Override
        @Journaled
        public String stamp() {
            return drawer.stamp();
        }

        @Override
        @Journaled
        public long raise(Slot slot) {
            return drawer.add(slot, 1, device);
        }

        @Override
        public long set(String name, long amount) {
            return drawer.set(name, amount, device);
        }

        @Override
        public void twice(String name, long amount) {
            add(name, amount);
            add(name, amount);
        }

        @Override
        public Slot slot(String name) {
            return drawer.slot(name);
        }

        @Override
        public String contents() {
            return drawer.toString();
        }
    }

    @Checkpointed(name = "till", journal = JournalMode.CALLS, onDivergence = OnDivergence.REFUSE)
    @Redundant(strategy = Strategy.VOTE)
    final class Voting implements Till {
        private final Drawer drawer = new Drawer();

        @Ephemeral
        private final LongUnaryOperator device;

        public Voting(Devices devices) {
            device = devices.open();
        }

        @Override
        @Journaled
        public long add(String name, long amount) {
            return drawer.add(name, amount, device);
        }

        @Override
        @Journaled
        public String stamp() {
            return drawer.stamp();
        }

        @Override
        @Journaled
        public long raise(Slot slot) {
            return drawer.add(slot, 1, device);
        }

        @Override
        public long set(String name, long amount) {
            return drawer.set(name, amount, device);
        }

        @Override
        public void twice(String name, long amount) {
            add(name, amount);
            add(name, amount);
        }

        @Override
        public Slot slot(String name) {
            return drawer.slot(name);
        }

        @Override
        public String contents() {
            return drawer.toString();
        }
    }

    enum Way {
        HOT,
        WARM,
        COLD,
        VOTING;

        public Till open(Devices devices) {
            return switch (this) {
                case HOT -> new Hot(devices);
                case WARM -> new Warm(devices);
                case COLD -> new Cold(devices);
                case VOTING -> new Voting(devices);
            };
        }
    }
}
