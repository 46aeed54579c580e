package dev.reknit.weaver.check.cases;

import dev.reknit.BreakerScope;
import dev.reknit.BreakerWindow;
import dev.reknit.CircuitBreaker;
import dev.reknit.Key;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;

/** Right and wrong uses of {@link CircuitBreaker}. */
final class CircuitBreakerCases {
    private CircuitBreakerCases() {}

    static class Hanging {
        @CircuitBreaker(failOn = IOException.class)
        @Timeout(50)
        @Expect("warning: @CircuitBreaker.failOn = {java.io.IOException}: does not cover"
                + " dev.reknit.TimeoutException, so a call that times out does not count as a failure here;"
                + " add it, or name it in skipOn")
        void failsOnlyWhereTheServerAnswers() throws IOException {}

        @CircuitBreaker(failOn = {IOException.class, TimeoutException.class})
        @Timeout(50)
        void fails() throws IOException {}

        @CircuitBreaker(failOn = IOException.class, skipOn = TimeoutException.class)
        @Timeout(50)
        void doesNot() throws IOException {}
    }

    static class Ranges {
        @CircuitBreaker
        void defaults() {}

        @CircuitBreaker(
                delay = 0,
                requestVolumeThreshold = 1,
                failureRatio = 1,
                slowCall = 7,
                slowCallUnit = ChronoUnit.DAYS,
                slowCallRatio = 0.001,
                window = BreakerWindow.TIME,
                windowDuration = 1,
                windowDurationUnit = ChronoUnit.NANOS,
                trialTimeout = 1)
        void extremes() {}

        @CircuitBreaker(delay = -1)
        @Expect("error: @CircuitBreaker.delay = -1: is out of range; allowed: 0 or more")
        void delay() {}

        @CircuitBreaker(requestVolumeThreshold = 0)
        @Expect("error: @CircuitBreaker.requestVolumeThreshold = 0: is out of range; allowed: 1 to 1000000")
        void requestVolumeThreshold() {}

        @CircuitBreaker(requestVolumeThreshold = 1_000_001)
        @Expect("error: @CircuitBreaker.requestVolumeThreshold = 1000001: is out of range; allowed: 1 to 1000000")
        void requestVolumeThresholdTooHigh() {}

        @CircuitBreaker(failureRatio = 1.5)
        @Expect("error: @CircuitBreaker.failureRatio = 1.5: is out of range; allowed: 0 to 1")
        void failureRatio() {}

        @CircuitBreaker(failureRatio = Double.NaN)
        @Expect("error: @CircuitBreaker.failureRatio = NaN: is out of range; allowed: 0 to 1")
        void failureRatioNotANumber() {}

        @CircuitBreaker(successThreshold = 0)
        @Expect("error: @CircuitBreaker.successThreshold = 0: is out of range; allowed: 1 or more")
        void successThreshold() {}

        @CircuitBreaker(slowCall = -1)
        @Expect("error: @CircuitBreaker.slowCall = -1 MILLIS: is out of range; allowed: 0 (off) to 7 days")
        void slowCall() {}

        @CircuitBreaker(slowCall = 8, slowCallUnit = ChronoUnit.DAYS)
        @Expect("error: @CircuitBreaker.slowCall = 8 DAYS: is out of range; allowed: 0 (off) to 7 days")
        void slowCallTooLong() {}

        @CircuitBreaker(slowCall = 1, slowCallRatio = 0)
        @Expect("error: @CircuitBreaker.slowCallRatio = 0.0: is out of range; allowed: more than 0, at most 1")
        void slowCallRatio() {}

        @CircuitBreaker(window = BreakerWindow.TIME, windowDuration = 0)
        @Expect("error: @CircuitBreaker.windowDuration = 0: is out of range; allowed: 1 or more")
        void windowDuration() {}

        @CircuitBreaker(trialTimeout = 0)
        @Expect("error: @CircuitBreaker.trialTimeout = 0: is out of range; allowed: 1 or more")
        void trialTimeout() {}
    }

    static class Failures {
        @CircuitBreaker(failOn = IOException.class, skipOn = FileNotFoundException.class)
        void right() throws IOException {}

        @CircuitBreaker(failOn = IOException.class)
        CompletableFuture<String> stageMayCarryAnything() {
            return new CompletableFuture<>();
        }

        @CircuitBreaker(failOn = {})
        @Expect("error: @CircuitBreaker.failOn = {}: is empty, so the policy never applies; list classes"
                + " or remove it; allowed: one or more classes")
        void failOnNothing() {}

        @CircuitBreaker(
                failOn = {},
                slowCall = 100)
        void onlySlowCalls() {}

        @CircuitBreaker(failOn = FileNotFoundException.class, skipOn = IOException.class)
        @Expect("error: @CircuitBreaker.skipOn = {java.io.IOException}: covers everything in failOn ="
                + " {java.io.FileNotFoundException} and takes precedence, so the policy never applies;"
                + " narrow it or remove it")
        void contradiction() throws IOException {}

        @CircuitBreaker(failOn = IOException.class)
        @Expect("warning: @CircuitBreaker.failOn = java.io.IOException: is not declared by cannotOccur(),"
                + " so it occurs only where code throws it undeclared, as with @SneakyThrows; declare it"
                + " with throws, or remove it here")
        void cannotOccur() {}
    }

    static class Names {
        @CircuitBreaker(name = "backend")
        void right() {}

        @CircuitBreaker(name = "backend ")
        @Expect("error: @CircuitBreaker.name = \"backend \": begins or ends with whitespace, so it is"
                + " easily mistaken for another; allowed: a name without surrounding whitespace, or empty"
                + " for none")
        void blank() {}

        @CircuitBreaker(name = "backend", scope = BreakerScope.CLASS)
        @Expect("warning: @CircuitBreaker.scope = CLASS: has no effect with name = \"backend\", which is"
                + " shared by all methods with that name; remove one of the two")
        void shared() {}
    }

    static class Scopes {
        @CircuitBreaker(scope = BreakerScope.KEY)
        void right(@Key String host, int port) {}

        @CircuitBreaker(scope = BreakerScope.KEY)
        static void rightStatic(@Key int shard) {}

        @CircuitBreaker(scope = BreakerScope.INSTANCE)
        void ofInstance() {}

        @CircuitBreaker(scope = BreakerScope.KEY)
        @Expect("error: @CircuitBreaker.scope = KEY: needs a key, and no parameter of noKey(String) is marked;"
                + " mark one with @Key")
        void noKey(String host) {}

        @CircuitBreaker(scope = BreakerScope.KEY)
        @Expect("error: @CircuitBreaker.scope = KEY: needs one key, and 2 parameters of twoKeys(String,int) are"
                + " marked; leave one @Key")
        void twoKeys(@Key String host, @Key int port) {}

        @CircuitBreaker
        void keyWithoutScope(@Key String host) {}

        @CircuitBreaker(scope = BreakerScope.INSTANCE)
        @Expect("error: @CircuitBreaker.scope = INSTANCE: needs an object, and noInstance() is static;"
                + " allowed: METHOD, CLASS, KEY, TENANT")
        static void noInstance() {}
    }

    @CircuitBreaker(scope = BreakerScope.KEY)
    static class OnClass {
        void right(@Key String host) {}

        @Expect("error: @CircuitBreaker.scope = KEY: needs a key, and no parameter of noKey() is marked;"
                + " mark one with @Key")
        void noKey() {}
    }

    static class Effects {
        @CircuitBreaker(slowCallRatio = 0.5, slowCallUnit = ChronoUnit.SECONDS)
        @Expect({
            "warning: @CircuitBreaker.slowCallUnit = SECONDS: has no effect with slowCall = 0, where calls are not timed;"
                    + " set slowCall",
            "warning: @CircuitBreaker.slowCallRatio = 0.5: has no effect with slowCall = 0, where calls are not timed;"
                    + " set slowCall"
        })
        void slowCallOff() {}

        @CircuitBreaker(windowDuration = 10, windowDurationUnit = ChronoUnit.SECONDS)
        @Expect({
            "warning: @CircuitBreaker.windowDuration = 10: has no effect with window = COUNT; write"
                    + " window = TIME, or remove it",
            "warning: @CircuitBreaker.windowDurationUnit = SECONDS: has no effect with window = COUNT;"
                    + " write window = TIME, or remove it"
        })
        void windowOfOutcomes() {}

        @CircuitBreaker(window = BreakerWindow.TIME, windowDurationUnit = ChronoUnit.SECONDS)
        @Expect("error: @CircuitBreaker.windowDurationUnit = SECONDS: is the unit of the default"
                + " windowDuration = 60000; write windowDuration as well")
        void unitOfWindow() {}

        @CircuitBreaker(delayUnit = ChronoUnit.SECONDS)
        @Expect("error: @CircuitBreaker.delayUnit = SECONDS: is the unit of the default delay = 5000;"
                + " write delay as well")
        void unitOfDelay() {}

        @CircuitBreaker(trialTimeoutUnit = ChronoUnit.SECONDS)
        @Expect("error: @CircuitBreaker.trialTimeoutUnit = SECONDS: is the unit of the default"
                + " trialTimeout = 60000; write trialTimeout as well")
        void unitOfTrialTimeout() {}
    }

    static class Options {
        @CircuitBreaker(minimumCalls = 5, delayFactor = 2, maxDelay = 60_000)
        void right() {}

        @CircuitBreaker(minimumCalls = -1)
        @Expect(
                "error: @CircuitBreaker.minimumCalls = -1: is out of range; allowed: 0 (requestVolumeThreshold) to 1000000")
        void minimum() {}

        @CircuitBreaker(delayFactor = 0.5)
        @Expect("error: @CircuitBreaker.delayFactor = 0.5: is out of range; allowed: 1 or more, finite")
        void factor() {}

        @CircuitBreaker(delayFactor = 2, maxDelay = 1)
        @Expect(
                "error: @CircuitBreaker.maxDelay = 1: is out of range; allowed: 0 (ten times delay), or at least delay, which is 5000")
        void belowDelay() {}

        @CircuitBreaker(maxDelay = 60_000)
        @Expect(
                "warning: @CircuitBreaker.maxDelay = 60000: has no effect with delayFactor = 1, where the open time does not grow; set delayFactor")
        void constant() {}
    }
}
