package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import dev.reknit.Atomic;
import dev.reknit.AtomicConflictException;
import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An atomic call uses a collection of a durable object that its caller has obtained, without that object. */
@Timeout(120)
class HeldCollectionsTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private World world = new World(disk);
    private final Ward ward = staffed("A");
    private final Ward other = staffed("B");

    @Checkpointed
    static final class Ward {
        @Key
        private final String name;

        private final List<String> list = new ArrayList<>();
        private final Map<String, Integer> map = new HashMap<>();
        private final Map<String, Integer> concurrent = new ConcurrentHashMap<>();
        private final Multiset<String> bag = HashMultiset.create();

        Ward(String name) {
            this.name = name;
        }

        @Journaled
        void staff() {
            list.add(name);
            map.put(name, 1);
            concurrent.put(name, 1);
            bag.add(name);
        }

        @Journaled
        void clear() {
            list.clear();
            map.clear();
            concurrent.clear();
            bag.clear();
        }
    }

    record Request(Collection<String> staff) {}

    static final class Desk {
        private final Multiset<String> staff;

        Desk(Multiset<String> staff) {
            this.staff = staff;
        }

        @Atomic
        void hire(Runnable then) {
            staff.add("new");
            then.run();
        }
    }

    @Atomic
    static void ifTrue(BooleanSupplier condition, Runnable then) {
        if (condition.getAsBoolean()) {
            then.run();
        }
    }

    @Atomic
    static void hire(Multiset<String> staff, Runnable then) {
        staff.add("new");
        then.run();
    }

    @Atomic(arguments = true)
    static void hireWithCopy(Request request, Runnable then) {
        request.staff().add("new");
        then.run();
    }

    @Atomic
    static void hireByRequest(Request request, Runnable then) {
        request.staff().add("new");
        then.run();
    }

    private static Ward staffed(String name) {
        Ward ward = Checkpoints.get(Ward.class, name);
        ward.staff();
        return ward;
    }

    private static BooleanSupplier hasAny(Collection<?> staff) {
        return () -> staff.iterator().hasNext();
    }

    private void meanwhile(Runnable task) {
        CompletableFuture.runAsync(
                        () -> {
                            try (Environment.Binding here = world.environment().bind()) {
                                task.run();
                            }
                        },
                        each -> new Thread(each).start())
                .join();
    }

    @AfterEach
    void close() {
        ifTrue(() -> other.list.isEmpty(), () -> {}); // The call after a conflict locks what it reads.
        world.close();
    }

    static Stream<Function<Ward, BooleanSupplier>> questions() {
        return Stream.of(
                ward -> hasAny(ward.list),
                ward -> hasAny(Collections.unmodifiableList(ward.list)),
                ward -> hasAny(Collections.synchronizedList(ward.list)),
                ward -> hasAny(ward.list.subList(0, 1)),
                ward -> hasAny(ward.map.values()),
                ward -> hasAny(Sets.union(ward.map.keySet(), Set.of())),
                ward -> hasAny(ward.concurrent.keySet()),
                ward -> hasAny(Collections.unmodifiableSet(ward.concurrent.keySet())),
                ward -> {
                    Request request = new Request(ward.list);
                    return () -> !request.staff().isEmpty();
                },
                ward -> {
                    List<List<String>> nested = List.of(ward.list);
                    return () -> nested.get(0).contains("A");
                },
                ward -> {
                    Stream<String> staff = ward.list.stream();
                    return () -> staff.count() > 0;
                });
    }

    @ParameterizedTest
    @MethodSource("questions")
    void readOfATrackedCollection_isValidated(Function<Ward, BooleanSupplier> question) {
        BooleanSupplier isStaffed = question.apply(ward);

        assertThatThrownBy(() -> ifTrue(isStaffed, () -> {
                    meanwhile(ward::clear);
                    other.clear();
                }))
                .isInstanceOf(AtomicConflictException.class);
        assertThat(other.list).hasSize(1);
    }

    @Test
    void collectionThatIsOnlyCarriedOrAppendedTo_causesNoConflict() {
        List<String> list = ward.list;

        ifTrue(() -> list != null, () -> {
            meanwhile(ward::clear);
            list.add("new");
        });

        assertThat(list).containsExactly("new");
    }

    static Stream<Function<Multiset<String>, Collection<?>>> views() {
        return Stream.of(bag -> bag, Multiset::elementSet, Multiset::entrySet, Collections::unmodifiableCollection);
    }

    @ParameterizedTest
    @MethodSource("views")
    void readOfALibrarysCollection_locksItsOwner(Function<Multiset<String>, Collection<?>> view) {
        List<Boolean> locked = new ArrayList<>();
        InstanceLock lock = InstanceLock.of(ward);

        ifTrue(hasAny(view.apply(ward.bag)), () -> locked.add(lock.isHeldByCurrentThread()));

        assertThat(locked).containsExactly(true);
    }

    static Stream<Function<Multiset<String>, Consumer<Runnable>>> hirings() {
        return Stream.of(
                bag -> then -> hire(bag, then),
                bag -> then -> hireByRequest(new Request(bag), then),
                bag -> then -> hireWithCopy(new Request(bag), then),
                bag -> new Desk(bag)::hire);
    }

    @ParameterizedTest
    @MethodSource("hirings")
    void changeOfALibrarysCollection_isIsolatedRolledBackAndSaved(Function<Multiset<String>, Consumer<Runnable>> way) {
        Consumer<Runnable> hiring = way.apply(ward.bag);
        InstanceLock lock = InstanceLock.of(ward);

        assertThatThrownBy(() -> hiring.accept(() -> {
                    assertThat(lock.isHeldByCurrentThread()).isTrue();
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);
        assertThat(ward.bag).containsExactly("A");

        hiring.accept(() -> {});
        world.crash(disk, 1);
        world = new World(disk);
        assertThat(Checkpoints.get(Ward.class, "A").bag).containsExactlyInAnyOrder("A", "new");
    }

    @Test
    void collectionsOfAnObjectThatNoCallHasChanged_areCoveredToo() {
        Ward fresh = Checkpoints.get(Ward.class, "C");
        BooleanSupplier isStaffed = hasAny(fresh.list);
        Multiset<String> bag = Checkpoints.get(Ward.class, "D").bag;

        assertThatThrownBy(() -> ifTrue(() -> !isStaffed.getAsBoolean(), () -> meanwhile(fresh::staff)))
                .isInstanceOf(AtomicConflictException.class);
        hire(bag, () -> {});
        world.crash(disk, 1);
        world = new World(disk);
        assertThat(Checkpoints.get(Ward.class, "D").bag).containsExactly("new");
    }
}
