package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Outbox;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.EventCode;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.store.ForwardingStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What another thread can observe between the end of a call and the fsync of its entry. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EarlyReadsTest {
    /** Runs inside the call, after a seat has been taken. Each test has its own thread. */
    private static final ThreadLocal<Runnable> ADDED = ThreadLocal.withInitial(() -> () -> {});

    private final SimulatedDisk disk = new SimulatedDisk();
    private final Pausing store = new Pausing(World.open(disk.open()));

    @Checkpointed
    static final class Hall {
        private final Set<String> taken = new HashSet<>();
        private int count;

        @Journaled
        void take(String seat) {
            add(seat);
        }

        @Journaled
        synchronized void takeWithMonitor(String seat) {
            add(seat);
        }

        @Journaled(durability = Durability.GROUP)
        void takeInGroup(String seat) {
            add(seat);
        }

        @Journaled(durability = Durability.ASYNC)
        void takeAsync(String seat) {
            add(seat);
        }

        @Atomic
        void takeAtomically(String seat) {
            add(seat);
        }

        @Journaled
        long takeAndCount(String seat) {
            add(seat);
            return CompletableFuture.supplyAsync(this::count).join();
        }

        void takeUnjournaled(String seat) {
            add(seat);
        }

        boolean offer(String seat) {
            return taken.add(seat);
        }

        private void add(String seat) {
            if (!taken.add(seat)) {
                throw new IllegalStateException(seat + " is taken");
            }
            count++;
            ADDED.get().run();
        }

        @Checkpointed
        boolean has(String seat) {
            return taken.contains(seat);
        }

        @Atomic
        boolean hasAtomically(String seat) {
            return taken.contains(seat);
        }

        int count() {
            return count;
        }

        int size() {
            return taken.size();
        }

        void each(Consumer<String> to) {
            taken.forEach(to);
        }
    }

    @Checkpointed
    static final class Desk {
        private final Outbox<String> mails;
        private int count;

        Desk(Outbox.Handler<String> handler) {
            mails = new Outbox<>(handler);
        }

        @Journaled
        void mail(String text) {
            mails.add(text);
            count++;
        }

        int count() {
            return count;
        }
    }

    static final class Office {
        private int asked;

        @Checkpointed
        boolean ask(Hall hall, String seat) {
            asked++;
            return hall.has(seat) && asked > 0;
        }
    }

    /** The calls that take seat A1, and wait for their fsync. */
    enum Writer {
        SYNC(hall -> hall.take("A1")),
        WITH_MONITOR(hall -> hall.takeWithMonitor("A1")),
        GROUP(hall -> hall.takeInGroup("A1")),
        ATOMIC(hall -> hall.takeAtomically("A1"));

        final Consumer<Hall> call;

        Writer(Consumer<Hall> call) {
            this.call = call;
        }
    }

    /** The calls whose result or exception reveals that A1 is taken. They must wait until that is durable. */
    enum Answer {
        CHECKPOINTED_READ(hall -> assertThat(hall.has("A1")).isTrue()),
        ATOMIC_READ(hall -> assertThat(hall.hasAtomically("A1")).isTrue()),
        READ_WITHIN_ANOTHER(hall -> assertThat(new Office().ask(hall, "A1")).isTrue()),
        JOURNALED_THROWS(hall -> refused(() -> hall.take("A1"))),
        WITH_MONITOR_THROWS(hall -> refused(() -> hall.takeWithMonitor("A1"))),
        ASYNC_THROWS(hall -> refused(() -> hall.takeAsync("A1"))),
        ATOMIC_THROWS(hall -> refused(() -> hall.takeAtomically("A1"))),
        UNJOURNALED_THROWS(hall -> refused(() -> hall.takeUnjournaled("A1")));

        final Consumer<Hall> call;

        Answer(Consumer<Hall> call) {
            this.call = call;
        }

        private static void refused(Runnable call) {
            assertThatThrownBy(call::run).hasMessage("A1 is taken");
        }
    }

    /** The unannotated reads, which do not wait and are reported instead. */
    enum Reader {
        OF_A_FIELD("count()", Hall::count),
        OF_A_COLLECTION("size()", Hall::size),
        VISITOR("each(Consumer)", hall -> hall.each(seat -> {})),
        WRITER_WITH_RESULT("offer(String)", hall -> hall.offer("B1"));

        final String method;
        final Consumer<Hall> call;

        Reader(String method, Consumer<Hall> call) {
            this.method = method;
            this.call = call;
        }
    }

    static Stream<Arguments> answers() {
        return afterEachWriter(Answer.values());
    }

    static Stream<Arguments> readers() {
        return afterEachWriter(Reader.values());
    }

    private static Stream<Arguments> afterEachWriter(Object[] others) {
        return Stream.of(Writer.values()).flatMap(writer -> Stream.of(others).map(each -> Arguments.of(writer, each)));
    }

    @ParameterizedTest
    @MethodSource("answers")
    void resultThatDependsOnACall_isReturnedOnceThatCallIsDurable(Writer writer, Answer answer) {
        try (World world = new World(store)) {
            Hall hall = warm();
            assertThat(store.isSafeAfter(() -> writer.call.accept(hall), () -> answer.call.accept(hall)))
                    .isTrue();
            assertThat(notices(world)).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void changesThatNeedNoFsync_doNotWaitForThatOfAnotherCall(Writer writer) {
        try (World world = new World(store)) {
            Hall hall = warm();
            assertThat(store.isSafeAfter(() -> writer.call.accept(hall), () -> {
                        hall.takeAsync("B1");
                        hall.takeUnjournaled("B2");
                    }))
                    .isFalse();
            assertThat(notices(world)).isEmpty();
        }
    }

    @Test
    void asyncCall_blocksNoReader() {
        try (World world = new World(store)) {
            Hall hall = warm();
            long safe = store.durable();
            hall.takeAsync("A1");
            Stream.of(Answer.values()).forEach(each -> each.call.accept(hall));
            assertThat(hall.count()).isEqualTo(2);
            assertThat(store.durable()).isEqualTo(safe);
            assertThat(notices(world)).isEmpty();
        }
    }

    @ParameterizedTest
    @MethodSource("readers")
    void unannotatedMethod_doesNotWait_andIsReportedOnce(Writer writer, Reader reader) {
        try (World world = new World(store)) {
            Hall hall = warm();
            Runnable read = () -> reader.call.accept(hall);
            read.run();
            assertThat(notices(world)).isEmpty();
            assertThat(store.isSafeAfter(() -> writer.call.accept(hall), read)).isFalse();
            assertThat(store.isSafeAfter(() -> hall.take("A2"), hall::count)).isFalse();
            assertThat(notices(world)).containsExactly(StoreCode.READ_BEFORE_DURABLE);
            assertThat(world.value(StoreCode.READ_BEFORE_DURABLE, "method")).endsWith(reader.method);
        }
    }

    @Test
    void readByAHelperOfACall_isReportedAsHarmless() {
        try (World world = new World(store)) {
            Hall hall = warm();
            assertThat(store.isSafeAfter(
                            () -> hall.take("A1"),
                            () -> assertThat(hall.takeAndCount("B1")).isEqualTo(3)))
                    .isTrue();
            assertThat(notices(world)).containsExactly(StoreCode.READ_UNCOMMITTED);
        }
    }

    @ParameterizedTest
    @EnumSource
    void readDuringTheBodyOfACall_isReportedOnce(Writer writer) {
        try (World world = new World(store)) {
            Hall hall = warm();
            ADDED.set(() -> CompletableFuture.supplyAsync(hall::count).join());
            writer.call.accept(hall);
            hall.take("A2");
            assertThat(notices(world)).containsExactly(StoreCode.READ_UNCOMMITTED);
            assertThat(world.value(StoreCode.READ_UNCOMMITTED, "method")).endsWith("count()");
            assertThat(world.value(StoreCode.READ_UNCOMMITTED, "object")).contains("Hall");
        }
    }

    @Test
    void readDuringACallWithoutFsync_orByTheCallItself_isNotReported() {
        try (World world = new World(store)) {
            Hall hall = warm();
            ADDED.set(hall::count);
            hall.take("A1");
            hall.takeAtomically("A2");
            assertThatThrownBy(() -> hall.take("A1")).hasMessage("A1 is taken");
            ADDED.set(() -> CompletableFuture.supplyAsync(hall::count).join());
            hall.takeAsync("B1");
            hall.takeUnjournaled("B2");
            assertThat(notices(world)).isEmpty();
        }
    }

    @Test
    void readWhileAnOutboxRecordsADelivery_isNotReported() {
        try (World world = new World(store)) {
            CompletableFuture<Runnable> reader = new CompletableFuture<>();
            CompletableFuture<Integer> read = new CompletableFuture<>();
            Desk desk = new Desk(text -> store.meanwhile.set(reader.join()));
            desk.mail("thanks");
            reader.complete(() -> read.complete(desk.count()));
            assertThat(read.join()).isOne();
            assertThat(notices(world)).isEmpty();
        }
    }

    /** The first call writes more than its own entry. */
    private static Hall warm() {
        Hall hall = new Hall();
        hall.take("Z9");
        return hall;
    }

    private static List<EventCode> notices(World world) {
        return world.events(StoreEvent.Noticed.class).stream()
                .map(StoreEvent.Noticed::eventCode)
                .toList();
    }

    /** Runs a task on another thread when a call is about to wait for its fsync. */
    private static final class Pausing extends ForwardingStore {
        private final AtomicReference<Runnable> meanwhile = new AtomicReference<>();
        private final List<Boolean> safe = new ArrayList<>();

        Pausing(Store store) {
            super(store);
        }

        /** Returns whether a call's entry is durable once another thread has run a task before its fsync. */
        boolean isSafeAfter(Runnable call, Runnable other) {
            meanwhile.set(other);
            call.run();
            return safe.remove(0);
        }

        @Override
        public void awaitDurable(long position, Durability durability) {
            Runnable other = meanwhile.getAndSet(null);
            if (other != null) {
                assertThat(durable()).isLessThan(position);
                CompletableFuture.runAsync(other, task -> new Thread(task).start())
                        .join();
                safe.add(durable() >= position);
            }
            super.awaitDurable(position, durability);
        }
    }
}
