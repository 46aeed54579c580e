package dev.reknit.runtime;

import static dev.reknit.runtime.scenario.Play.play;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.reknit.FailedCall;
import dev.reknit.Fallback;
import dev.reknit.FallbackHandler;
import dev.reknit.Retry;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.runtime.scenario.EveryMode;
import dev.reknit.runtime.scenario.Mode;
import dev.reknit.runtime.scenario.Outcome;
import dev.reknit.runtime.scenario.Play;
import dev.reknit.runtime.scenario.Script;
import dev.reknit.testkit.ReknitTest;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import org.junit.jupiter.api.Test;

/** If the policies of a method cannot be assembled, the call throws before its body. */
class InvalidPoliciesTest {
    @Retry(delay = -1)
    @Fallback(fallbackMethod = "last")
    interface WrongDelay {}

    @Fallback(fallbackMethod = "nowhere")
    interface NoSuchFallback {}

    @Fallback(fallbackMethod = "odd")
    interface FallbackTakesOther {}

    @Fallback
    interface NeitherFallback {}

    @Fallback(value = Handler.class, fallbackMethod = "last")
    interface BothFallbacks {}

    @Fallback(Handler.class)
    interface NeedsArguments {}

    @Retry(on = "nowhere")
    interface NoSuchTest {}

    static final class Handler implements FallbackHandler<Object> {
        Handler(String needed) {}

        @Override
        public Object handle(FailedCall call) {
            return "never";
        }
    }

    static final class Statics {
        private static final Gate GATE = Gate.create(MethodHandles.lookup(), "work", "()Ljava/lang/Object;", 0);

        @Fallback(fallbackMethod = "instance")
        static Object work() throws Throwable {
            return GateLoop.call(GATE, null, () -> {
                throw new IOException("own");
            });
        }

        private Object instance() {
            return "never";
        }
    }

    @EveryMode
    void invalidAttribute_callThrowsBeforeItsBody(Mode mode) {
        assumeTrue(mode.isMethod(), "a guard is refused when it is made");
        Outcome outcome = play(mode, WrongDelay.class, Script.giving("done"));
        assertThat(outcome.failure())
                .isInstanceOf(SetupException.class)
                .hasRootCauseMessage("Retry.delay = -1; allowed: 0 or more");
        assertThat(outcome.attempts()).isZero();
    }

    @Test
    @ReknitTest
    void eachMistake_isNamed() {
        assertMistake(
                NoSuchFallback.class,
                "Fallback.fallbackMethod = \"nowhere\" on SITE:"
                        + " no method of that name takes the same parameters, optionally followed by the failure");
        assertMistake(
                FallbackTakesOther.class,
                "Fallback.fallbackMethod = \"odd\" on SITE:"
                        + " no method of that name takes the same parameters, optionally followed by the failure");
        String exactlyOne = "Fallback on SITE: exactly one of value and fallbackMethod must be given";
        assertMistake(NeitherFallback.class, exactlyOne);
        assertMistake(BothFallbacks.class, exactlyOne);
        assertMistake(
                NeedsArguments.class,
                "Fallback.value = " + Handler.class.getName() + ": needs a constructor without parameters");
        assertMistake(NoSuchTest.class, "Retry.on = \"nowhere\" on SITE: no method boolean nowhere(result) in OWNER");
    }

    @Test
    @ReknitTest
    void staticMethodWithInstanceFallback_throws() {
        assertThat(catchThrowable(Statics::work))
                .isInstanceOf(SetupException.class)
                .hasRootCauseMessage("Fallback.fallbackMethod = \"instance\" on "
                        + "InvalidPoliciesTest$Statics.work(): must be static, since the method is");
    }

    private static void assertMistake(Class<?> bearer, String message) {
        var guarded = Play.guarded(bearer);
        assertThat(catchThrowable(() -> guarded.call(Script.giving("done"))))
                .isInstanceOf(SetupException.class)
                .hasMessageContainingAll(message.split("SITE|OWNER", -1));
    }
}
