package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.HashBiMap;
import com.google.common.collect.HashMultiset;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.launcher.SlowExcept;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Calls write through each view of the JDK, in a state that is too large to be compared whole. */
class ViewsInLargeStateTest {
    private static final String VIEWS = "(synchronized|unmodifiable).*|newSetFromMap|asLifoQueue";
    private static final String COLLECTIONS = """
            ArrayList LinkedList ArrayDeque PriorityQueue Vector Stack HashSet LinkedHashSet TreeSet HashMap
            LinkedHashMap TreeMap Hashtable IdentityHashMap concurrent.ConcurrentHashMap
            concurrent.ConcurrentSkipListMap concurrent.ConcurrentSkipListSet concurrent.ConcurrentLinkedQueue
            concurrent.ConcurrentLinkedDeque concurrent.CopyOnWriteArrayList concurrent.CopyOnWriteArraySet
            concurrent.LinkedBlockingQueue concurrent.LinkedBlockingDeque concurrent.PriorityBlockingQueue
            concurrent.LinkedTransferQueue""";

    /** Keeps its contents from being copied as each call begins. */
    static final class Box {
        Object contents;
    }

    @Checkpointed
    static final class Recent {
        private final List<Date> dates = new ArrayList<>();
        private final Box read = new Box();
        private final Box written = new Box();

        @Journaled
        void use(Object forReads, Object forWrites) {
            read.contents = forReads;
            written.contents = forWrites;
        }

        /** Also displaces the collection from the watched arguments. */
        @Journaled
        void grow() {
            for (int i = 0; i < 100; i++) {
                dates.add(new Date(i));
            }
        }

        @Journaled
        @SuppressWarnings("unchecked")
        void see(int key, boolean fails) {
            List<Object> unused = keys(); // Reads through the view first.
            if (written.contents instanceof Map) {
                ((Map<Integer, Integer>) written.contents).put(key, key);
            } else {
                ((Collection<Integer>) written.contents).add(key);
            }
            if (fails) {
                throw new IllegalStateException("declined");
            }
        }

        @Atomic
        void seeAtomically(int key) {
            see(key, false);
        }

        List<Object> keys() {
            return new ArrayList<>(
                    read.contents instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) read.contents);
        }
    }

    /** Reflection creates untracked collections, as an unwoven class does. */
    static Stream<Named<Callable<Object>>> collections() {
        return Stream.concat(
                Stream.of(COLLECTIONS.split("\\s+")).map(name -> Named.of(name, () -> untracked(name))),
                Stream.<Named<Callable<Object>>>of(
                        Named.of("a library's collection", HashMultiset::create),
                        Named.of("a library's map", HashBiMap::create),
                        Named.of("a view", () -> Collections.synchronizedMap((Map<?, ?>) untracked("HashMap"))),
                        Named.of(
                                "a key set",
                                () -> ConcurrentHashMap.class
                                        .getMethod("newKeySet")
                                        .invoke(null)),
                        Named.of("a tracked list", () -> new ArrayList<>()),
                        Named.of("a tracked deque", () -> new ArrayDeque<>()),
                        Named.of("a tracked map", () -> new HashMap<>())));
    }

    private static Object untracked(String name) throws ReflectiveOperationException {
        return Class.forName("java.util." + name).getConstructor().newInstance();
    }

    @Tag("integration")
    @ParameterizedTest
    @MethodSource("collections")
    @SlowExcept({1, 12, 23})
    void acknowledgedCalls_surviveACrash(Callable<Object> factory) throws Exception {
        Object sample = factory.call();
        List<Method> views = Stream.of(Collections.class.getMethods())
                .filter(each -> each.getName().matches(VIEWS) && each.getParameterTypes()[0].isInstance(sample))
                .filter(each -> !(sample instanceof HashBiMap && each.getName().equals("newSetFromMap")))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        assertThat(views).isNotEmpty();
        for (Method each : views) {
            check(each, factory.call(), /* isAtomic= */ false);
            check(each, factory.call(), /* isAtomic= */ true);
        }
    }

    private static void check(Method factory, Object collection, boolean isAtomic) throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        Object view = factory.invoke(null, collection);
        List<Object> expected = new ArrayList<>();
        for (int run = 0; run < 3; run++) {
            World world = new World(disk);
            try {
                Recent recent = new Recent();
                if (run == 0) {
                    recent.use(view, factory.getName().startsWith("unmodifiable") ? collection : view);
                    recent.grow();
                }
                assertThat(recent.keys())
                        .as("%s, atomic: %s, run %d", factory.getName(), isAtomic, run)
                        .containsExactlyInAnyOrderElementsOf(expected);
                for (int key = 4 * run; key < 4 * run + 4; key++) {
                    List<Object> before = view instanceof Queue ? recent.keys() : null;
                    assertThatThrownBy(() -> recent.see(-1, true)).hasMessage("declined");
                    assertThat(before == null || before.equals(recent.keys())).isTrue();
                    if (isAtomic) {
                        recent.seeAtomically(key);
                    } else {
                        recent.see(key, false);
                    }
                    expected.add(key);
                }
            } finally {
                world.crash(disk, 0);
            }
        }
    }

    @Test
    void viewOfAnEnumSet_isRejectedWithTheRemedy() {
        try (World world = new World(new SimulatedDisk())) {
            Object view = Collections.unmodifiableSet(EnumSet.of(TimeUnit.DAYS));

            assertThatThrownBy(() -> new Recent().use(view, view)).hasMessageContaining("Set.copyOf");
        }
    }
}
