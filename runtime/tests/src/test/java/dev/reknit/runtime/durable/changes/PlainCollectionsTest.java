package dev.reknit.runtime.durable.changes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.JournalMode;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A journaled call puts an external value into an untracked collection that a stream has created. */
class PlainCollectionsTest {
    /** The seed of a crash that loses all data that was not fsynced. */
    private static final long NOTHING_UNSAFE_KEPT = 0;

    /** The external value, which the journal does not record. A replay with another one must diverge. */
    private static final ThreadLocal<Integer> ID = new ThreadLocal<>();

    private final SimulatedDisk disk = new SimulatedDisk();

    enum Place {
        END_OF_A_LIST,
        MIDDLE_OF_A_LIST,
        LIST_THAT_IS_SHIFTED,
        FINAL_LIST,
        SET,
        KEY,
        VALUE,
        REPLACED_VALUES,
        NEW_OBJECT
    }

    /** The source of the recovered collections. Those from a checkpoint are tracked. */
    enum Origin {
        CONSTRUCTOR,
        CALL,
        CHECKPOINT
    }

    static final class Ticket {
        int id;
    }

    @Checkpointed(name = "desk", journal = JournalMode.CALLS, onDivergence = OnDivergence.LOG)
    static final class Desk {
        private final List<Integer> fixed = numbers().collect(Collectors.toList());
        private List<Integer> list = List.of();
        private Set<Integer> set = Set.of();
        private Map<Integer, Integer> map = Map.of();
        private List<Ticket> tickets = List.of();

        Desk() {
            make();
        }

        private static Stream<Integer> numbers() {
            return IntStream.range(0, 40).boxed();
        }

        private void make() {
            list = numbers().collect(Collectors.toList());
            set = numbers().collect(Collectors.toSet());
            map = numbers().collect(Collectors.toMap(each -> each, each -> each));
            tickets = Stream.of(new Ticket()).collect(Collectors.toList());
        }

        @Journaled
        void renew() {
            make();
        }

        @Journaled
        void write(Place place) {
            int id = ID.get();
            switch (place) {
                case END_OF_A_LIST -> list.add(id);
                case MIDDLE_OF_A_LIST -> list.add(20, id);
                case LIST_THAT_IS_SHIFTED -> {
                    list.subList(0, 15).clear();
                    list.add(id);
                }
                case FINAL_LIST -> fixed.set(3, id);
                case SET -> set.add(id);
                case KEY -> map.put(id, 0);
                case VALUE -> map.put(77, id);
                case REPLACED_VALUES -> map.replaceAll((key, value) -> id + key);
                case NEW_OBJECT -> {
                    Ticket ticket = new Ticket();
                    tickets.add(ticket);
                    ticket.id = id;
                }
            }
        }

        /** Makes changes of all kinds, determined by a seed. */
        @Journaled
        void stir(long seed) {
            Random dice = new Random(seed);
            for (int steps = 1 + dice.nextInt(4); steps > 0; steps--) {
                stir(dice.nextInt(12), dice.nextBoolean() ? dice.nextInt(45) : 1_000 + dice.nextInt(3));
            }
        }

        private void stir(int how, Integer number) {
            Collection<Integer> some = number % 2 == 0 ? list : set;
            switch (how) {
                case 0 -> some.add(number);
                case 1 -> some.remove(number);
                case 2 -> some.addAll(new ArrayList<>(List.of(number, 1, 2)));
                case 3 -> Collections.rotate(list, number);
                case 4 -> list.replaceAll(each -> each.equals(number) ? Integer.valueOf(7) : each);
                case 5 -> map.put(number, number % 3);
                case 6 -> map.merge(number, 1, Integer::sum);
                case 7 -> map.computeIfAbsent(number, any -> 5);
                case 8 -> map.remove(number);
                case 9 -> fixed.add(number);
                case 10 -> tickets.add(new Ticket());
                default -> tickets.get(tickets.size() - 1).id = number;
            }
        }
    }

    static Stream<Arguments> writes() {
        return Stream.of(Origin.values())
                .flatMap(origin -> Stream.of(Place.values()).map(place -> Arguments.of(origin, place)));
    }

    private static Desk desk(Origin origin) {
        Desk desk = new Desk();
        if (origin != Origin.CONSTRUCTOR) {
            desk.renew();
        }
        if (origin == Origin.CHECKPOINT) {
            Checkpoints.checkpoint(desk);
        }
        return desk;
    }

    @ParameterizedTest
    @MethodSource("writes")
    void differentValue_isReportedAsDivergence(Origin origin, Place place) {
        World world = new World(disk);
        ID.set(100);
        desk(origin).write(place);
        world.crash(disk, NOTHING_UNSAFE_KEPT);

        assertThat(World.diverging(disk, Desk::new)).isEmpty();
        ID.set(101);
        assertThat(World.diverging(disk, Desk::new)).containsExactly("Desk.write(Place)");
    }

    @Test
    void sameCalls_doNotDiverge_whicheverProcessHasTrackedCollections() {
        Random dice = new Random(1);
        int processes = Boolean.getBoolean("reknit.slow") ? 150 : 15;
        for (int process = 0; process < processes; process++) {
            World world = new World(disk);
            Desk desk = new Desk();
            for (int i = 0; i < 30; i++) {
                switch (dice.nextInt(20)) {
                    case 0, 1 -> desk.renew();
                    case 2 -> Checkpoints.checkpoint(desk);
                    default -> desk.stir(dice.nextLong());
                }
            }
            world.crash(disk, NOTHING_UNSAFE_KEPT);
            assertThat(World.diverging(disk, Desk::new)).isEmpty();
        }
    }
}
