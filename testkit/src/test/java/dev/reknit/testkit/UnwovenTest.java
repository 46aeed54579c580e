package dev.reknit.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import org.junit.jupiter.api.Test;

/** Nobody weaves the classes of this module, as in an IDE that compiles by itself. */
class UnwovenTest {
    /** Bears a policy. */
    static class Weather {
        @Retry
        String today() {
            return "fine";
        }
    }

    /** Is used by code that uses nothing with policies. */
    static class Plain {
        @Override
        public String toString() {
            return "plain";
        }
    }

    /** As tests are. */
    static class UsesWeather {
        String run() {
            return new Weather().today() + new Plain();
        }
    }

    /** As other tests are. */
    static class UsesNone {
        String run() {
            return new Plain().toString();
        }
    }

    @Test
    void annotatedClassThatNobodyWove_isNamedWithTheCure() {
        assertThat(Unwoven.of(UsesWeather.class))
                .hasMessageStartingWith("weaving is missing for " + Weather.class.getName() + ", so")
                .hasMessageFindingMatch(
                        "an IDE's own compiler.*-javaagent:\\S+reknit-agent.*\\.jar=scan=.*test-classes\"?$");
    }

    @Test
    void nothingAnnotated_nothingIsSaid() {
        assertThat(Unwoven.of(UsesNone.class)).isNull();
    }
}
