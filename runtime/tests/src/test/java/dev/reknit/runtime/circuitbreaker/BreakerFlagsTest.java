package dev.reknit.runtime.circuitbreaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.event.Event.SettingsDiffer;
import dev.reknit.runtime.scenario.EveryMode;
import dev.reknit.runtime.scenario.Guarded;
import dev.reknit.runtime.scenario.Mode;
import dev.reknit.runtime.scenario.Play;
import dev.reknit.runtime.scenario.Script;
import dev.reknit.runtime.scenario.Series;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The settings of a breaker that its annotation does not have. */
class BreakerFlagsTest {
    private static final String BY_RATIO = "CircuitBreaker/trialsByRatio";
    private static final String IGNORE = "reknit/defaults/CircuitBreaker/ignoreSkipped";

    @CircuitBreaker(requestVolumeThreshold = 4, successThreshold = 3, delay = 100, skipOn = FileNotFoundException.class)
    interface ThreeTrials {}

    @CircuitBreaker(name = "backend")
    interface Named {}

    @CircuitBreaker(name = "backend", failOn = IOException.class)
    interface NamedAlike {}

    /**
     * Makes a call for each letter: {@code f} fails, {@code s} is skipped, {@code .} succeeds. A blank lets the delay
     * pass. Returns the letters, with {@code x} for each rejected call.
     */
    private static String play(Mode mode, Map<String, String> settings, String calls) {
        try (Series series = new Series(mode)) {
            series.environment().configuration().set(settings);
            Guarded guarded = Play.guarded(ThreeTrials.class);
            StringBuilder seen = new StringBuilder();
            for (char each : calls.toCharArray()) {
                if (each == ' ') {
                    series.pass(100);
                    seen.append(each);
                } else {
                    Script script = each == '.'
                            ? Script.giving("done")
                            : Script.throwing(each == 's' ? new FileNotFoundException() : new IOException());
                    seen.append(series.failure(guarded, script) instanceof CircuitBreakerOpenException ? 'x' : each);
                }
            }
            return seen.toString();
        }
    }

    @EveryMode
    void trialsByRatio_closeTheBreakerDespiteAFailure(Mode mode) {
        assertThat(play(mode, Map.of(), "ffff. f....")).isEqualTo("ffffx fxxxx");
        assertThat(play(mode, Map.of(BY_RATIO, "true"), "ffff. f....")).isEqualTo("ffffx f....");
    }

    @EveryMode
    void trialsByRatio_openItOnlyAfterTheLastTrial(Mode mode) {
        assertThat(play(mode, Map.of(BY_RATIO, "true"), "ffff ff.. ...f")).isEqualTo("ffff ff.x ...f");
    }

    @EveryMode
    void trialsByRatio_needAtMostTheMinimumOfCalls(Mode mode) {
        assertThat(play(mode, Map.of(BY_RATIO, "true", "CircuitBreaker/minimumCalls", "2"), "ff f.."))
                .isEqualTo("ff f.x");
    }

    @EveryMode
    void ignoreSkipped_countsNeitherInTheWindowNorAsATrial(Mode mode) {
        assertThat(play(mode, Map.of(), "fsssfsssfsssf.")).isEqualTo("fsssfsssfsssf.");
        assertThat(play(mode, Map.of(IGNORE, "true"), "fsssfsssfsssf. sssf.")).isEqualTo("fsssfsssfsssfx sssfx");
    }

    @Test
    void invalidFlag_isRejected() {
        try (Series series = new Series(Mode.values()[0])) {
            Configuration configuration = series.environment().configuration();
            assertThatThrownBy(() -> configuration.set(BY_RATIO, "half")).hasMessageContaining(BY_RATIO);
            assertThatThrownBy(() -> configuration.set("CircuitBreaker/trialByRatio", "true"))
                    .hasMessageContaining("trialsByRatio meant");
            assertThatThrownBy(() -> configuration.set("CircuitBreaker/failureTest", "com.acme.Busy"))
                    .hasMessageContaining("there is no failureTest");
        }
    }

    @EveryMode
    void changeForAllMethodsOfAName_isNoConflict(Mode mode) {
        try (Series series = new Series(mode)) {
            assertThat(series.failure(Play.guarded(Named.class), Script.giving("done")))
                    .isNull();
            assertThat(series.failure(Play.guarded(NamedAlike.class), Script.giving("done")))
                    .isNull();

            series.environment().configuration().set("CircuitBreaker/delay", "7");

            assertThat(series.events().of(SettingsDiffer.class)).isEmpty();
        }
    }
}
