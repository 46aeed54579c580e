package dev.reknit.runtime.durable.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.World;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.MissingWeaving;
import dev.reknit.testkit.crash.SimulatedDisk;
import org.junit.jupiter.api.Test;

/** A store reports the stored classes that are not woven, and only those. */
class UnwovenStoredClassTest {
    private static final String UNWOVEN = "dev.reknit.runtime.UnwovenLedger";

    /** Saves objects as that class would have if it were woven. */
    @Checkpointed(name = UNWOVEN)
    static final class Ledger {
        private int entries;

        @Journaled
        int enter() {
            return ++entries;
        }
    }

    @Checkpointed
    abstract static class WithoutMembers {}

    @Checkpointed
    static final class Stateless {}

    @Test
    void storedClasses_areLookedUpFromTheDurableClass_notFromTheThread() {
        SimulatedDisk disk = new SimulatedDisk();
        try (World world = new World(disk)) {
            assertThat(new Ledger().enter()).isEqualTo(1);
        }
        Thread thread = Thread.currentThread();
        ClassLoader context = thread.getContextClassLoader();
        try (World world = new World(disk)) {
            thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
            Object unused = new Stateless();

            assertThat(world.value(StoreCode.RECOVERY_CLASS_NOT_WOVEN, "storedClass"))
                    .isEqualTo(UNWOVEN);
        } finally {
            thread.setContextClassLoader(context);
        }
    }

    @Test
    void classesWithoutMembers_countAsWoven() {
        assertThat(MissingWeaving.isUnwovenDurable(WithoutMembers.class)).isFalse();
        assertThat(MissingWeaving.isUnwovenDurable(Stateless.class)).isFalse();
    }
}
