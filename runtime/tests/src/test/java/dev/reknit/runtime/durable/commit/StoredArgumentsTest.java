package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A call saves the parts that it stores, also if a mapper has changed them by reflection. */
class StoredArgumentsTest {
    /** This call changes something, but writes no reference to the order. So only a change of its own fields shows. */
    private static final Set<Way> WITHOUT_REFERENCE = Set.of(Way.IF_ABSENT);

    private final SimulatedDisk disk = new SimulatedDisk();
    private World world = new World(disk);

    static final class Line {
        private int count = 1;
    }

    static final class Order {
        private final int id;
        private final Shelf shelf;
        private final Line line = new Line();
        private String note = "old";
        private int shipments;

        Order(int id, Shelf shelf) {
            this.id = id;
            this.shelf = shelf;
        }
    }

    static final class Shelf {
        private final Map<Integer, Order> byId = new HashMap<>();
    }

    @Checkpointed
    static final class Orders {
        private Shelf shelf = new Shelf();
        private final Map<Integer, Order> sorted = new TreeMap<>();
        private final Map<Integer, Order> linked = new LinkedHashMap<>();
        private final Map<Integer, Order> concurrent = new ConcurrentHashMap<>();
        private final Set<Order> set = new HashSet<>();
        private final List<Order> list = new ArrayList<>();
        private Order current;
        private final Map<String, Integer> counts = new HashMap<>();

        @Journaled
        void fill(int count) {
            for (int i = 0; i < count; i++) {
                shelf.byId.put(i, new Order(i, shelf));
            }
            current = shelf.byId.get(7);
            for (Map<Integer, Order> each : List.of(sorted, linked, concurrent)) {
                each.put(7, current);
            }
            set.add(current);
            list.add(current);
        }

        @Checkpointed(readOnly = true)
        Order find(int id) {
            return shelf.byId.get(id);
        }

        @Journaled
        void save(Order order, Way way) {
            switch (way) {
                case IF_ABSENT -> sorted.putIfAbsent(order.id, order);
                case TREE_MAP -> sorted.put(order.id, order);
                case LINKED_MAP -> linked.put(order.id, order);
                case CONCURRENT_MAP -> concurrent.put(order.id, order);
                case SET -> set.add(order);
                case LIST_SET -> list.set(0, order);
                case LIST_ADD -> list.add(order);
                case FIELD -> current = order;
                default -> shelf.byId.put(order.id, order);
            }
            counts.merge("saves", 1, Integer::sum);
        }

        @Journaled
        void saveAll(List<Order> orders) {
            orders.forEach(each -> shelf.byId.put(each.id, each));
        }

        @Journaled
        void saveNothing(Order order) {}

        @Journaled
        void saveEach(Order... orders) {
            set.addAll(List.of(orders));
        }

        @Journaled
        void saveSet(Set<Order> orders) {
            set.addAll(orders);
        }

        @Atomic
        void addAtomically(Order order) {
            set.add(order);
        }

        @Atomic
        void saveAtomically(Order order) {
            shelf.byId.put(order.id, order);
        }

        @Journaled
        void saveAndFail(Order order) {
            shelf.byId.put(order.id, order);
            throw new ArithmeticException();
        }

        @Journaled
        void ship(Order order) {
            order.shipments++;
        }
    }

    enum Way {
        HASH_MAP,
        TREE_MAP,
        LINKED_MAP,
        CONCURRENT_MAP,
        SET,
        LIST_SET,
        LIST_ADD,
        FIELD,
        IF_ABSENT,
        NOTHING,
        ARRAY,
        OF_SET,
        ATOMIC_SET,
        ALL,
        ATOMIC,
        IN_ATOMIC,
        AFTER_ROLLBACK
    }

    @AfterEach
    void close() {
        world.close();
    }

    private static void set(Object object, String name, Object value) throws ReflectiveOperationException {
        Field field = object.getClass().getDeclaredField(name);
        field.setAccessible(true);
        field.set(object, value);
    }

    static Stream<Arguments> waysAndSizes() {
        return Stream.of(Way.values())
                .flatMap(way -> Stream.of(
                        Arguments.of(way, 10, "new"),
                        Arguments.of(way, 3_000, "new"),
                        Arguments.of(way, 3_000, WITHOUT_REFERENCE.contains(way) ? "new" : "old")));
    }

    @ParameterizedTest
    @MethodSource("waysAndSizes")
    void patchedOrderThatIsSaved_survivesAKill(Way way, int size, String note) throws ReflectiveOperationException {
        new Orders().fill(size);
        world.close();
        world = new World(disk);
        Orders orders = new Orders();
        Order order = orders.find(7);
        set(order, "note", note);
        set(order.line, "count", 2);

        switch (way) {
            case ALL -> orders.saveAll(List.of(orders.find(1), order));
            case NOTHING -> orders.saveNothing(order);
            case ARRAY -> orders.saveEach(order);
            case OF_SET -> orders.saveSet(Set.of(order));
            case ATOMIC_SET -> orders.addAtomically(order);
            case ATOMIC -> orders.saveAtomically(order);
            case IN_ATOMIC -> Shop.atomically(() -> orders.save(order, way));
            case AFTER_ROLLBACK -> {
                assertThatThrownBy(() -> orders.saveAndFail(order)).isInstanceOf(ArithmeticException.class);
                orders.save(order, way);
            }
            default -> orders.save(order, way);
        }
        world.crash(disk, 1);
        world = new World(disk);

        Order recovered = new Orders().find(7);
        assertThat(List.of(recovered.note, recovered.line.count, recovered.shelf.byId.size()))
                .containsExactly(note, 2, size);
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 20_000})
    void callThatOnlyChangesItsArgument_doesNotFollowItsBackReference(int size) {
        Orders orders = new Orders();
        orders.fill(size);
        Order order = orders.find(7);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;

        for (int i = 0; i < 300; i++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            orders.ship(order);
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }

        assertThat(least).isLessThan(4_000);
    }
}
