package dev.reknit.programs;

import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Ordinary programs, drawn at random, whose objects come back as their twin has them that was never restarted. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class ProgramsTest {
    private static final int PROGRAMS = Boolean.getBoolean("reknit.slow") ? 20_000 : 120;

    @Test
    void programsThatCrash_findWhatWasAcknowledged() throws InterruptedException {
        Trials.run(Version.OF_THIS_BUILD, PROGRAMS, UnaryOperator.identity());
    }
}
