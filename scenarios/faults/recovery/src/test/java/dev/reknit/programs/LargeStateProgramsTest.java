package dev.reknit.programs;

import dev.reknit.programs.Mutant.Defect;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The programs of {@link ProgramsTest} on a runtime that takes every state for a large one. A small state is compared
 * whole in each call, which hides a change that the other mechanisms miss.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class LargeStateProgramsTest {
    private static final int PROGRAMS = Integer.getInteger("programs", Boolean.getBoolean("reknit.slow") ? 75 : 6);

    @Test
    void programsThatCrash_recoverAcknowledgedChanges() throws ReflectiveOperationException {
        new Mutant(new Defect("no state is small", "ObjectTable", "comparesLittle", "isSmall")).run(Programs.class);
    }

    static final class Programs implements Runnable {
        @Override
        public void run() {
            try {
                for (Version each : List.of(Version.OF_THIS_BUILD, Version.LOGGING_CALLS, Version.ALTERNATING)) {
                    Trials.run(each, PROGRAMS, Version.VERIFIED::supported);
                }
            } catch (InterruptedException interrupted) {
                throw new AssertionError(interrupted);
            }
        }
    }
}
