package dev.reknit.programs;

import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Random ordinary programs. Their recovered objects must equal those of an in-memory model that never restarts. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class ProgramsTest {
    private static final int PROGRAMS = Integer.getInteger("programs", Boolean.getBoolean("reknit.slow") ? 1_500 : 20);

    @Test
    void programsThatCrash_recoverAcknowledgedChanges() throws InterruptedException {
        Trials.run(Version.OF_THIS_BUILD, PROGRAMS, UnaryOperator.identity());
    }

    @Test
    void programsWithoutFallbackComparisons_passVerification() throws InterruptedException {
        Trials.run(Version.VERIFIED, PROGRAMS / 2, UnaryOperator.identity());
    }

    @Test
    void programsThatLogCalls_recoverAcknowledgedChanges() throws InterruptedException {
        Trials.run(Version.LOGGING_CALLS, PROGRAMS / 2, UnaryOperator.identity());
    }

    @Test
    void programsThatChangeTheirJournalMode_recoverAcknowledgedChanges() throws InterruptedException {
        Trials.run(Version.ALTERNATING, PROGRAMS / 2, UnaryOperator.identity());
    }
}
