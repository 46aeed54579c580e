package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Bookings.Booking;
import com.acme.Bookings.Kind;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A call copies the unsaved entities that it uses, so that it can restore those that it has stored. */
@Tag("integration")
@Timeout(120)
class NewEntitiesTest extends TwoBookingNodes {
    private static final int PROGRAMS = Boolean.getBoolean("reknit.slow") ? 150 : 40;

    private static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    static LongStream seeds() {
        long first = Long.getLong("reknit.seed", new Random().nextLong(Long.MAX_VALUE / 2));
        return LongStream.range(first, first + PROGRAMS);
    }

    @ParameterizedTest(name = "-Dreknit.seed={0}")
    @MethodSource("seeds")
    void randomCallWhoseCommitFails_restoresTheEntitiesThatItHasStored(long seed) {
        start(Kind.UNWOVEN);
        Random random = new Random(seed);
        boolean isAtomic = seed % 2 == 0;
        List<Booking> entities = Stream.generate(() -> here.create(Kind.UNWOVEN))
                .limit(1 + random.nextInt(5))
                .toList();
        Runnable steps = randomSteps(random, entities, 3);
        Function<Runnable, Runnable> ending =
                end -> sequence(List.of(steps, () -> here.saveAll(entities, () -> {}), end));

        assertThatThrownBy(() -> call(isAtomic, ending.apply(this::failCommit)))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("not committed");
        assertThat(entities).map(NewEntitiesTest::describe).containsOnly("null, version 0: 100");

        call(isAtomic, ending.apply(() -> {}));
        for (Booking each : entities) {
            assertThat(describe(there.find(each.id()))).isEqualTo(describe(each));
        }
    }

    private void call(boolean isAtomic, Runnable body) {
        if (isAtomic) {
            here.atomically(body);
        } else {
            here.saveAll(List.of(), body);
        }
    }

    /** Returns reads, changes and saves of the entities, in nested calls of each kind, some of which fail. */
    private Runnable randomSteps(Random random, List<Booking> entities, int depth) {
        return sequence(Stream.generate(() -> randomStep(random, entities, depth))
                .limit(random.nextInt(5))
                .toList());
    }

    private Runnable randomStep(Random random, List<Booking> entities, int depth) {
        Booking entity = entities.get(random.nextInt(entities.size()));
        int amount = random.nextInt(3) - 1;
        if (depth == 0 || random.nextBoolean()) {
            return here.addition(entity, amount);
        }
        boolean fails = random.nextInt(3) == 0;
        Runnable steps = randomSteps(random, entities, depth - 1);
        Runnable body = fails ? sequence(List.of(steps, NewEntitiesTest::fail)) : steps;
        Runnable nested = switch (random.nextInt(3)) {
            case 0 -> () -> here.pay(entity, amount, body);
            case 1 -> () -> here.pay(entity, 0, here.checkpointed(body));
            default -> () -> here.saveAll(List.of(entity), body);
        };
        return () -> {
            try {
                nested.run();
            } catch (Failure handled) {
                // The enclosing call continues.
            }
        };
    }

    private void failCommit() {
        FailingCommit.arrange(one, other, () -> payThere(1, 1));
    }

    private static Runnable sequence(List<Runnable> tasks) {
        return () -> tasks.forEach(Runnable::run);
    }

    private static void fail() {
        throw new Failure();
    }

    private static String describe(Booking booking) {
        return booking.id() + ", version " + booking.version() + ": " + booking.credit();
    }
}
