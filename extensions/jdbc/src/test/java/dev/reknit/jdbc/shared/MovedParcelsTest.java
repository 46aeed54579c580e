package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.jdbc.shared.History.Call;
import dev.reknit.jdbc.shared.History.Version;
import dev.reknit.jdbc.shared.Registers.Part;
import dev.reknit.jdbc.shared.Registers.Value;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Atomic calls use parts that they hold already, while other calls and other instances move those parts. */
@Timeout(600)
@Tag("integration")
class MovedParcelsTest {
    private static final long SEED = Long.getLong("reknit.seed", 1);
    private static final int SCALE = Boolean.getBoolean("reknit.slow") ? 5 : 1;
    private static final int PARCELS = 6;
    private static final List<String> DEPOTS = List.of("a", "b", "c");
    private static final Class<?> TYPE = WovenClasses.load("StoredParcels");
    private static final Parcels.Calls CALLS = newCalls();

    private final Queue<Call> committed = new ConcurrentLinkedQueue<>();
    private final AtomicInteger attempts = new AtomicInteger();
    private final AtomicInteger refusals = new AtomicInteger();

    private static Parcels.Calls newCalls() {
        try {
            return (Parcels.Calls) TYPE.getClassLoader()
                    .loadClass(TYPE.getName() + "$Service")
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    private static Parcels depot(String name) {
        return (Parcels) Checkpoints.get(TYPE, name);
    }

    private static Part parcel(String depot, int number) {
        return Objects.requireNonNull(depot(depot).parcels().get(number));
    }

    private static Part move(int number, String from, String to) {
        Part parcel = Objects.requireNonNull(depot(from).parcels().remove(number));
        depot(to).parcels().put(number, parcel);
        return parcel;
    }

    private static void run(SharedNode node, Runnable task) {
        node.call(() -> {
            task.run();
            return true;
        });
    }

    private static void onTwoInstances(BiConsumer<SharedNode, SharedNode> test) {
        DataSource database = TestDatabase.emptyInMemory();
        try (SharedNode one = new SharedNode(database);
                SharedNode other = new SharedNode(database)) {
            test.accept(one, other);
        }
    }

    @Test
    void moveThatIsRolledBack_causesNoRefusal() {
        onTwoInstances((one, _) -> run(one, () -> {
            depot("a").open(0, 1);
            CALLS.atomically(() -> move(0, "a", "b").replace(new Value(1, 1)));
            assertThatThrownBy(() -> CALLS.atomically(() -> {
                        move(0, "b", "c").replace(new Value(2, 2));
                        throw new ArithmeticException();
                    }))
                    .isInstanceOf(ArithmeticException.class);

            CALLS.atomically(() -> assertThat(parcel("b", 0).value().amount()).isOne());
            assertThat(one.warnings()).isEmpty();
        }));
    }

    @Test
    void heldParcel_isChangedUnderTheLockOfItsOwner_andRefusedOnceAnotherInstanceHasMovedIt() {
        onTwoInstances((one, other) -> {
            run(one, () -> depot("a").open(0, 1));
            Part held = one.call(() -> parcel("a", 0));
            run(other, () -> CALLS.atomically(() -> parcel("a", 0).replace(new Value(1, 1))));

            run(
                    one,
                    () -> CALLS.with(
                            held, () -> held.replace(new Value(2, held.value().amount() + 1))));
            run(
                    other,
                    () -> CALLS.atomically(
                            () -> assertThat(move(0, "a", "b").value().amount()).isEqualTo(2)));

            run(one, () -> {
                assertThatThrownBy(() -> CALLS.with(held, held::value))
                        .isInstanceOf(RefusedCallException.class)
                        .hasMessageContaining("inside the atomic method");
                assertThatThrownBy(() -> depot("a").change(() -> held.replace(new Value(3, 3))))
                        .isInstanceOf(RefusedCallException.class);
                CALLS.atomically(
                        () -> assertThat(parcel("b", 0).value().amount()).isEqualTo(2));
            });
        });
    }

    @Test
    void parcelThatAnotherInstanceHasGivenAnotherKey_canStillBeMovedAndChanged() {
        onTwoInstances((one, other) -> {
            run(one, () -> depot("a").open(0, 1));
            run(
                    other,
                    () -> CALLS.atomically(() ->
                            depot("a").parcels().put(1, depot("a").parcels().remove(0))));

            run(
                    one,
                    () -> CALLS.atomically(
                            () -> Objects.requireNonNull(depot("a").parcels().remove(1))
                                    .replace(new Value(1, 1))));

            assertThat(other.call(() -> depot("a").parcels())).isEmpty();
        });
    }

    @Test
    void listingBesideAChange_isRefused_andItsRemedyWorks() {
        onTwoInstances((one, _) -> run(one, () -> {
            depot("a").open(0, 1);
            Consumer<Set<String>> fill =
                    keys -> keys.forEach(each -> depot(each).open(1, 2));

            assertThatThrownBy(() -> CALLS.atomically(() -> fill.accept(Checkpoints.keys(TYPE))))
                    .isInstanceOf(RefusedCallException.class)
                    .hasMessageContaining("List the keys before the call");
            Set<String> keys = Checkpoints.keys(TYPE);
            CALLS.atomically(() -> fill.accept(keys));

            assertThat(depot("a").parcels()).hasSize(2);
        }));
    }

    @ParameterizedTest
    @CsvSource({"Indexed, 1", "Declared, 101"})
    void index_lacksTheEntryThatAnotherInstanceHasRemoved(String name, int expected) {
        Class<?> type = WovenClasses.load("StoredParcels$" + name);
        onTwoInstances((one, other) -> {
            Parcels there = other.call(() -> (Parcels) Checkpoints.get(type, "a"));
            there.open(0, 2);
            Parcels here = one.call(() -> (Parcels) Checkpoints.get(type, "a"));
            assertThat(here.indexed()).isEqualTo(expected + 1);

            there.change(() -> there.parcels().remove(0));

            assertThat(here.indexed()).isEqualTo(expected);
        });
    }

    @Test
    void transientCollectionThatNoRecoveryFills_isRefused() {
        Class<?> type = WovenClasses.load("StoredParcels$Observed");
        onTwoInstances((one, _) -> assertThatThrownBy(() -> one.call(() -> Checkpoints.get(type, "a")))
                .hasMessageContainingAll("Observed.listeners", "@Ephemeral"));
    }

    @Test
    void move_allocatesTheSameOutOfALargerDepot() {
        long small = medianBytesOfAMove(1_000);
        long large = medianBytesOfAMove(20_000);

        System.out.println("bytes of a move: " + small + " and " + large);
        assertThat(large).isLessThan(2 * small);
    }

    private static long medianBytesOfAMove(int parcels) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long[] bytes = new long[41];
        onTwoInstances((one, _) -> run(one, () -> {
            depot("a").open(0, parcels);
            for (int i = 0; i < bytes.length; i++) {
                int number = i;
                long before = threads.getCurrentThreadAllocatedBytes();
                CALLS.atomically(() -> move(number, "a", "b"));
                bytes[i] = threads.getCurrentThreadAllocatedBytes() - before;
            }
        }));
        Arrays.sort(bytes);
        return bytes[bytes.length / 2];
    }

    // ---- histories

    @Test
    void callsInAFolder_areSerializable(@TempDir Path folder) {
        try (SharedNode node = SharedNode.inFolder(folder)) {
            runClients(400 * SCALE, List.of(node));
        }
        try (SharedNode restarted = SharedNode.inFolder(folder)) {
            check(List.of(restarted));
        }
        assertThat(refusals).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void callsInASharedStore_areSerializable(int instances) throws Exception {
        try (PostgresDatabase server = new PostgresDatabase();
                HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(server.newSchemaUrl());
            pool.setMinimumIdle(0);
            pool.setMaximumPoolSize(16);
            pool.setConnectionInitSql("set deadlock_timeout = '10ms'");
            try (SharedNode one = new SharedNode(pool);
                    SharedNode other = new SharedNode(pool)) {
                runClients(75 * SCALE, List.of(one, other).subList(0, instances));
                check(List.of(one, other));
            }
        }
        // Only another instance can make a held parcel outdated.
        assertThat(instances == 1 ? refusals.get() : 0).isZero();
    }

    private void runClients(int calls, List<SharedNode> nodes) {
        run(
                nodes.getFirst(),
                () -> IntStream.range(0, PARCELS)
                        .forEach(each -> depot(DEPOTS.get(each % 3)).open(each, each + 1)));
        IntStream.range(0, 4)
                .mapToObj(thread -> CompletableFuture.runAsync(
                        () -> run(nodes.get(thread % nodes.size()), () -> {
                            Client client = new Client(new Random(SEED * 4 + thread));
                            IntStream.range(0, calls).forEach(_ -> client.callAtRandom());
                        }),
                        Thread::startVirtualThread))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** A last call overwrites every parcel, so that an update which is lost at the end shows too. */
    private void check(List<SharedNode> nodes) {
        nodes.forEach(each -> run(each, () -> new Client(new Random(SEED)).rewriteAll()));
        System.out.println("seed " + SEED + ": " + committed.size() + " calls committed in " + attempts + " attempts, "
                + refusals + " refused");
        assertThat(History.anomalies(committed)).as("seed %d", SEED).isEmpty();
    }

    /** Makes the calls of one thread. */
    private final class Client {
        private final Random random;

        /** The parcels as earlier calls have found them. */
        private final Map<Integer, Part> held = new HashMap<>();

        private boolean usesHeld;
        private Call running = new Call(0, List.of(), List.of());

        Client(Random random) {
            this.random = random;
        }

        void callAtRandom() {
            int one = random.nextInt(PARCELS);
            int other = (one + 1 + random.nextInt(PARCELS - 1)) % PARCELS;
            String target = DEPOTS.get(random.nextInt(3));
            int kind = random.nextInt(10);
            usesHeld = random.nextBoolean();
            if (kind == 0) {
                audit();
                return;
            }
            commit(held.get(one), () -> {
                if (kind < 5) {
                    String source = DEPOTS.stream()
                            .filter(each -> depot(each).parcels().containsKey(one))
                            .findFirst()
                            .orElseThrow();
                    held.put(one, move(one, source, target));
                }
                if (kind != 2) {
                    write(one, read(one) - 1);
                    write(other, read(other) + 1);
                }
                if (kind == 1) {
                    throw new ArithmeticException();
                }
            });
        }

        private void audit() {
            long[] total = {0};
            commit(
                    null,
                    () -> total[0] = Checkpoints.keys(TYPE).stream()
                            .flatMap(each -> depot(each).parcels().keySet().stream())
                            .mapToLong(this::read)
                            .sum());
            assertThat(total[0]).as("seed %d", SEED).isEqualTo(PARCELS * Registers.OPENING);
        }

        void rewriteAll() {
            audit();
            commit(null, () -> IntStream.range(0, PARCELS).forEach(each -> write(each, read(each))));
        }

        private void commit(@Nullable Part argument, Runnable body) {
            while (true) {
                running = new Call(attempts.incrementAndGet(), new ArrayList<>(), new ArrayList<>());
                try {
                    if (usesHeld && argument != null) {
                        CALLS.with(argument, body);
                    } else {
                        CALLS.atomically(body);
                    }
                    committed.add(running);
                    return;
                } catch (ArithmeticException declined) {
                    return;
                } catch (CheckpointDeadlockException conflict) {
                    Thread.yield();
                } catch (RefusedCallException outdated) {
                    assertThat(outdated)
                            .matches(_ -> usesHeld)
                            .hasMessageContaining("another process has removed or replaced");
                    refusals.incrementAndGet();
                    usesHeld = false;
                }
            }
        }

        private Part find(int number) {
            if (!usesHeld || !held.containsKey(number)) {
                held.put(
                        number,
                        DEPOTS.stream()
                                .flatMap(each ->
                                        Stream.ofNullable(depot(each).parcels().get(number)))
                                .findFirst()
                                .orElseThrow());
            }
            return Objects.requireNonNull(held.get(number));
        }

        private long read(int number) {
            Value value = find(number).value();
            running.read().add(new Version(number, value.writer()));
            Thread.yield();
            return value.amount();
        }

        private void write(int number, long amount) {
            Value before = find(number).replace(new Value(running.number(), amount));
            running.overwritten().add(new Version(number, before.writer()));
        }
    }
}
