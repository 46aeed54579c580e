package com.acme;

import dev.reknit.*;
import java.time.DayOfWeek;
import java.util.*;
import org.library.Plain;

/** Runs long random calls on old and new collections, and on plain twins. The argument is "SEED,ROUNDS". */
@SuppressWarnings({"unchecked", "rawtypes"})
public class Twins {
    /** Equal keys differ in their serial number, and may differ in their order. */
    record Name(int id, int rank, int serial) implements Comparable<Name> {
        @Override
        public boolean equals(Object other) {
            return other instanceof Name name && name.id == id;
        }

        @Override
        public int hashCode() {
            return id;
        }

        @Override
        public int compareTo(Name other) {
            return Integer.compare(2 * id + rank, 2 * other.id + other.rank);
        }
    }

    private static Random random;
    private static int kind;
    private static int serial;

    /** The operations of this round, one bit each. Many of them would hide the dropped entries. */
    private static int operations;

    /** The collection that exists before the calls. */
    private final Object state = old;

    private static Object old;

    /** Adds a new collection to those of the callers, and returns the twins of all. */
    @Checkpointed
    Object[] call(Object[] outer, Object[] outerTwins, boolean fails) {
        boolean isLong = outer.length == 1 || random.nextInt(8) == 0;
        if (isLong) Plain.pad(12_000 - 1_000 * outer.length);
        Object created = new Rows().create(kind);
        Object[] all = Plain.append(outer, created);
        Object[] twins = Plain.copies(Plain.append(outerTwins, created));
        for (int steps = random.nextInt(isLong ? 60 : 8); steps > 0; steps--) {
            if (all.length < 4 && random.nextInt(12) == 0) {
                twins = nested(all, twins, random.nextBoolean());
            } else {
                int at = random.nextBoolean() ? 0 : random.nextInt(all.length);
                int operation = random.nextInt(10);
                int id = random.nextInt(3);
                Object key = created instanceof EnumMap
                        ? DayOfWeek.of(id + 1)
                        : created instanceof PriorityQueue ? id : new Name(id, random.nextInt(2), serial++);
                operation = (operations >> operation & 1) == 0 ? operation % 2 : operation;
                apply(all[at], operation, key, id, steps);
                apply(Plain.get(twins, at), operation, key, id, steps);
            }
        }
        if (fails) throw new Failure(created, Plain.show(Plain.get(twins, outer.length)));
        return twins;
    }

    static class Failure extends RuntimeException {
        final Object created;

        Failure(Object created, String contents) {
            super(contents);
            this.created = created;
        }
    }

    Object[] nested(Object[] all, Object[] twins, boolean fails) {
        try {
            twins = Arrays.copyOf((random.nextBoolean() ? this : new Twins()).call(all, twins, fails), all.length);
        } catch (Failure failure) {
            if (failure.getSuppressed().length > 0) throw new AssertionError(failure.getSuppressed()[0]);
            compare(failure.created, failure.getMessage());
        }
        for (int i = 0; i < all.length; i++) compare(all[i], Plain.show(Plain.get(twins, i)));
        return twins;
    }

    static void compare(Object tracked, String twin) {
        if (!Plain.show(tracked).equals(twin)) throw new AssertionError(Plain.show(tracked) + " is not " + twin);
    }

    void apply(Object to, int operation, Object key, int index, int value) {
        if (to instanceof BitSet bits) {
            if (operation == 9) bits.flip(index, index + 2);
            else bits.set(index, operation % 2 == 0);
        } else if (to instanceof Map map) {
            switch (operation) {
                case 0 -> map.put(key, value);
                case 1 -> map.remove(key);
                case 2, 3 -> map.remove(key, value);
                case 4 -> map.merge(key, 1, (old, one) -> value % 3 == 0 ? null : value);
                case 5 -> map.computeIfAbsent(key, same -> value % 3 == 0 ? null : value);
                case 6 -> map.keySet().remove(key);
                case 7 -> map.entrySet().forEach(each -> ((Map.Entry) each).setValue(value));
                case 8 -> map.replaceAll((same, old) -> value);
                default -> map.clear();
            }
        } else if (to instanceof List list && index < list.size() && operation < 5) {
            switch (operation) {
                case 2 -> list.remove(index);
                case 3 -> list.add(index, key);
                case 4 -> list.sort(null);
                default -> list.set(index, key);
            }
        } else if (to instanceof Queue queue && operation == 5) {
            queue.poll();
        } else {
            Collection all = (Collection) to;
            switch (operation) {
                case 1, 6 -> all.remove(key);
                case 7 -> all.removeIf(key::equals);
                case 8 -> all.addAll(List.of(key));
                case 9 -> all.clear();
                default -> all.add(key);
            }
        }
    }

    public static void main(String[] arguments) {
        String[] numbers = arguments[0].split(",");
        for (kind = 0; kind < Rows.KINDS; kind++) {
            random = new Random(Long.parseLong(numbers[0]));
            Object[] old = {Twins.old = new Rows().create(kind)};
            Object[] twins = Plain.copies(old);
            AssertionError difference = null;
            try {
                for (int round = Integer.parseInt(numbers[1]); round > 0; round--) {
                    operations = random.nextInt() & random.nextInt();
                    twins = new Twins().nested(old, twins, random.nextInt(4) > 0);
                }
            } catch (AssertionError e) {
                difference = e;
            }
            Plain.expect(old[0].getClass().getSimpleName() + ", seed " + numbers[0], difference, null);
        }
    }
}
