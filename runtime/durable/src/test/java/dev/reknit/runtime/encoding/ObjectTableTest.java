package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.Marked;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Compares the table with identity maps, for objects with and without marks. */
@Timeout(300)
class ObjectTableTest {
    private static final int ROUNDS = Boolean.getBoolean("reknit.slow") ? 5_000 : 500;

    private final long seed = Long.getLong("reknit.seed", new Random().nextLong());
    private final List<Object> written = new ArrayList<>();
    private final ObjectTable table = new ObjectTable(written::add);

    /** The reference model; it retains every object that was ever added. */
    private static final class Twin {
        final Random random;
        final ObjectTable table = new ObjectTable();
        final List<Object> all = new ArrayList<>();
        final Map<Object, Long> numbers = new IdentityHashMap<>();
        final Set<Long> saved = new HashSet<>();
        long last;

        Twin(long seed) {
            random = new Random(seed);
        }

        void step() {
            switch (random.nextInt(20)) {
                case 0 -> table.release();
                case 1 -> {
                    table.beginAnew();
                    saved.clear();
                }
                case 2 -> {
                    int divisor = 1 + random.nextInt(5);
                    for (long number = divisor; number <= last; number += divisor) {
                        table.forget(number);
                        saved.remove(number);
                    }
                }
                case 3 -> {
                    last += 1 + random.nextInt(30_000);
                    Object read = another();
                    table.put(read, last);
                    numbers.put(read, last);
                    saved.add(last);
                }
                default -> {
                    for (int i = random.nextInt(20); i >= 0; i--) {
                        Object object = all.isEmpty() || random.nextBoolean() ? another() : any();
                        if (number(object) == 0) {
                            long number = numbers.computeIfAbsent(object, none -> ++last);
                            saved.add(number);
                            assertThat(table.add(object)).isEqualTo(number);
                        }
                    }
                }
            }
        }

        /** All instances of a kind are equal. */
        private Object another() {
            Object object = random.nextBoolean() ? new String("equal") : new Thing(null);
            all.add(object);
            return object;
        }

        private Object any() {
            return all.get(random.nextInt(all.size()));
        }

        private long number(Object object) {
            Long number = numbers.get(object);
            return number != null && saved.contains(number) ? number : 0;
        }

        void check() {
            for (Object each : all) {
                assertThat(table.find(each)).isEqualTo(number(each));
            }
        }
    }

    @Test
    void objectNumbers_matchTheModel() {
        for (int i = 0; i < ROUNDS; i++) {
            Twin twin = new Twin(seed + i);
            try {
                for (int step = 1 + i % 100; step > 0; step--) {
                    twin.step();
                    twin.check();
                }
            } catch (Throwable failure) {
                throw new AssertionError("-Dreknit.seed=" + (seed + i), failure);
            }
        }
    }

    @Test
    void objectsWithEqualIdentityHashes_areDistinguished() {
        List<Object> objects = new ArrayList<>();
        Set<Integer> hashes = new HashSet<>();
        for (int same = 0; same < 5; ) {
            Object object = new Object();
            objects.add(object);
            same += hashes.add(System.identityHashCode(object)) ? 0 : 1;
            assertThat(table.find(object)).isZero();
            assertThat(table.add(object)).isEqualTo(objects.size());
        }
        table.release();
        for (int i = 0; i < objects.size(); i++) {
            assertThat(table.find(objects.get(i))).isEqualTo(i + 1);
        }
    }

    @Test
    void collectedObjects_areForgotten_andTheOthersKeepTheirNumbers() {
        List<Object> held = new ArrayList<>();
        List<WeakReference<Object>> others = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            Object object = new Object();
            table.add(object);
            if (i % 2 == 0) {
                held.add(object);
            } else {
                others.add(new WeakReference<>(object));
            }
        }
        table.release();
        others.forEach(ObjectTableTest::untilCollected);
        for (int i = 0; i < 5_000; i++) {
            Object object = new Object();
            held.add(object);
            assertThat(table.add(object)).isEqualTo(1_001 + i);
        }
        for (int i = 0; i < held.size(); i++) {
            assertThat(table.find(held.get(i))).isEqualTo(i < 500 ? 2 * i + 1 : 501 + i);
        }
    }

    private static void untilCollected(WeakReference<Object> object) {
        while (!object.refersTo(null) && !Thread.interrupted()) {
            System.gc();
        }
        assertThat(object.get()).isNull();
    }

    @Test
    void markedObject_reportsOnlyTheFirstWriteUntilWatchedAgain() {
        Thing thing = new Thing(1);
        long number = table.add(thing);

        thing.any(2);
        thing.any(3);

        assertThat(written).containsExactly(thing);

        table.watch(thing, number);
        thing.any(4);

        assertThat(written).containsExactly(thing, thing);
        assertThat(table.find(thing)).isEqualTo(number);
    }

    /** Two durable objects may share a part that is not durable itself. */
    @Test
    void objectWatchedByAnotherTable_isComparedByThisOne() {
        ObjectTable first = new ObjectTable();
        Thing shared = new Thing(1);
        first.add(shared);
        table.add(shared);
        table.fingerprintNew();
        List<Object> changed = new ArrayList<>();

        table.compare(none -> false, changed::add);
        assertThat(changed).isEmpty();

        shared.any(2);
        table.compare(none -> false, changed::add);
        assertThat(changed).containsExactly(shared);
        assertThat(first.changeTracker().keeps((Marked) shared)).isTrue();
    }
}
