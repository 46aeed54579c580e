package dev.reknit.programs;

import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Ordinary programs, drawn at random, whose objects come back as their twin has them that was never restarted. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class ProgramsTest {
    private static final int PROGRAMS = Integer.getInteger("programs", Boolean.getBoolean("reknit.slow") ? 6_000 : 20);

    @Test
    void programsThatCrash_findWhatWasAcknowledged() throws InterruptedException {
        Trials.run(Version.OF_THIS_BUILD, PROGRAMS, UnaryOperator.identity());
    }

    @Test
    void programsWithoutFallbackComparisons_passVerification() throws InterruptedException {
        Trials.run(Version.VERIFIED, PROGRAMS / 2, UnaryOperator.identity());
    }

    @Test
    void programsThatLogCalls_findWhatWasAcknowledged() throws InterruptedException {
        Trials.run(Version.LOGGING_CALLS, PROGRAMS / 2, UnaryOperator.identity());
    }

    @Test
    void programsThatChangeTheirJournalMode_findWhatWasAcknowledged() throws InterruptedException {
        Trials.run(Version.ALTERNATING, PROGRAMS / 2, UnaryOperator.identity());
    }
}
