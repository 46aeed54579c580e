package dev.reknit.runtime.durable.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.Checkpointed;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.durable.Notebook;
import dev.reknit.runtime.durable.World;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An object that neither the cache nor the application holds stays alive until the call around its change ends. */
class PassivationDuringCallsTest {
    private final SimulatedDisk disk = new SimulatedDisk();
    private World world = new World(World.open(disk.open()), VirtualTime.manual());

    static final class Service {
        @Atomic
        void atomically(Runnable body) {
            body.run();
        }

        @Checkpointed
        void failAfter(Runnable body) {
            body.run();
            throw new ArithmeticException();
        }
    }

    @BeforeEach
    void disableCache() {
        world.environment().configuration().set("reknit.store.default.cacheBytes", "0");
    }

    @AfterEach
    void close() {
        world.close();
    }

    @ParameterizedTest
    @ValueSource(classes = {Notebook.Effects.class, Notebook.Commands.class})
    void atomicCall_commitsAllChanges(Class<? extends Notebook> type) {
        new Service().atomically(addTwoAndThree(type));

        assertDurable(type, List.of(1, 2, 3));
    }

    @ParameterizedTest
    @ValueSource(classes = {Notebook.Effects.class, Notebook.Commands.class})
    void failedOuterCall_rollsBackAllChanges(Class<? extends Notebook> type) {
        Runnable body = addTwoAndThree(type);

        assertThatThrownBy(() -> new Service().failAfter(body)).isInstanceOf(ArithmeticException.class);

        assertDurable(type, List.of(1));
    }

    /** Saves an object, and returns a task that holds no reference to it between two changes. */
    private static Runnable addTwoAndThree(Class<? extends Notebook> type) {
        Notebook first = Checkpoints.get(type, "ann");
        first.add(1);
        Checkpoints.release(first);
        assertThat(Checkpoints.find(type, "ann")).isPresent();
        return () -> {
            Checkpoints.get(type, "ann").add(2);
            System.gc();
            Checkpoints.get(type, "ann").add(3);
        };
    }

    private void assertDurable(Class<? extends Notebook> type, List<Integer> expected) {
        assertThat(Checkpoints.get(type, "ann").numbers()).isEqualTo(expected);
        world.crash(disk, 0);
        world = new World(disk);
        assertThat(Checkpoints.get(type, "ann").numbers()).isEqualTo(expected);
    }
}
