package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.workflow.MessageLoads.Load;
import dev.reknit.workflow.internal.execution.Execution;
import dev.reknit.workflow.internal.execution.Waits;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Counts the messages that a run examines in a folder, and the bytes that its thread allocates. */
@Tag("integration")
@Timeout(600)
class FolderMessageCostTest {
    private static final int SIZE = Integer.getInteger("reknit.messages", 50);

    @TempDir
    Path root;

    private record Cost(long examined, long bytes) {}

    @ParameterizedTest
    @EnumSource(Load.class)
    @SlowExcept(1)
    void tenTimesTheMessages_costAtMostTwelveTimesAsMuch(Load load) {
        measure(load, 2); // Loads the classes.
        Cost small = measure(load, SIZE);
        Cost large = measure(load, 10 * SIZE);
        System.out.println(load + ": " + small + " for " + SIZE + ", and " + large + " for ten times as many");
        assertThat(large.examined).isPositive().isLessThanOrEqualTo(12 * small.examined);
        assertThat(large.bytes).isLessThanOrEqualTo(12 * small.bytes);
    }

    private Cost measure(Load load, int size) {
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment
                .configuration()
                .set("reknit.store.default.folder", root.resolve("runs" + size).toString());
        AtomicLong examined = new AtomicLong();
        try (Environment.Binding here = environment.bind()) {
            long before = SchedulingSuite.allocatedBytes();
            MessageLoads.execute(load, size, () -> countLookups(examined));
            return new Cost(examined.get(), SchedulingSuite.allocatedBytes() - before);
        } finally {
            Stores.of(environment).close();
        }
    }

    /** Each message that a wait examines is looked up among the received ones. */
    private static void countLookups(AtomicLong lookups) {
        try {
            Field received = Waits.class.getDeclaredField("received");
            received.setAccessible(true);
            received.set(Execution.current().waits, new HashSet<UUID>() {
                @Override
                public boolean contains(Object id) {
                    lookups.incrementAndGet();
                    return super.contains(id);
                }
            });
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }
}
