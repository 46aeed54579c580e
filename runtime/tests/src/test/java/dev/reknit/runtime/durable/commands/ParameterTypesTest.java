package dev.reknit.runtime.durable.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.FormerNames;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.encoding.types.ParameterTypes;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Journaled calls whose parameters now have different type arguments. */
class ParameterTypesTest {
    private static final String FIRST = "dev.reknit.runtime.durable.commands.ParameterTypesTest$ByInteger";

    private final SimulatedDisk disk = new SimulatedDisk();

    record Box<T>(T content) {}

    @Checkpointed(journal = JournalMode.CALLS)
    abstract static class Repository<K> {
        final Set<K> keys = new HashSet<>();

        @Journaled
        void add(K key) {
            keys.add(key);
        }

        @Journaled
        void removeAll(Collection<? extends K> some) {
            keys.removeAll(some);
        }
    }

    @Checkpointed(name = "stock", journal = JournalMode.CALLS)
    static final class ByInteger extends Repository<Integer> {
        @Journaled
        void addAll(Map<String, List<Integer>> byShelf, Optional<Integer> more) {
            byShelf.values().forEach(keys::addAll);
            more.ifPresent(keys::add);
        }

        @Journaled
        void unpack(Box<Integer> box) {
            keys.add(box.content());
        }
    }

    @Checkpointed(name = "stock", journal = JournalMode.CALLS)
    @FormerNames(FIRST)
    static final class ByLong extends Repository<Long> {
        @Journaled
        void addAll(Map<String, List<Long>> byShelf, Optional<Long> more) {
            byShelf.values().forEach(keys::addAll);
            more.ifPresent(keys::add);
        }

        @Journaled
        void unpack(Box<Long> box) {
            keys.add(box.content());
        }
    }

    @Checkpointed(name = "stock", journal = JournalMode.CALLS)
    @FormerNames(FIRST)
    static final class ByText extends Repository<String> {}

    private void crashAfter(Consumer<ByInteger> calls) {
        World world = new World(disk);
        calls.accept(new ByInteger());
        world.crash(disk, 0);
    }

    private void assertRefused(Runnable start, String found) {
        try (World world = new World(disk)) {
            assertThatThrownBy(start::run).hasMessageContainingAll("the parameter", found, "next version");
        }
    }

    @Test
    void numbers_areWidened_alsoForInheritedMethods() {
        crashAfter(stock -> {
            stock.add(1);
            stock.addAll(new HashMap<>(Map.of("a", List.of(2, 3), "b", new ArrayList<>(List.of(4)))), Optional.of(5));
            stock.removeAll(Set.of(3));
            stock.removeAll(new ArrayList<>(List.of(4)));
        });
        try (World world = new World(disk)) {
            assertThat(new ByLong().keys).containsExactlyInAnyOrder(1L, 2L, 5L);
        }
    }

    @Test
    void incompatibleElements_areRejected_andTheOldVersionStillStarts() {
        crashAfter(stock -> {
            stock.removeAll(List.of(7));
            stock.add(1);
        });
        assertRefused(ByText::new, "is for java.lang.String now");
        try (World world = new World(disk)) {
            assertThat(new ByInteger().keys).containsExactly(1);
        }
    }

    @Test
    @SuppressWarnings("unchecked") // Like the output of a JSON parser.
    void uncheckedCastForAnUnchangedMethod_isNeitherConvertedNorRejected() {
        crashAfter(stock -> {
            stock.add(1);
            stock.removeAll((List<Integer>) (List<?>) List.of("one", (short) 1));
        });
        try (World world = new World(disk)) {
            assertThat(new ByInteger().keys).containsExactly(1);
        }
    }

    @Test
    void journalWithoutTypeArguments_isWidenedAndNotRejected() throws NoSuchMethodException {
        Object[] arguments = {Map.of("a", List.of("one")), Optional.of(5)};
        ParameterTypes.of(ByLong.class.getDeclaredMethod("addAll", Map.class, Optional.class), ByLong.class)
                .since("")
                .convert(arguments, List.of());
        assertThat(arguments).containsExactly(Map.of("a", List.of("one")), Optional.of(5L));
    }

    @Test
    void viewWithOtherElementTypes_isRejected() {
        crashAfter(stock -> stock.removeAll(Arrays.asList(7, 8)));
        assertRefused(ByLong::new, "an immutable container");
    }

    @Test
    void genericApplicationClass_isRejected() {
        crashAfter(stock -> stock.unpack(new Box<>(7)));
        assertRefused(ByLong::new, "which requires a java.lang.Long now");
    }
}
