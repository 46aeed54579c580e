package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Multiset;
import com.zaxxer.hikari.HikariDataSource;
import dev.reknit.CheckpointDeadlockException;
import dev.reknit.RefusedCallException;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.jdbc.shared.History.Call;
import dev.reknit.jdbc.shared.History.Version;
import dev.reknit.jdbc.shared.Registers.Bags;
import dev.reknit.jdbc.shared.Registers.Part;
import dev.reknit.jdbc.shared.Registers.Value;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.samples.postgres.PostgresDatabase;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Concurrent atomic calls read registers by getters and through parts, which they may hold already, and write. */
@Timeout(600)
@Tag("integration")
class SerializabilityTest {
    private static final long SEED = Long.getLong("reknit.seed", 1);
    private static final int SCALE = Boolean.getBoolean("reknit.slow") ? 5 : 1;
    private static final int THREADS = 4;
    private static final int OBJECTS = 4;
    private static final int REGISTERS = 6 * OBJECTS;
    private static final Class<?> TYPE = WovenClasses.load("StoredRegisters");

    private final Queue<Call> committed = new ConcurrentLinkedQueue<>();
    private final Queue<Long> totals = new ConcurrentLinkedQueue<>();
    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void callsInAFolder_areSerializable(@TempDir Path folder) {
        try (SharedNode node = SharedNode.inFolder(folder)) {
            run(500 * SCALE, List.of(node));
        }
        try (SharedNode restarted = SharedNode.inFolder(folder)) {
            auditAndCheck(List.of(restarted));
        }
    }

    @Test
    @EnabledIf("dev.reknit.samples.postgres.PostgresServer#isExpected")
    void callsOfTwoInstances_areSerializable() throws Exception {
        try (PostgresDatabase server = new PostgresDatabase();
                HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(server.newSchemaUrl());
            pool.setMinimumIdle(0);
            pool.setMaximumPoolSize(4 * THREADS);
            pool.setConnectionInitSql("set deadlock_timeout = '10ms'");
            try (SharedNode one = new SharedNode(pool);
                    SharedNode other = new SharedNode(pool)) {
                run(75 * SCALE, List.of(one, other));
                auditAndCheck(List.of(one, other));
            }
        }
    }

    @Test
    void collectionThatAnotherInstanceHasReplaced_isRefused() {
        DataSource database = TestDatabase.emptyInMemory();
        Executor atomic = (Executor) newService();
        try (SharedNode one = new SharedNode(database);
                SharedNode other = new SharedNode(database)) {
            Registers here = one.call(() -> (Registers) Checkpoints.get(TYPE, "object"));
            Value first = one.call(() -> here.replace(here.value()));
            List<String> held = one.call(here::notes);
            other.call(() -> {
                atomic.execute(() ->
                        ((Registers) Checkpoints.get(TYPE, "object")).notes().add("closed"));
                return true;
            });

            one.call(() -> {
                Runnable decide = () -> here.replace(new Value(1, held.size()));
                assertThatThrownBy(() -> atomic.execute(decide))
                        .isInstanceOf(RefusedCallException.class)
                        .hasMessageContainingAll("java.util.ArrayList", "inside the atomic method");
                assertThat(here.notes()).containsExactly("closed");
                assertThat(here.value()).isEqualTo(first);
                return true;
            });
        }
    }

    @Test
    void checker_findsEachAnomaly() {
        Version x = new Version(0, 0);
        Version y = new Version(1, 0);
        Call writesX = new Call(1, List.of(x, y), List.of(x));
        Call writesBoth = new Call(1, List.of(), List.of(x, y));

        assertThat(History.anomalies(List.of(writesX, new Call(2, List.of(new Version(0, 1), y), List.of(y)))))
                .isEmpty();
        assertThat(History.anomalies(List.of(writesX, new Call(2, List.of(x), List.of(new Version(0, 1))))))
                .as("lost update")
                .isNotEmpty();
        assertThat(History.anomalies(List.of(writesX, new Call(2, List.of(x, y), List.of(y)))))
                .as("write skew")
                .isNotEmpty();
        assertThat(History.anomalies(List.of(writesBoth, new Call(2, List.of(new Version(0, 1), y), List.of()))))
                .as("half a transfer")
                .isNotEmpty();
        assertThat(History.anomalies(List.of(new Call(2, List.of(new Version(0, 1)), List.of()))))
                .as("dirty read")
                .isNotEmpty();
    }

    private void run(int callsPerThread, List<SharedNode> nodes) {
        nodes.get(0).call(() -> new Client(SEED).saveObjects());
        IntStream.range(0, THREADS)
                .mapToObj(thread -> nodes.get(thread % nodes.size()).start(() -> {
                    Client client = new Client(SEED * THREADS + thread);
                    IntStream.range(0, callsPerThread).forEach(any -> client.callAtRandom());
                    return true;
                }))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** A last call overwrites every register, so that an update which is lost at the end shows too. */
    private void auditAndCheck(List<SharedNode> nodes) {
        nodes.forEach(each -> each.call(() -> new Client(SEED).rewriteAll()));
        System.out.println("seed " + SEED + ": " + committed.size() + " calls committed in " + attempts + " attempts");

        assertThat(History.anomalies(committed)).as("seed %d", SEED).isEmpty();
        assertThat(totals).as("seed %d", SEED).containsOnly(REGISTERS * Registers.OPENING);
    }

    /** The failure of a call that has written, whose changes no other call may see. */
    private static final class Declined extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** The parts of an object. The call reaches the JDK's collections only through views. */
    private record Held(Part part, List<Value> list, Set<Value> keys, Multiset<Value> bag) {
        Held(Registers object) {
            this(
                    object.part(),
                    Collections.unmodifiableList(object.list()),
                    object.map().keySet(),
                    object.bag());
        }
    }

    /** Makes the calls of one thread. */
    private final class Client {
        private final Random random;
        private final Object service = newService();
        private final List<Registers> objects = IntStream.range(0, OBJECTS)
                .mapToObj(each -> (Registers) Checkpoints.get(TYPE, "object" + each))
                .toList();

        /** The parts, as obtained before the running call. */
        private List<Held> held = List.of();

        private Call running = new Call(0, List.of(), List.of());

        Client(long seed) {
            random = new Random(seed);
        }

        boolean saveObjects() {
            objects.forEach(each -> each.replace(each.value()));
            return true;
        }

        void callAtRandom() {
            int from = random.nextInt(REGISTERS);
            int to = (from + 1 + random.nextInt(REGISTERS - 1)) % REGISTERS;
            int guarantor = random.nextInt(REGISTERS);
            int kind = random.nextInt(10);
            boolean usesHeldParts = random.nextInt(3) == 0;
            if (kind == 0) {
                audit(usesHeldParts);
                return;
            }
            commit(usesHeldParts, () -> {
                long balance = read(from);
                if (balance + read(guarantor) > Registers.OPENING) {
                    write(from, balance - 3);
                    long target = read(to);
                    if (kind == 1) {
                        throw new Declined();
                    }
                    write(to, target + 3);
                }
            });
        }

        private void audit(boolean usesHeldParts) {
            long[] total = {0};
            commit(
                    usesHeldParts,
                    () -> total[0] =
                            IntStream.range(0, REGISTERS).mapToLong(this::read).sum());
            totals.add(total[0]);
        }

        boolean rewriteAll() {
            audit(/* usesHeldParts= */ false);
            commit(
                    /* usesHeldParts= */ false,
                    () -> IntStream.range(0, REGISTERS).forEach(each -> write(each, read(each))));
            return true;
        }

        private void commit(boolean usesHeldParts, Runnable body) {
            while (true) {
                held = usesHeldParts ? objects.stream().map(Held::new).toList() : List.of();
                running = new Call(attempts.incrementAndGet(), new ArrayList<>(), new ArrayList<>());
                try {
                    ((Executor) service).execute(body);
                    committed.add(running);
                    return;
                } catch (Declined rolledBack) {
                    return;
                } catch (CheckpointDeadlockException conflict) {
                    Thread.yield();
                }
            }
        }

        private long read(int register) {
            Registers object = objects.get(register % OBJECTS);
            Held parts = held.isEmpty() ? null : held.get(register % OBJECTS);
            Value value = switch (register / OBJECTS) {
                case 0 -> object.value();
                case 1 -> (parts == null ? object.part() : parts.part()).value();
                case 2 -> (parts == null ? object.list() : parts.list()).get(0);
                case 3 ->
                    (parts == null ? object.map().keySet() : parts.keys())
                            .iterator()
                            .next();
                case 4 -> ((Bags) service).valueOf(parts == null ? object.bag() : parts.bag());
                default -> object.array()[0];
            };
            running.read().add(new Version(register, value.writer()));
            Thread.yield();
            return value.amount();
        }

        @SuppressWarnings("unchecked")
        private void write(int register, long amount) {
            Registers object = objects.get(register % OBJECTS);
            Value next = new Value(running.number(), amount);
            Value before = switch (register / OBJECTS) {
                case 0 -> object.replace(next);
                case 1 -> object.part().replace(next);
                case 2 -> object.list().set(0, next);
                case 3 -> replaceKey(object.map(), next);
                case 4 ->
                    ((Bags) service)
                            .replace(
                                    held.isEmpty()
                                            ? object.bag()
                                            : held.get(register % OBJECTS).bag(),
                                    next);
                default -> ((BiFunction<Value[], Value, Value>) service).apply(object.array(), next);
            };
            running.overwritten().add(new Version(register, before.writer()));
            Thread.yield();
        }
    }

    private static Value replaceKey(Map<Value, Boolean> map, Value next) {
        Value before = map.keySet().iterator().next();
        map.clear();
        map.put(next, true);
        return before;
    }

    private static Object newService() {
        try {
            return Class.forName(TYPE.getName() + "$Service", true, TYPE.getClassLoader())
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }
}
