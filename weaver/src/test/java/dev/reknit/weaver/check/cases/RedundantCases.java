package dev.reknit.weaver.check.cases;

import dev.reknit.Checkpointed;
import dev.reknit.Idempotent;
import dev.reknit.Probe;
import dev.reknit.Redundant;
import dev.reknit.Standby;
import dev.reknit.Strategy;
import java.io.IOException;
import java.net.URI;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Right and wrong uses of {@link Redundant}. */
final class RedundantCases {
    private RedundantCases() {}

    interface Mirror {}

    static class Http implements Mirror {}

    static class Mirrors extends ArrayList<Http> {}

    static class Above {
        protected List<Mirror> inherited;
    }

    @Idempotent
    static class Fields extends Above {
        private final Mirrors list = new Mirrors();
        private Http[] array;
        private Supplier<Stream<? extends Mirror>> supplier;
        private List<?> anything;
        private static List<Mirror> shared;

        @Redundant(from = "list")
        private Mirror ofList;

        @Redundant(from = "array", strategy = Strategy.ROUND_ROBIN)
        private Mirror ofArray;

        @Redundant(from = "supplier")
        private Mirror ofSupplier;

        @Redundant(from = "stream")
        private Mirror ofStream;

        @Redundant(from = "inherited")
        private Mirror ofInherited;

        @Redundant(from = "anything", ejectAfter = 0, ejectionTime = 1, maxEjectionTime = 1, maxEjectedPercent = 100)
        private Mirror ofAnything;

        @Redundant(from = "shared")
        private static Mirror ofShared;

        @Redundant(
                from = "list",
                strategy = Strategy.VOTE,
                accept = "isGood",
                weight = "weight",
                agree = "same",
                tolerance = 0.5,
                delay = 10,
                timeout = 1,
                timeoutUnit = ChronoUnit.SECONDS)
        private Mirror ofVotes;

        private Stream<Mirror> stream() {
            return Stream.of();
        }

        private boolean isGood(Object result) {
            return true;
        }

        private static Long weight(Http mirror) {
            return 1L;
        }

        protected boolean same(String one, String other) {
            return true;
        }
    }

    interface Probed {
        @Probe(interval = 100, phi = 8)
        URI health();
    }

    interface WronglyProbed {
        @Probe(interval = 0)
        URI health();

        @Probe
        String text();
    }

    @Idempotent
    static class ProbedFields {
        private List<Probed> right;
        private List<WronglyProbed> wrong;

        @Redundant(from = "right")
        private Probed ofRight;

        @Redundant(from = "wrong")
        @Expect({
            "error: @Redundant: @Probe.interval = 0 on health() of"
                    + " dev.reknit.weaver.check.cases.RedundantCases$WronglyProbed is out of range; allowed: 1 or more",
            "error: @Redundant: @Probe on text() of"
                    + " dev.reknit.weaver.check.cases.RedundantCases$WronglyProbed: the method cannot be used as"
                    + " a probe; give it no parameters, and the result boolean, void, InetSocketAddress or URI",
            "error: @Redundant: dev.reknit.weaver.check.cases.RedundantCases$WronglyProbed has 2"
                    + " methods with @Probe; remove all but one"
        })
        private WronglyProbed ofWrong;
    }

    @Idempotent
    static class WrongFields {
        private List<Mirror> mirrors;
        private List<String> names;
        private Stream<Mirror> stream;
        private int[] numbers;
        private String text;

        @Redundant
        @Expect("error: @Redundant.from = \"\": names nothing; name the field or method without parameters"
                + " that supplies the instances; allowed: an Iterable, an array, a Stream (from a method),"
                + " or a Supplier of these")
        private Mirror nothing;

        @Redundant
        @Expect("error: @Redundant: is on the field that holds the instances; move it to a second field, which Reknit"
                + " fills: @Redundant(from = \"instances\") dev.reknit.weaver.check.cases.RedundantCases$Mirror pool")
        private final List<Mirror> instances = List.of();

        @Redundant(from = "mirors")
        @Expect("error: @Redundant.from = \"mirors\": there is no field and no method of that name in"
                + " dev.reknit.weaver.check.cases.RedundantCases$WrongFields or its supertypes;"
                + " perhaps \"mirrors\" was meant;"
                + " allowed: an Iterable, an array, a Stream (from a method), or a Supplier of these")
        private Mirror misspelt;

        @Redundant(from = "itself")
        @Expect("error: @Redundant.from = \"itself\": is the annotated field itself; name the member that"
                + " supplies the instances; allowed: an Iterable, an array, a Stream (from a method), or a"
                + " Supplier of these")
        private Mirror itself;

        @Redundant(from = "names")
        @Expect("error: @Redundant.from = \"names\": gives java.lang.String, but the field is a"
                + " dev.reknit.weaver.check.cases.RedundantCases$Mirror;"
                + " allowed: an Iterable, an array, a Stream (from a method), or a Supplier of these")
        private Mirror elements;

        @Redundant(from = "text")
        @Expect("error: @Redundant.from = \"text\": is a java.lang.String, which gives no instances;"
                + " allowed: an Iterable, an array, a Stream (from a method), or a Supplier of these")
        private Mirror noSource;

        @Redundant(from = "numbers")
        @Expect("error: @Redundant.from = \"numbers\": is a int[], which gives no instances;"
                + " allowed: an Iterable, an array, a Stream (from a method), or a Supplier of these")
        private Mirror primitives;

        @Redundant(from = "stream")
        @Expect("error: @Redundant.from = \"stream\": is a field that holds a Stream, which can be read once only;"
                + " name a method that makes one;"
                + " allowed: an Iterable, an array, a Stream (from a method), or a Supplier of these")
        private Mirror readOnce;

        @Redundant(from = "mirrors")
        @Expect("error: @Redundant.from = \"mirrors\": is not static, but the field is; declare it static;"
                + " allowed: an Iterable, an array, a Stream (from a method), or a Supplier of these")
        private static Mirror ofClass;

        @Redundant(from = "mirrors")
        @Expect({
            "error: @Redundant: the field is a dev.reknit.weaver.check.cases.RedundantCases$Http;"
                    + " declare it as an interface that the instances share",
            "error: @Redundant.from = \"mirrors\": gives dev.reknit.weaver.check.cases.RedundantCases$Mirror,"
                    + " but the field is a dev.reknit.weaver.check.cases.RedundantCases$Http;"
                    + " allowed: an Iterable, an array, a Stream (from a method), or a Supplier of these"
        })
        private Http noInterface;

        @Redundant(from = "mirrors")
        @Expect({
            "error: @Redundant: the field is final, but Reknit fills it; remove final",
            "error: @Redundant: the field is assigned in a constructor or its initializer, but Reknit"
                    + " fills it; remove the assignment"
        })
        private final Mirror constant = new Http();

        @Redundant(from = "mirrors")
        @Expect("error: @Redundant: the field is assigned in set(RedundantCases$Mirror), but Reknit fills"
                + " it; remove the assignment")
        private Mirror assigned;

        @Redundant(from = "given")
        @Expect({
            "error: @Redundant: the field is assigned in its static initializer, but Reknit fills it;"
                    + " remove the assignment"
        })
        private static Mirror initialized = new Http();

        @Redundant(from = "mirrors", alternates = "a")
        @Expect("error: @Redundant.alternates = {\"a\"}: is for methods; on a field, name from instead")
        private Mirror attributes;

        @Redundant(from = "mirrors", strategy = Strategy.VOTE, accept = "isGod", weight = "isGood", agree = "isGood")
        @Expect({
            "error: @Redundant.accept = \"isGod\": there is no method of that name in"
                    + " dev.reknit.weaver.check.cases.RedundantCases$WrongFields or its supertypes;"
                    + " perhaps \"isGood\" was meant; allowed: boolean isGod(result)",
            "error: @Redundant.weight = \"isGood\": has the wrong signature: found boolean"
                    + " isGood(Object); allowed: double isGood(instance)",
            "error: @Redundant.agree = \"isGood\": has the wrong signature: found boolean"
                    + " isGood(Object); allowed: boolean isGood(result, result)"
        })
        private Mirror methods;

        @Redundant(from = "ofAll", accept = "isGood")
        @Expect("error: @Redundant.accept = \"isGood\": is not static, but the field is; declare it static;"
                + " allowed: static boolean isGood(result)")
        private static Mirror ofAllObjects;

        @Redundant(from = "mirrors", agree = "same", tolerance = 1, delay = 1, outlierInterval = 1, outlierCalls = 1)
        @Expect({
            "warning: @Redundant.agree = \"same\": applies only with strategy = VOTE; write that, or remove it",
            "warning: @Redundant.tolerance = 1.0: applies only with strategy = VOTE; write that, or remove it",
            "warning: @Redundant.delay = 1: applies only with strategy = FASTEST or VOTE; write one of"
                    + " these, or remove it",
            "warning: @Redundant.outlierInterval = 1: applies only with outlierFactor; set that,"
                    + " usually to 1.9, or remove it",
            "warning: @Redundant.outlierCalls = 1: applies only with outlierFactor; set that, usually"
                    + " to 1.9, or remove it"
        })
        private Mirror idle;

        @Redundant(
                from = "mirrors",
                strategy = Strategy.VOTE,
                panicPercent = 101,
                slowStart = -1,
                outlierFactor = -1,
                outlierInterval = 0,
                outlierCalls = 0,
                timeout = -1,
                delay = -1,
                tolerance = Double.NaN)
        @Expect({
            "error: @Redundant.panicPercent = 101: is out of range; allowed: 0 to 100",
            "error: @Redundant.slowStart = -1: is out of range; allowed: 0 (none) or more",
            "error: @Redundant.outlierFactor = -1.0: is out of range; allowed: 0 (never) or more",
            "error: @Redundant.outlierInterval = 0: is out of range; allowed: 1 or more",
            "error: @Redundant.outlierCalls = 0: is out of range; allowed: 1 or more",
            "error: @Redundant.timeout = -1: is out of range; allowed: 0 (any time) or more",
            "error: @Redundant.delay = -1: is out of range; allowed: 0 or more",
            "error: @Redundant.tolerance = NaN: is out of range; allowed: 0 or more"
        })
        private Mirror moreRanges;

        @Redundant(from = "mirrors", timeoutUnit = ChronoUnit.SECONDS, delayUnit = ChronoUnit.SECONDS)
        @Expect({
            "warning: @Redundant.timeoutUnit = SECONDS: is the unit of the default timeout = 0; write timeout as well",
            "error: @Redundant.delayUnit = SECONDS: is the unit of the default delay = 100; write delay as well"
        })
        private Mirror moreUnits;

        @Redundant(from = "mirrors", ejectAfter = -1, ejectionTime = 0, maxEjectionTime = -1, maxEjectedPercent = 101)
        @Expect({
            "error: @Redundant.ejectAfter = -1: is out of range; allowed: 0 (never) or more",
            "error: @Redundant.ejectionTime = 0: is out of range; allowed: 1 or more",
            "error: @Redundant.maxEjectionTime = -1: is out of range; allowed: at least ejectionTime, which is 0",
            "error: @Redundant.maxEjectedPercent = 101: is out of range; allowed: 0 to 100"
        })
        private Mirror ranges;

        @Redundant(from = "mirrors", ejectionTimeUnit = ChronoUnit.HOURS)
        @Expect("error: @Redundant.ejectionTimeUnit = HOURS: is the unit of the default ejectionTime = 30000;"
                + " write ejectionTime as well")
        private Mirror unit;

        @Redundant(
                from = "mirrors",
                failOn = {},
                skipOn = IOException.class)
        @Expect("error: @Redundant.failOn = {}: is empty, so the policy never applies; list classes or"
                + " remove it; allowed: one or more classes")
        private Mirror nothingFails;

        @Redundant(from = "mirrors", failOn = IOException.class, skipOn = IOException.class)
        @Expect("error: @Redundant.skipOn = {java.io.IOException}: covers everything in failOn ="
                + " {java.io.IOException} and takes precedence, so the policy never applies; narrow it or"
                + " remove it")
        private Mirror skipsAll;

        static List<Mirror> given() {
            return List.of();
        }

        static List<Mirror> ofAll() {
            return List.of();
        }

        boolean isGood(Object result) {
            return true;
        }

        boolean same(Object one, Object other) {
            return true;
        }

        void set(Mirror mirror) {
            assigned = mirror;
        }
    }

    static class Methods {
        @Redundant(
                alternates = {"viaMirror", "viaCache"},
                accept = "plausible",
                failOn = IOException.class)
        Number rate(String currency) {
            return 1;
        }

        Integer viaMirror(String currency) throws IOException {
            return 1;
        }

        Number viaCache(String currency) {
            return 1;
        }

        static boolean plausible(Number rate) {
            return true;
        }

        @Redundant(alternates = "future", accept = "plausible")
        CompletionStage<Integer> stage() {
            return new CompletableFuture<>();
        }

        CompletableFuture<Integer> future() {
            return new CompletableFuture<>();
        }
    }

    static class ChangingMethods {
        private int count;

        @Checkpointed
        @Redundant(alternates = {"restored", "kept", "reading"})
        int next() {
            return ++count;
        }

        @Checkpointed
        int restored() {
            return ++count;
        }

        int kept() {
            return ++count;
        }

        int reading() {
            return count;
        }
    }

    static class WrongMethods {
        @Redundant
        @Expect("error: @Redundant.alternates = {}: names nothing; name at least one alternative"
                + " implementation; allowed: names of methods with the parameters and the result of nothing()")
        void nothing() {}

        @Redundant(alternates = "viaMirro")
        @Expect("error: @Redundant.alternates = \"viaMirro\": there is no method of that name in"
                + " dev.reknit.weaver.check.cases.RedundantCases$WrongMethods or its supertypes;"
                + " perhaps \"viaMirror\" was meant; allowed: int viaMirro(String)")
        int misspelt(String name) {
            return 1;
        }

        @Redundant(alternates = "viaMirror")
        @Expect("error: @Redundant.alternates = \"viaMirror\": has the wrong signature: found int"
                + " viaMirror(String); allowed: int viaMirror(int)")
        int parameters(int number) {
            return 1;
        }

        @Redundant(alternates = "viaMirror")
        @Expect("error: @Redundant.alternates = \"viaMirror\": viaMirror(String) returns int, not what result(String)"
                + " returns; allowed: long")
        long result(String name) {
            return 1;
        }

        @Redundant(alternates = {"itself", "viaMirror", "viaMirror"})
        @Expect({
            "error: @Redundant.alternates = \"itself\": is the guarded method itself; name another",
            "error: @Redundant.alternates = \"viaMirror\": is named twice, but tried once at most; remove one"
        })
        int itself(String name) {
            return 1;
        }

        @Redundant(alternates = "viaMirror", accept = "fits")
        @Expect({
            "error: @Redundant.alternates = \"viaMirror\": viaMirror(String) is not static, but ofClass(String) is;"
                    + " declare it static",
            "error: @Redundant.accept = \"fits\": is not static, but ofClass(String) is; declare it static;"
                    + " allowed: static boolean fits(int)"
        })
        static int ofClass(String name) {
            return 1;
        }

        @Redundant(alternates = "viaMirror", accept = "fit")
        @Expect("error: @Redundant.accept = \"fit\": there is no method of that name in"
                + " dev.reknit.weaver.check.cases.RedundantCases$WrongMethods or its supertypes; perhaps \"fits\" was meant;"
                + " allowed: boolean fit(int)")
        int accept(String name) {
            return 1;
        }

        @Redundant(
                alternates = "viaMirror",
                from = "x",
                strategy = Strategy.ROUND_ROBIN,
                ejectAfter = 1,
                ejectionTime = 2,
                maxEjectionTime = 3,
                ejectionTimeUnit = ChronoUnit.SECONDS,
                maxEjectedPercent = 4)
        @Expect({
            "error: @Redundant.from = \"x\": is for fields; on a method, name alternates instead, or move the"
                    + " annotation to a field of the instances' interface",
            "error: @Redundant.ejectAfter = 1: is for fields; on a method, name alternates instead",
            "error: @Redundant.ejectionTime = 2: is for fields; on a method, name alternates instead",
            "error: @Redundant.maxEjectionTime = 3: is for fields; on a method, name alternates instead",
            "error: @Redundant.ejectionTimeUnit = SECONDS: is for fields; on a method, name alternates instead",
            "error: @Redundant.maxEjectedPercent = 4: is for fields; on a method, name alternates instead",
            "error: @Redundant.strategy = ROUND_ROBIN: is for fields; a method and its alternates are tried in their"
                    + " order; allowed: FAILOVER"
        })
        int attributes(String name) {
            return 1;
        }

        @Redundant(alternates = "viaMirror", failOn = IOException.class)
        @Expect("warning: @Redundant.failOn = java.io.IOException: is not declared by cannotOccur(String),"
                + " so it occurs only where code throws it undeclared, as with @SneakyThrows; declare it"
                + " with throws, or remove it here")
        int cannotOccur(String name) {
            return 1;
        }

        int viaMirror(String name) {
            return 1;
        }

        boolean fits(int result) {
            return true;
        }
    }

    @Checkpointed
    @Redundant(replicas = 2, standby = Standby.COLD)
    static class Replicas {
        private long count;
    }

    @Redundant
    @Expect("error: @Redundant: is on a class that is not @Checkpointed at class level, so a replica"
            + " could not get the state of another; annotate it with that, too")
    static class NotDurable {}

    @Checkpointed
    @Redundant(strategy = Strategy.VOTE, replicas = 2, standby = Standby.WARM, timeout = 500)
    @Expect({
        "error: @Redundant.timeout = 500: is not for classes, whose replicas are alike and run on"
                + " the caller's thread; remove it",
        "error: @Redundant.standby = WARM: executes no calls, so there is nothing to vote on; allowed: HOT",
        "error: @Redundant.replicas = 2: is out of range; allowed: 3 to 15",
        "error: @Redundant: can be used from outside, but new returns a proxy without state; make it private"
    })
    static class WrongReplicas {
        long count;
    }

    interface Lazy {
        Stream<String> lines();
    }

    static class Limits {
        private List<Lazy> lazy;
        private List<Mirror> all;

        @Redundant(from = "lazy")
        @Expect(
                "warning: @Redundant: does not fail over once lines() has returned its java.util.stream.Stream; return a collection")
        private Lazy streams;

        @Redundant(
                from = "all",
                maxAttempts = -1,
                budget = "b",
                budgetRatio = 2,
                budgetFloor = -1,
                id = "number",
                probe = "number")
        @Expect({
            "error: @Redundant.budgetRatio = 2.0: is out of range; allowed: 0 to 1",
            "error: @Redundant.budgetFloor = -1.0: is out of range; allowed: 0 or more, finite",
            "error: @Redundant.maxAttempts = -1: is out of range; allowed: 0 (all instances) or more",
            "error: @Redundant.id = \"number\": has the wrong signature: found int"
                    + " number(RedundantCases$Mirror); allowed: String number(instance)",
            "error: @Redundant.probe = \"number\": has the wrong signature: found int"
                    + " number(RedundantCases$Mirror); allowed: boolean number(instance)"
        })
        private Mirror wrong;

        @Redundant(from = "all", strategy = Strategy.VOTE, failBack = false, budget = "b", rethrow = true)
        @Expect({
            "warning: @Redundant.failBack = false: applies only with strategy = FAILOVER; remove it",
            "warning: @Redundant.budget = \"b\": has no effect on a vote; remove it",
            "warning: @Redundant.rethrow = true: has no effect on a vote; remove it"
        })
        private Mirror idle;

        int number(Mirror mirror) {
            return 1;
        }
    }
}
