package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Journaled calls inside other calls, which change the state before, between and after them, and may fail. */
@SuppressWarnings("JavaUtilDate") // It is copied.
@ParameterizedClass
@EnumSource(names = {"EFFECTS", "CALLS"})
class EnclosedCallsTest {
    @Parameter
    JournalMode mode;

    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private static final int HISTORIES = Boolean.getBoolean("reknit.slow") ? 100 : 5;
    private static final long FIRST_SEED = Long.getLong("reknit.seed", 1);
    private static final int KINDS = 8;

    /** Too many to be compared by each call. */
    private static final int MANY = 100;

    private SimulatedDisk disk = new SimulatedDisk();
    private World world = new World(disk);

    static final class Part {
        private final Date seen = new Date(0);
        private int uses;
    }

    @Checkpointed(name = "shop")
    static class Shop {
        private final List<Part> parts = new ArrayList<>();
        private final List<String> lines = new ArrayList<>();
        private final Map<Integer, Integer> stock = new TreeMap<>();
        private final Set<Integer> open = ConcurrentHashMap.newKeySet();
        private final int[] few = new int[4];
        private final int[] many = new int[400];
        private final AtomicLong serial = new AtomicLong();
        private int count;

        Shop(int size) {
            IntStream.range(0, size).forEach(each -> parts.add(new Part()));
        }

        void change(int kind) {
            Part part = parts.get(0);
            switch (kind) {
                case 0 -> count++;
                case 1 -> part.uses++;
                case 2 -> part.seen.setTime(part.seen.getTime() + 1);
                case 3 -> stock.merge(count % 3, 1, Integer::sum);
                case 4 -> few[1]++;
                case 5 -> many[7]++;
                case 6 -> lines.add("line");
                default -> serial.incrementAndGet();
            }
        }

        /** The value that it writes depends on the rest of the state. */
        @Journaled
        void book(int kind, List<String> more, boolean fails) {
            change(kind);
            lines.addAll(more);
            lines.add(Integer.toHexString(summary().hashCode()));
            if (fails) {
                throw new IllegalStateException("refused");
            }
        }

        @Journaled
        void takeAny(int another) {
            open.add(another);
            open.forEach(each -> lines.add("open " + each));
        }

        @Journaled
        void count() {
            count++;
        }

        @Checkpointed
        void within(Runnable steps) {
            steps.run();
        }

        String summary() {
            Part part = parts.get(0);
            return List.of(count, part.uses, part.seen.getTime(), stock, Arrays.toString(few), many[7], serial)
                    .toString();
        }

        String all() {
            return summary() + lines;
        }
    }

    /** Is not durable. */
    static final class Service {
        @Checkpointed
        void within(Runnable steps) {
            steps.run();
        }
    }

    @Test
    void callBeforeOneWithAMutableArgument_isRecovered() {
        Shop shop = shop(1);
        shop.count();
        shop.within(() -> {
            shop.book(6, List.of(), false);
            shop.book(0, new ArrayList<>(List.of("tea")), false);
        });

        assertThat(afterCrash(1).all()).isEqualTo(shop.all());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, MANY})
    void changesOfTheEnclosingCall_areVisibleToEachReplay(int size) {
        for (int kind = 0; kind < KINDS; kind++) {
            Shop shop = afterCrash(size);
            int changed = kind;
            shop.count();
            shop.within(() -> {
                for (int i = 0; i < 3; i++) {
                    shop.change(changed);
                    shop.book(changed, List.of(), false);
                }
            });

            assertThat(afterCrash(size).all()).as("kind %s", kind).isEqualTo(shop.all());
        }
    }

    @Test
    void nestedCallsWithoutOuterChanges_areNotSavedAsValues() {
        Shop shop = shop(1);
        shop.count();
        shop.within(() -> IntStream.range(0, 50).forEach(each -> shop.count()));

        assertThat(afterCrash(1).count).isEqualTo(51);
        assertThat(world.events(RecoveryEvent.Done.class))
                .singleElement()
                .extracting(RecoveryEvent.Done::entries)
                .isEqualTo(51L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, MANY})
    void randomNestedCalls_keepAcknowledgedChanges(int size) {
        for (long seed = FIRST_SEED; seed < FIRST_SEED + HISTORIES; seed++) {
            world.close();
            disk = new SimulatedDisk();
            world = new World(disk);
            Shop shop = shop(size);
            History history = new History(shop, new Random(seed));
            history.play();

            assertThat(afterCrash(size).all()).as("-Dreknit.seed=%s", seed).isIn(history.allowed);
            assertThat(world.events(CheckpointEvent.Damaged.class)).isEmpty();
        }
    }

    /**
     * Tracks the states that recovery may produce: that of the last committed journaled call, or a later committed
     * state.
     */
    private static final class History {
        private final Shop shop;
        private final Random random;
        private List<String> allowed = new ArrayList<>();

        History(Shop shop, Random random) {
            this.shop = shop;
            this.random = random;
        }

        void play() {
            shop.count();
            acknowledge();
            for (int i = random.nextInt(4); i >= 0; i--) {
                if (random.nextInt(4) == 0) {
                    Checkpoints.checkpoint(shop);
                    acknowledge();
                }
                enclose(0);
            }
        }

        private void enclose(int depth) {
            List<String> before = new ArrayList<>(allowed);
            Runnable steps = () -> {
                for (int i = random.nextInt(6); i >= 0; i--) {
                    step(depth);
                }
                if (random.nextInt(5) == 0) {
                    throw new IllegalStateException("refused");
                }
            };
            try {
                if (random.nextInt(5) == 0) {
                    new Service().within(steps);
                } else {
                    shop.within(steps);
                }
            } catch (IllegalStateException refused) {
                assertThat(refused).hasMessage("refused");
                allowed = before;
                if (depth > 0 && random.nextBoolean()) {
                    throw refused;
                }
            }
        }

        private void step(int depth) {
            int what = random.nextInt(10);
            if (what < 4) {
                shop.change(random.nextInt(KINDS));
                allowed.add(shop.all());
            } else if (what < 8) {
                book();
            } else if (what == 8) {
                shop.takeAny(random.nextInt(50));
                acknowledge();
            } else if (depth < 3) {
                enclose(depth + 1);
            }
        }

        private void book() {
            List<String> more = random.nextBoolean() ? List.of() : new ArrayList<>(List.of("more"));
            try {
                shop.book(random.nextInt(KINDS), more, random.nextInt(5) == 0);
                acknowledge();
            } catch (IllegalStateException refused) {
                if (random.nextBoolean()) {
                    throw refused;
                }
            }
        }

        private void acknowledge() {
            allowed = new ArrayList<>(List.of(shop.all()));
        }
    }

    @AfterEach
    void end() {
        world.close();
    }

    @Checkpointed(name = "shop", journal = JournalMode.CALLS)
    static final class CommandShop extends Shop {
        CommandShop(int size) {
            super(size);
        }
    }

    private Shop shop(int size) {
        return mode == JournalMode.CALLS ? new CommandShop(size) : new Shop(size);
    }

    private Shop afterCrash(int size) {
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        world = new World(disk);
        Shop shop = shop(size);
        assertThat(world.events(RecoveryEvent.Diverged.class)).isEmpty();
        return shop;
    }
}
