package dev.reknit.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import org.junit.jupiter.api.Test;

/** The classes of this module are not woven, as in an IDE that compiles by itself. */
class UnwovenTest {
    /** Has a policy. */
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

    /** A typical test class. */
    static class UsesWeather {
        String run() {
            return new Weather().today() + new Plain();
        }
    }

    /** Another typical test class. */
    static class UsesNone {
        String run() {
            return new Plain().toString();
        }
    }

    @Test
    void unwovenAnnotatedClass_isReportedWithTheRemedy() {
        assertThat(Unwoven.of(UsesWeather.class))
                .hasMessageStartingWith("weaving is missing for " + Weather.class.getName() + ", so")
                .hasMessageFindingMatch(
                        "an IDE's own compiler.*-javaagent:\\S+reknit-agent.*\\.jar=scan=.*test-classes\"?$");
    }

    @Test
    void nothingAnnotated_nothingIsReported() {
        assertThat(Unwoven.of(UsesNone.class)).isNull();
    }
}
