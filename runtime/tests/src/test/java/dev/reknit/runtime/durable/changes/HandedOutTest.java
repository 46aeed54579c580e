package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.event.Events;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.store.Folder;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A part that a journaled call has exposed is changed outside of calls. The next journaled call makes the change
 * durable.
 *
 * <p>Untracked parts, such as arrays, do not report their changes. Those that a caller may hold are on a <i>watch
 * list</i> of limited size, whose parts a call compares. A change that only a checkpoint finds is <i>late</i>, and is
 * reported.
 */
class HandedOutTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    private final SimulatedDisk disk = new SimulatedDisk();

    /** The JDK creates its collections, so they have no dirty flags. */
    static final class Order {
        private final Set<DayOfWeek> days = EnumSet.noneOf(DayOfWeek.class);
        private final List<String> lines = Stream.of("tea").collect(Collectors.toList());
        private final Map<String, Integer> prices = Stream.of("tea").collect(Collectors.toMap(each -> each, each -> 3));
        private final Collection<String> notes = new Vector<>();
        private String state = "new";

        void change(int which) {
            switch (which) {
                case 0 -> days.add(DayOfWeek.MONDAY);
                case 1 -> lines.add("rice");
                case 2 -> prices.put("tea", 4);
                default -> notes.add("soon");
            }
        }

        void state(String now) {
            state = now;
        }

        @Override
        public String toString() {
            return days + " " + lines + " " + prices + " " + notes + " " + state;
        }
    }

    @Checkpointed(name = "shop")
    static final class Shop {
        private final Deque<Order> orders = new ArrayDeque<>();
        private final List<String[]> rows = new ArrayList<>();

        @Journaled
        Order create() {
            orders.add(new Order());
            return orders.getLast();
        }

        @Journaled
        Order draft() {
            return new Order();
        }

        @Journaled
        void place(Order order) {
            orders.add(order);
        }

        @Journaled
        Order take() {
            return orders.remove();
        }

        @Journaled
        String[] split(String row) {
            rows.add(row.split(",", -1));
            return rows.get(0);
        }

        @Journaled
        void keep(String[] row) {
            rows.add(row);
        }

        @Journaled
        void extend(int row) {
            rows.get(row)[0] += "+";
        }

        @Journaled
        void sync() {}

        @Journaled
        void grow(int count) {
            IntStream.range(0, count).forEach(any -> rows.add(new String[] {"a"}));
        }

        String[] row(int which) {
            return rows.get(which);
        }

        /** Returns a list that is not in the state, although its elements are. */
        @Journaled
        List<String[]> firstRows(int count) {
            return List.copyOf(rows.subList(0, count));
        }

        @Override
        public String toString() {
            return orders + " " + Arrays.deepToString(rows.toArray());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void untrackedCollectionInNoCheckpoint_hasItsChangeSaved(int which) {
        assertIsSafe(Shop::create, order -> order.change(which));
    }

    /** There are too many to compare all before each call. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void untrackedCollectionAmongManyInACheckpoint_hasItsChangeSaved(int which) {
        assertIsSafe(
                shop -> {
                    IntStream.range(0, 30).forEach(any -> shop.create());
                    Order last = shop.create();
                    Checkpoints.checkpoint(shop);
                    shop.sync();
                    return last;
                },
                order -> order.change(which));
    }

    @Test
    void partInAReturnedCopy_staysWatchedAfterACommit() {
        assertIsSafe(
                shop -> {
                    IntStream.range(0, 100).forEach(any -> shop.keep(new String[] {"a"}));
                    checkpointAndLookAgain(shop);
                    shop.firstRows(100);
                    List<String[]> copy = shop.firstRows(2);
                    IntStream.range(0, 3).forEach(any -> shop.keep(new String[] {"b"}));
                    return copy;
                },
                copy -> copy.get(1)[0] = "changed");
    }

    /** The changes begin long after the parts were obtained, and are spread over several steps of the comparison. */
    @Test
    void partsBeyondTheLimits_areSavedSecondsAfterTheNextCall() {
        VirtualTime time = VirtualTime.manual();
        World before = new World(World.open(disk.open()), time);
        Shop shop = new Shop();
        shop.grow(2_500);
        checkpointAndLookAgain(shop);
        List<String[]> rows = shop.firstRows(2_500);
        shop.sync();
        idle(shop, time);
        for (int i = 0; i < rows.size(); i += 100) {
            rows.get(i)[0] = "paid";
            shop.sync();
        }
        idle(shop, time);
        String live = shop.toString();
        before.crash(disk, NOTHING_UNSAFE_KEPT);

        try (World ignored = new World(disk)) {
            assertThat(new Shop()).hasToString(live);
        }
    }

    private static void idle(Shop shop, VirtualTime time) {
        for (int second = 0; second < 20; second++) {
            time.advance(Duration.ofSeconds(1));
            DurableObject.of(shop).store().submit(() -> {}).join();
        }
    }

    @Test
    void largePartOfAReturnedCopy_isComparedByTheNextCallOnly() {
        try (World world = new World(disk)) {
            Shop shop = new Shop();
            IntStream.range(0, 100).forEach(any -> shop.keep(new String[] {"a".repeat(5_000)}));
            checkpointAndLookAgain(shop);
            WatchList watched = DurableObject.of(shop).unsaved().watchList();
            shop.firstRows(2);
            assertThat(watched.hasHandedOut()).isTrue();

            shop.sync();

            assertThat(watched.hasHandedOut()).isFalse();
        }
    }

    /** Other threads can obtain and change parts while a checkpoint compares them. */
    @Test
    void partReturnedDuringTheComparison_isNotReportedAsLate() {
        try (World world = new World(disk)) {
            Shop shop = new Shop();
            IntStream.range(0, 100).forEach(any -> shop.keep(new String[] {"a"}));
            checkpointAndLookAgain(shop);
            Consumer<Object> changed =
                    DurableObject.of(shop).unsaved().watchList().lateChangeReporter();

            changed.accept(shop.row(1));
            changed.accept(shop.row(2));

            assertThat(lateFinds(world)).isEmpty();
        }
    }

    @Test
    void partsOfALargeCopy_doNotDisplaceAReturnedPart() {
        assertIsSafe(
                shop -> {
                    IntStream.range(0, 100).forEach(any -> shop.keep(new String[] {"a"}));
                    checkpointAndLookAgain(shop);
                    String[] row = shop.row(90);
                    List<String[]> copy = shop.firstRows(80);
                    IntStream.range(0, 3).forEach(any -> shop.keep(new String[] {copy.get(0)[0]}));
                    return row;
                },
                row -> row[0] = "changed");
    }

    /**
     * The checkpoint contains the change without having detected it, and the process ends before the file is complete.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changeOnlyInAnUnfinishedCheckpoint_isRecovered(boolean ofNewPart) {
        AtomicBoolean holding = new AtomicBoolean();
        CompletableFuture<Boolean> held = new CompletableFuture<>();
        CompletableFuture<Boolean> over = new CompletableFuture<>();
        Folder folder = disk.open();
        World before = new World((Folder) Proxy.newProxyInstance(
                Folder.class.getClassLoader(), new Class<?>[] {Folder.class}, (self, method, arguments) -> {
                    if (holding.get() && method.getName().equals("create") && arguments[0].equals("snapshot.tmp")) {
                        held.complete(true);
                        over.join();
                    }
                    try {
                        return method.invoke(folder, arguments);
                    } catch (InvocationTargetException failed) {
                        throw failed.getCause();
                    }
                }));
        Shop shop = new Shop();
        IntStream.range(0, 30).forEach(any -> shop.create());
        Order order = shop.create();
        Checkpoints.checkpoint(shop);
        order.change(1);
        shop.sync();
        (ofNewPart ? shop.create() : order).change(1);
        holding.set(true);
        var unused = Checkpoints.request(shop);
        held.join();
        shop.sync();
        String acknowledged = shop.toString();
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        over.complete(true);
        try (World ignored = new World(disk)) {
            assertThat(new Shop()).hasToString(acknowledged);
        }
    }

    static final class Editor {
        @Checkpointed
        void pay(Order order, Runnable meanwhile) {
            order.state("paid");
            meanwhile.run();
            throw new IllegalStateException("no money");
        }
    }

    @Test
    void changeRolledBackByACallOnAnotherObject_isNotRecoveredFromACheckpoint() {
        World before = new World(disk);
        Shop shop = new Shop();
        Order order = shop.create();
        String acknowledged = shop.toString();
        Runnable checkpoint =
                () -> CompletableFuture.runAsync(() -> Checkpoints.checkpoint(shop), task -> new Thread(task).start())
                        .join();
        assertThatThrownBy(() -> new Editor().pay(order, checkpoint)).hasMessage("no money");
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World ignored = new World(disk)) {
            assertThat(new Shop()).hasToString(acknowledged);
        }
    }

    @Test
    void returnedArray_hasItsChangeSaved() {
        assertIsSafe(shop -> shop.split("a,b"), row -> row[0] = "z");
    }

    /** A checkpoint reads more arrays than the watch list holds. */
    @Test
    void returnedArrayHeldAcrossACheckpoint_hasItsChangeSaved() {
        assertIsSafe(
                shop -> {
                    String[] row = shop.split("a,b");
                    IntStream.range(0, 100).forEach(any -> shop.keep(new String[] {"b"}));
                    checkpointAndLookAgain(shop);
                    shop.sync();
                    return row;
                },
                row -> row[0] = "z");
    }

    @Test
    void arrayReadAgain_returnsToTheWatchList() {
        assertIsSafe(
                shop -> {
                    IntStream.range(0, 100).forEach(any -> shop.keep(new String[] {"b"}));
                    checkpointAndLookAgain(shop);
                    IntStream.range(0, 100).forEach(shop::row);
                    String[] row = shop.row(0);
                    shop.sync();
                    return row;
                },
                row -> row[0] = "z");
    }

    /** Other calls intervene, with their own arrays. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 7})
    void arrayArgument_hasItsLaterChangeSaved(int callsBetween) {
        assertIsSafe(
                shop -> {
                    String[] row = {"a"};
                    shop.keep(row);
                    IntStream.range(0, callsBetween).forEach(any -> shop.keep(new String[] {"b"}));
                    return row;
                },
                row -> row[0] = "z");
    }

    @Test
    void arrayArgumentChangedOnlyByCalls_logsOnlyThoseCalls() {
        try (World ignored = new World(disk)) {
            Shop shop = new Shop();
            shop.keep(new String[] {"a"});
            long before = Checkpoints.status(shop).position();
            IntStream.range(0, 5).forEach(any -> shop.extend(0));
            assertThat(Checkpoints.status(shop).position()).isEqualTo(before + 5);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "100, 1"})
    void arrayArgumentChangeFoundOnlyByACheckpoint_isReported(int callsBetween, int warnings) {
        try (World world = new World(disk)) {
            Shop shop = new Shop();
            IntStream.range(0, 100).forEach(any -> shop.keep(new String[] {"b"}));
            String[] row = {"a"};
            shop.keep(row);
            IntStream.range(0, callsBetween).forEach(any -> shop.keep(new String[] {"b"}));
            for (String now : List.of("x", "y", "z")) {
                checkpointAndLookAgain(shop);
                row[0] = now;
            }
            assertThat(lateFinds(world))
                    .hasSize(warnings)
                    .allMatch(each -> each.contains("object=shop class=java.lang.String[]"));
        }
    }

    @Test
    void partsChangedByCallsOrRecentlyReadOrRemoved_areNotReported() {
        try (World world = new World(disk)) {
            Shop shop = new Shop();
            Order gone = shop.create();
            IntStream.range(0, 100).forEach(any -> shop.create());
            String[] row = shop.split("a");
            checkpointAndLookAgain(shop);
            shop.take();
            shop.extend(0);
            checkpointAndLookAgain(shop);
            row[0] = "z";
            gone.lines.add("rice");
            Checkpoints.checkpoint(shop);
            assertThat(lateFinds(world)).isEmpty();
        }
    }

    /** Each checkpoint verifies again what the previous one has written. */
    private static void checkpointAndLookAgain(Shop shop) {
        Checkpoints.checkpoint(shop);
        Checkpoints.checkpoint(shop);
    }

    private static List<String> lateFinds(World world) {
        return world.events(StoreCode.CHANGE_DETECTED_LATE).stream()
                .map(Events::line)
                .toList();
    }

    @Test
    void draftChangedBeforeItIsAdded_hasItsLaterChangeSaved() {
        assertIsSafe(shop -> changedAndPlaced(shop, shop.draft()), order -> order.state("paid"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void partRemovedChangedAndAddedAgain_hasItsLaterChangeSaved(boolean saved) {
        assertIsSafe(
                shop -> {
                    shop.create();
                    if (saved) {
                        Checkpoints.checkpoint(shop);
                    }
                    return changedAndPlaced(shop, shop.take());
                },
                order -> order.state("paid"));
    }

    private static Order changedAndPlaced(Shop shop, Order order) {
        order.state("filled");
        shop.place(order);
        return order;
    }

    /** Obtains a part, changes it outside of calls, makes a journaled call, and expects the change after a crash. */
    private <T> void assertIsSafe(Function<Shop, T> giveOut, Consumer<T> change) {
        World before = new World(disk);
        Shop shop = new Shop();
        T part = giveOut.apply(shop);
        change.accept(part);
        shop.sync();
        String acknowledged = shop.toString();
        before.crash(disk, NOTHING_UNSAFE_KEPT);
        try (World ignored = new World(disk)) {
            assertThat(new Shop()).hasToString(acknowledged);
        }
    }
}
