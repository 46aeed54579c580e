package dev.reknit.weaver.check.cases;

import dev.reknit.CircuitBreaker;
import dev.reknit.FailedCall;
import dev.reknit.Fallback;
import dev.reknit.FallbackHandler;
import dev.reknit.FaultToleranceException;
import dev.reknit.Timeout;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** Right and wrong uses of {@link Fallback}. */
final class FallbackCases {
    private FallbackCases() {}

    interface Defaults {
        default String fromInterface() {
            return "";
        }
    }

    static class Methods implements Defaults {
        @Fallback(fallbackMethod = "cached")
        Number price(String article) {
            return 1;
        }

        Integer cached(String article) {
            return 1;
        }

        Integer cached(String article, IllegalStateException failure) {
            return 1;
        }

        String cached(int unrelated) {
            return "";
        }

        @Fallback(fallbackMethod = "none")
        String ofSeveral(String article, int amount) {
            return "";
        }

        String none(IllegalStateException failure) {
            return "";
        }

        @Fallback(fallbackMethod = "fromInterface")
        String inherited() {
            return "";
        }

        @Fallback(fallbackMethod = "any")
        String generic() {
            return "";
        }

        <T> T any() {
            return null;
        }

        @Fallback(fallbackMethod = "boxed")
        int primitive() {
            return 1;
        }

        Integer boxed() {
            return 1;
        }

        @Fallback(fallbackMethod = "stage")
        CompletableFuture<String> future() {
            return new CompletableFuture<>();
        }

        CompletionStage<String> stage() {
            return new CompletableFuture<>();
        }
    }

    static class Wrong {
        @Fallback
        @Expect("error: @Fallback: specifies no fallback; set fallbackMethod, value or lastKnownGood")
        void neither() {}

        @Fallback(value = Handlers.Good.class, fallbackMethod = "neither")
        @Expect("error: @Fallback.value = dev.reknit.weaver.check.cases.FallbackCases$Handlers$Good: is"
                + " combined with fallbackMethod = \"neither\"; set only one of the two")
        void both() {}

        @Fallback(fallbackMethod = "cahced")
        @Expect("error: @Fallback.fallbackMethod = \"cahced\": there is no method of that name in"
                + " dev.reknit.weaver.check.cases.FallbackCases$Wrong or its supertypes; perhaps \"cached\" was meant;"
                + " allowed: String cahced(String), String cahced(String, Throwable), String cahced(Throwable)"
                + " or with a class of failures instead of Throwable")
        String misspelt(String article) {
            return "";
        }

        @Fallback(fallbackMethod = "cached")
        @Expect("error: @Fallback.fallbackMethod = \"cached\": has the wrong signature: found String"
                + " cached(int), static void cached(); allowed: String cached(String), String cached(String,"
                + " Throwable), String cached(Throwable) or with a class of failures instead of Throwable")
        String parameters(String article) {
            return "";
        }

        String cached(int article) {
            return "";
        }

        static void cached() {}

        @Fallback(fallbackMethod = "cached")
        @Expect("error: @Fallback.fallbackMethod = \"cached\": cached(int) returns java.lang.String, not what"
                + " result(int) returns; allowed: java.util.List<java.lang.String>")
        List<String> result(int article) {
            return List.of();
        }

        @Fallback(fallbackMethod = "cached")
        @Expect("error: @Fallback.fallbackMethod = \"cached\": cached(int) returns java.lang.String, not what"
                + " nothing(int) returns; allowed: void")
        void nothing(int article) {}

        @Fallback(fallbackMethod = "later")
        @Expect("error: @Fallback.fallbackMethod = \"later\": later() returns"
                + " java.util.concurrent.CompletionStage<java.lang.Integer>, not what stage() returns;"
                + " allowed: java.util.concurrent.CompletionStage<java.lang.String>")
        CompletionStage<String> stage() {
            return new CompletableFuture<>();
        }

        CompletionStage<Integer> later() {
            return new CompletableFuture<>();
        }

        @Fallback(fallbackMethod = "cached")
        @Expect("error: @Fallback.fallbackMethod = \"cached\": cached(int) is not static, but ofClass(int) is;"
                + " declare it static")
        static String ofClass(int article) {
            return "";
        }

        @Fallback(fallbackMethod = "zero")
        @Expect("error: @Fallback.fallbackMethod = \"zero\": zero(Exception) returns int, not what failureOnly(String)"
                + " returns; allowed: java.lang.String")
        String failureOnly(String article) {
            return "";
        }

        int zero(Exception failure) {
            return 0;
        }

        @Fallback(fallbackMethod = "itself")
        @Expect("error: @Fallback.fallbackMethod = \"itself\": is the guarded method itself; name another;"
                + " allowed: String itself(), String itself(Throwable)"
                + " or with a class of failures instead of Throwable")
        String itself() {
            return "";
        }

        @Fallback(fallbackMethod = "b")
        @Expect("error: @Fallback.fallbackMethod = \"b\": forms a cycle: a() > b() > a(); remove @Fallback"
                + " from one of them")
        String a() {
            return "";
        }

        @Fallback(fallbackMethod = "a")
        @Expect("error: @Fallback.fallbackMethod = \"a\": forms a cycle: b() > a() > b(); remove @Fallback"
                + " from one of them")
        String b() {
            return "";
        }

        @Fallback(fallbackMethod = "back")
        @Expect("error: @Fallback.fallbackMethod = \"back\": forms a cycle: c(Exception) > back(Exception)"
                + " > c(Exception); remove @Fallback from one of them")
        String c(Exception failure) {
            return "";
        }

        @Fallback(fallbackMethod = "c")
        @Expect("error: @Fallback.fallbackMethod = \"c\": forms a cycle: back(Exception) > c(Exception) >"
                + " back(Exception); remove @Fallback from one of them")
        String back(Exception failure) {
            return "";
        }

        String d(Exception failure) {
            return "";
        }

        @Fallback(fallbackMethod = "onIo", applyOn = IllegalStateException.class)
        @Expect("error: @Fallback.fallbackMethod = \"onIo\": onIo(IOException) takes a failure for which the fallback"
                + " is not used: applyOn = {java.lang.IllegalStateException}, skipOn = {};"
                + " change these or the parameter")
        String notApplied() {
            return "";
        }

        @Fallback(fallbackMethod = "onIo", skipOn = IOException.class)
        @Expect("error: @Fallback.fallbackMethod = \"onIo\": onIo(IOException) takes a failure for which the fallback"
                + " is not used: applyOn = {java.lang.Exception}, skipOn = {java.io.IOException};"
                + " change these or the parameter")
        String skipped() throws IOException {
            return "";
        }

        String onIo(IOException failure) {
            return "";
        }

        @Fallback(
                fallbackMethod = "d",
                applyOn = {})
        @Expect({
            "error: @Fallback.applyOn = {}: is empty, so the policy never applies; list classes or"
                    + " remove it; allowed: one or more classes",
        })
        String appliesToNothing(Exception given) {
            return "";
        }

        @Fallback(fallbackMethod = "plain", applyOn = IllegalStateException.class, skipOn = RuntimeException.class)
        @Expect("error: @Fallback.skipOn = {java.lang.RuntimeException}: covers everything in applyOn ="
                + " {java.lang.IllegalStateException} and takes precedence, so the policy never applies;"
                + " narrow it or remove it")
        String skipsAll() {
            return "";
        }

        @Fallback(fallbackMethod = "plain", applyOn = IOException.class)
        @Expect("warning: @Fallback.applyOn = java.io.IOException: is not declared by cannotOccur(), so it"
                + " occurs only where code throws it undeclared, as with @SneakyThrows; declare it with"
                + " throws, or remove it here")
        String cannotOccur() {
            return "";
        }

        String plain() {
            return "";
        }
    }

    @Fallback(fallbackMethod = "cached")
    static class OnClass {
        String price() {
            return "";
        }

        @Expect("error: @Fallback.fallbackMethod = \"cached\": is the guarded method itself; make it"
                + " private, so that the annotation of the class does not apply to it; allowed: String"
                + " cached(), String cached(Throwable) or with a class of failures instead of Throwable")
        String cached() {
            return "";
        }
    }

    static class Namesakes {
        @Timeout
        @Fallback(fallbackMethod = "cached")
        @Expect(
                "warning: @Fallback.fallbackMethod = \"cached\": takes java.util.concurrent.TimeoutException, which is not"
                        + " what @Timeout throws; let it take dev.reknit.TimeoutException, or add another cached if both are meant")
        String mistaken() {
            return "";
        }

        String cached(TimeoutException failure) {
            return "";
        }

        @Timeout
        @Fallback(fallbackMethod = "either")
        String both() {
            return "";
        }

        String either(TimeoutException failure) {
            return "";
        }

        String either(FaultToleranceException failure) {
            return "";
        }

        @Fallback(fallbackMethod = "cached")
        String withoutTimeout() throws TimeoutException {
            return "";
        }

        @Timeout
        @Fallback(fallbackMethod = "cached", skipOn = dev.reknit.TimeoutException.class)
        String leftOut() throws TimeoutException {
            return "";
        }

        static class CallNotPermittedException extends RuntimeException {}

        @CircuitBreaker
        @Fallback(fallbackMethod = "closed")
        @Expect("warning: @Fallback.fallbackMethod = \"closed\": takes"
                + " dev.reknit.weaver.check.cases.FallbackCases$Namesakes$CallNotPermittedException, which is not what"
                + " @CircuitBreaker throws; let it take dev.reknit.CircuitBreakerOpenException, or add another closed if"
                + " both are meant")
        String fromElsewhere() {
            return "";
        }

        String closed(CallNotPermittedException failure) {
            return "";
        }
    }

    static class Handlers {
        static class Good implements FallbackHandler<String> {
            @Override
            public String handle(FailedCall call) {
                return "";
            }
        }

        abstract static class Typed<A, B> implements FallbackHandler<B> {}

        static class Indirect extends Typed<String, Integer> {
            @Override
            public Integer handle(FailedCall call) {
                return 1;
            }
        }

        static class OfMany implements FallbackHandler<Object> {
            @Override
            public Object handle(FailedCall call) {
                return "";
            }
        }

        class Inner extends Good {}

        static class NeedsSomething extends Good {
            NeedsSomething(String something) {}
        }

        interface Facing extends FallbackHandler<String> {}

        abstract static class Unfinished implements FallbackHandler<String> {}

        static class Later implements FallbackHandler<CompletionStage<String>> {
            @Override
            public CompletionStage<String> handle(FailedCall call) {
                return new CompletableFuture<>();
            }
        }

        @Fallback(Good.class)
        CharSequence good() {
            return "";
        }

        @Fallback(Indirect.class)
        int indirect() {
            return 1;
        }

        @Fallback(OfMany.class)
        List<String> ofMany() {
            return List.of();
        }

        @Fallback(Good.class)
        void nothing() {}

        @Fallback(Later.class)
        CompletableFuture<String> later() {
            return new CompletableFuture<>();
        }

        @Fallback(Inner.class)
        @Expect("error: @Fallback.value = dev.reknit.weaver.check.cases.FallbackCases$Handlers$Inner: is"
                + " an inner class, which needs an enclosing instance; declare it static; allowed: a"
                + " concrete class")
        String inner() {
            return "";
        }

        @Fallback(NeedsSomething.class)
        @Expect("error: @Fallback.value = dev.reknit.weaver.check.cases.FallbackCases$Handlers$NeedsSomething: has no"
                + " constructor without parameters; add one, of any visibility; allowed: a concrete class")
        String constructor() {
            return "";
        }

        @Fallback(Facing.class)
        @Expect("error: @Fallback.value = dev.reknit.weaver.check.cases.FallbackCases$Handlers$Facing: is an interface;"
                + " name a class that implements it; allowed: a concrete class")
        String facing() {
            return "";
        }

        @Fallback(Unfinished.class)
        @Expect("error: @Fallback.value = dev.reknit.weaver.check.cases.FallbackCases$Handlers$Unfinished: is abstract;"
                + " name a class that extends it; allowed: a concrete class")
        String unfinished() {
            return "";
        }

        @Fallback(Indirect.class)
        @Expect("error: @Fallback.value = dev.reknit.weaver.check.cases.FallbackCases$Handlers$Indirect: is a"
                + " FallbackHandler<java.lang.Integer>, but wrongResult() returns java.lang.String;"
                + " allowed: FallbackHandler<java.lang.String>")
        String wrongResult() {
            return "";
        }

        @Fallback(Good.class)
        @Expect("error: @Fallback.value = dev.reknit.weaver.check.cases.FallbackCases$Handlers$Good: is a"
                + " FallbackHandler<java.lang.String>, but notAStage() returns"
                + " java.util.concurrent.CompletionStage<java.lang.String>;"
                + " allowed: FallbackHandler<java.util.concurrent.CompletionStage<java.lang.String>>")
        CompletionStage<String> notAStage() {
            return new CompletableFuture<>();
        }
    }

    static class Kept {
        @Fallback(lastKnownGood = true, maxAge = 10, maxAgeUnit = ChronoUnit.SECONDS, maxWeight = 5)
        String right() {
            return "";
        }

        @Fallback(lastKnownGood = true)
        @Expect("error: @Fallback.lastKnownGood = true: is on a method that returns nothing to cache; remove it")
        void nothing() {}

        @Fallback(lastKnownGood = true, maxAge = -1)
        @Expect("error: @Fallback.maxAge = -1: is out of range; allowed: 0 (any age) or more")
        String age() {
            return "";
        }

        @Fallback(lastKnownGood = true, maxWeight = 0)
        @Expect("error: @Fallback.maxWeight = 0: is out of range; allowed: 1 or more")
        String weight() {
            return "";
        }

        @Fallback(fallbackMethod = "right", maxAge = 1, maxWeight = 2)
        @Expect({
            "warning: @Fallback.maxAge = 1: has no effect without lastKnownGood; write lastKnownGood ="
                    + " true, or remove it",
            "warning: @Fallback.maxWeight = 2: has no effect without lastKnownGood; write"
                    + " lastKnownGood = true, or remove it"
        })
        String off() {
            return "";
        }

        @Fallback(lastKnownGood = true, maxAgeUnit = ChronoUnit.SECONDS)
        @Expect("error: @Fallback.maxAgeUnit = SECONDS: is the unit of the default maxAge = 60; write maxAge as well")
        String unit() {
            return "";
        }
    }
}
