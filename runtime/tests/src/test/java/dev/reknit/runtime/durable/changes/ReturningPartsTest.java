package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.state.VerificationMode;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A part visits durable objects in random order and is changed there, while its former owners get other calls. One
 * thread makes all calls, so a seed determines the interleaving.
 */
@SuppressWarnings("JavaUtilDate")
class ReturningPartsTest {
    private static final int SEEDS = Boolean.getBoolean("reknit.slow") ? 250 : 100;
    private static final long FIRST_SEED = Long.getLong("reknit.seed", 1);
    private static final int STEPS = 40;

    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSYNCED_KEPT = 0;

    static final class Box {
        static final int KINDS = 11;

        private int weight;
        private final Date stamp = new Date(0);
        private final int[] sizes = new int[2];
        private final List<Date> visits = new ArrayList<>(List.of(new Date(0)));
        private final Date[] slots = {new Date(0)};
        private final Map<String, Date> named = new HashMap<>(Map.of("a", new Date(0), "b", new Date(0)));
        private Date due = new Date(0);

        void change(int how) {
            switch (how) {
                case 0 -> weight++;
                case 1 -> advance(stamp);
                case 2 -> sizes[1]++;
                case 3 -> advance(visits.get(0));
                case 4 -> visits.set(0, later(visits.get(0)));
                case 5 -> advance(slots[0]);
                case 6 -> slots[0] = later(slots[0]);
                case 7 -> advance(Objects.requireNonNull(named.get("a")));
                case 8 -> named.put("a", later(Objects.requireNonNull(named.get("a"))));
                case 9 -> advance(due);
                default -> due = later(due);
            }
        }

        private static void advance(Date date) {
            date.setTime(date.getTime() + 1_000);
        }

        private static Date later(Date date) {
            return new Date(date.getTime() + 1_000);
        }

        @Override
        public String toString() {
            return List.of(weight, stamp, sizes[1], visits, slots[0], named, due)
                    .toString();
        }
    }

    @Checkpointed
    static final class Rack {
        @Key
        private final String name;

        private final List<Box> boxes = new ArrayList<>();
        private Date counted = new Date(0);

        Rack(String name) {
            this.name = name;
        }

        @Journaled
        void put(Box box) {
            boxes.add(box);
        }

        @Journaled
        Box take() {
            return boxes.remove(0);
        }

        @Journaled
        void change(int how, boolean fails) {
            boxes.get(0).change(how);
            if (fails) {
                throw new IllegalStateException("as drawn");
            }
        }

        /** Adds a new untracked part, which displaces the box's parts from the watch list. */
        @Journaled
        void count() {
            counted = new Date(counted.getTime() + 1);
        }

        @Checkpointed
        String describe() {
            return name + counted.getTime() + boxes;
        }
    }

    static final class Forklift {
        private Forklift() {}

        @Atomic
        static void move(Rack from, Rack to) {
            to.put(from.take());
        }
    }

    @Test
    @Tag("integration")
    void changesInOtherObjects_areSavedWhenThePartReturns() {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            List<String> steps = new ArrayList<>();
            try {
                run(new Random(seed), steps);
            } catch (AssertionError lost) {
                throw new AssertionError("seed " + seed + ", after " + steps + ": " + lost.getMessage(), lost);
            }
        }
    }

    private static void run(Random random, List<String> steps) {
        SimulatedDisk disk = new SimulatedDisk();
        World world = new World(disk);
        List<String> expected;
        try (Environment.Binding strict = VerificationMode.enable(world.environment(), VerificationMode.Level.STRICT)) {
            List<Rack> racks = racks(2 + random.nextInt(2));
            wander(racks, random, steps);
            expected = racks.stream().map(Rack::describe).toList();
        } finally {
            world.crash(disk, NOTHING_UNSYNCED_KEPT);
        }
        try (World ignored = new World(disk)) {
            assertThat(racks(expected.size())).map(Rack::describe).isEqualTo(expected);
        }
    }

    private static List<Rack> racks(int count) {
        return Stream.of("a", "b", "c").limit(count).map(Rack::new).toList();
    }

    private static void wander(List<Rack> racks, Random random, List<String> steps) {
        Rack owner = racks.get(0);
        owner.put(new Box());
        // Few kinds of change per run, because most changes make the former owners discard the whole box.
        int firstKind = random.nextInt(Box.KINDS);
        int kinds = 1 + random.nextInt(3);
        for (int i = 0; i < STEPS; i++) {
            Rack any = racks.get(random.nextInt(racks.size()));
            int kind = random.nextInt(10);
            if (kind < 3) {
                steps.add((kind == 0 ? "atomic move to " : "move to ") + any.name);
                if (kind == 0) {
                    Forklift.move(owner, any);
                } else {
                    any.put(owner.take());
                }
                owner = any;
            } else if (kind < 6) {
                int how = (firstKind + random.nextInt(kinds)) % Box.KINDS;
                boolean fails = random.nextInt(5) == 0;
                steps.add((fails ? "failing change " : "change ") + how);
                Rack changing = owner;
                Throwable thrown = catchThrowableOfType(IllegalStateException.class, () -> changing.change(how, fails));
                assertThat(thrown != null).isEqualTo(fails);
            } else if (kind < 9) {
                int calls = 1 + random.nextInt(12);
                steps.add(calls + " calls on " + any.name);
                IntStream.range(0, calls).forEach(each -> any.count());
            } else {
                steps.add("checkpoint " + any.name);
                Checkpoints.checkpoint(any);
            }
        }
    }
}
