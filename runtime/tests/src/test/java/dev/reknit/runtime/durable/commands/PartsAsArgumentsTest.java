package dev.reknit.runtime.durable.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A call receives an untracked part of the state as an argument, and changes it without reading it from the state. */
@Tag("integration")
class PartsAsArgumentsTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    static final class Open {
        public int count;

        @Override
        public String toString() {
            return "open " + count;
        }
    }

    record Request(Object part) {}

    /** Neither a record nor a lambda. */
    static final class Command implements Supplier<Object> {
        private final Object part;

        Command(Object part) {
            this.part = part;
        }

        @Override
        public Object get() {
            return part;
        }
    }

    enum Part {
        PUBLIC_FIELD(Open::new),
        BITS(BitSet::new),
        TEXT(StringBuilder::new),
        ATOMIC(AtomicInteger::new),
        LIST_OF_A_STREAM(() -> Stream.of("a").collect(Collectors.toList())),
        ARRAY(() -> new int[1]);

        @SuppressWarnings("ImmutableEnumChecker") // It stores nothing.
        private final Supplier<Object> maker;

        Part(Supplier<Object> maker) {
            this.maker = maker;
        }
    }

    enum Call {
        JOURNALED,
        IN_A_RECORD,
        IN_A_LIST,
        GUARDED,
        ATOMIC,
        ATOMIC_OF_A_SERVICE,
        JOURNALED_WITHIN_ATOMIC,
        GUARDED_WRAPPED,
        GUARDED_COMMAND,
        ATOMIC_WRAPPED,
        ATOMIC_LAMBDA,
        WRAPPED_WITHIN_ATOMIC
    }

    @Checkpointed(name = "shelf")
    static final class Shelf {
        private final List<Object> parts = new ArrayList<>();

        @Journaled
        void add(Part kind) {
            parts.add(kind.maker.get());
        }

        Object first() {
            return parts.get(0);
        }

        @Journaled
        void journaled(Object part, boolean fails) {
            change(part, fails);
        }

        @Journaled
        void inRecord(Request request, boolean fails) {
            change(request.part(), fails);
        }

        @Journaled
        void inList(List<Object> all, boolean fails) {
            change(all.get(0), fails);
        }

        @Checkpointed(arguments = false)
        void guarded(Object part, boolean fails) {
            change(part, fails);
        }

        @Atomic
        void atomic(Object part, boolean fails) {
            change(part, fails);
        }

        @Checkpointed
        void guardedWrapped(Map<String, Optional<Request>> requests, boolean fails) {
            requests.values().forEach(each -> change(each.orElseThrow().part(), fails));
        }

        @Checkpointed
        void guardedCommand(Supplier<Object> command, boolean fails) {
            change(command.get(), fails);
        }

        @Atomic
        void atomicWrapped(List<Map.Entry<String, Request>> requests, boolean fails) {
            change(requests.get(0).getValue().part(), fails);
        }

        @Atomic
        void run(Runnable work) {
            work.run();
        }

        @Journaled
        void sync() {}

        @SuppressWarnings("unchecked")
        private static void change(Object part, boolean fails) {
            if (part instanceof Open open) {
                open.count++;
            } else if (part instanceof BitSet bits) {
                bits.set(bits.length());
            } else if (part instanceof StringBuilder text) {
                text.append('x');
            } else if (part instanceof AtomicInteger number) {
                number.incrementAndGet();
            } else if (part instanceof int[] numbers) {
                numbers[0]++;
            } else {
                ((List<String>) part).add("b");
            }
            if (fails) {
                throw new IllegalStateException("as it was meant");
            }
        }

        @Override
        public String toString() {
            return Arrays.deepToString(parts.toArray());
        }
    }

    @Atomic
    static void serve(Shelf shelf, Object part, boolean fails) {
        Shelf.change(part, fails);
    }

    @Atomic
    static void run(Runnable work) {
        work.run();
    }

    private static void call(Call call, Shelf shelf, boolean fails) {
        Object part = shelf.first();
        switch (call) {
            case JOURNALED -> shelf.journaled(part, fails);
            case IN_A_RECORD -> shelf.inRecord(new Request(part), fails);
            case IN_A_LIST -> shelf.inList(List.of(part), fails);
            case GUARDED -> shelf.guarded(part, fails);
            case ATOMIC -> shelf.atomic(part, fails);
            case ATOMIC_OF_A_SERVICE -> serve(shelf, part, fails);
            case JOURNALED_WITHIN_ATOMIC -> run(() -> shelf.journaled(part, fails));
            case GUARDED_WRAPPED -> shelf.guardedWrapped(Map.of("a", Optional.of(new Request(part))), fails);
            case GUARDED_COMMAND -> shelf.guardedCommand(new Command(part), fails);
            case ATOMIC_WRAPPED -> shelf.atomicWrapped(List.of(Map.entry("a", new Request(part))), fails);
            case ATOMIC_LAMBDA -> shelf.run(() -> Shelf.change(part, fails));
            case WRAPPED_WITHIN_ATOMIC -> run(() -> shelf.inRecord(new Request(part), fails));
        }
    }

    static Stream<Arguments> cases() {
        return Stream.of(Part.values())
                .flatMap(part -> Stream.of(Call.values())
                        .flatMap(call -> Stream.of(true, false).map(saved -> Arguments.of(part, call, saved))));
    }

    private static Shelf shelfWith(Part part, boolean saved) {
        Shelf shelf = new Shelf();
        shelf.add(part);
        if (saved) {
            Checkpoints.checkpoint(shelf);
        }
        return shelf;
    }

    @ParameterizedTest
    @MethodSource("cases")
    void failedCall_leavesThePartUnchanged(Part part, Call call, boolean saved) {
        World world = new World(disk);
        Shelf shelf = shelfWith(part, saved);
        String before = shelf.toString();
        assertThatThrownBy(() -> call(call, shelf, true)).hasMessage("as it was meant");
        assertThat(shelf).hasToString(before);
        shelf.sync();
        assertComesBack(world, before);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void successfulCall_survivesACrash(Part part, Call call, boolean saved) {
        World world = new World(disk);
        Shelf shelf = shelfWith(part, saved);
        String before = shelf.toString();
        call(call, shelf, false);
        call(call, shelf, false);
        if (call.name().startsWith("GUARDED")) {
            shelf.sync();
        }
        assertThat(shelf.toString()).isNotEqualTo(before);
        assertComesBack(world, shelf.toString());
    }

    static Stream<Arguments> sizes() {
        return Stream.of(Part.values())
                .flatMap(part -> Stream.of(0, 200)
                        .flatMap(more -> Stream.of(true, false).map(saved -> Arguments.of(part, more, saved))));
    }

    @ParameterizedTest
    @MethodSource("sizes")
    void partThatAnAtomicCallReachesWithoutABarrier_isSavedWithIt(Part part, int more, boolean saved) {
        World world = new World(disk);
        Shelf shelf = shelfWith(part, false);
        IntStream.range(0, more).forEach(any -> shelf.add(part));
        if (saved) {
            Checkpoints.checkpoint(shelf);
        }
        ThreadLocal<Object> held = new ThreadLocal<>();
        held.set(shelf.first());
        for (int i = 0; i < 2; i++) {
            shelf.run(() -> Shelf.change(held.get(), false));
        }
        assertComesBack(world, shelf.toString());
    }

    @Test
    void cyclicArgument_isTraversedOnce() {
        try (World ignored = new World(disk)) {
            Shelf shelf = shelfWith(Part.TEXT, true);
            Object[] ring = {null, shelf.first()};
            ring[0] = ring;
            assertThatThrownBy(() -> shelf.run(() -> Shelf.change(ring[1], true)))
                    .hasMessage("as it was meant");
            assertThat(shelf).hasToString("[]");
        }
    }

    @Test
    void argumentOutsideTheState_isNotRolledBack() {
        try (World ignored = new World(disk)) {
            Shelf shelf = shelfWith(Part.TEXT, true);
            StringBuilder report = new StringBuilder();
            assertThatThrownBy(() -> shelf.guarded(report, true)).hasMessage("as it was meant");
            assertThatThrownBy(() -> shelf.journaled(report, true)).hasMessage("as it was meant");
            assertThat(report).hasToString("xx");
        }
    }

    private void assertComesBack(World world, String acknowledged) {
        world.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World next = new World(disk)) {
            assertThat(new Shelf()).hasToString(acknowledged);
            assertThat(next.events(RecoveryEvent.Diverged.class)).isEmpty();
        }
    }
}
