package dev.reknit.libraries;

import static dev.reknit.libraries.Mistake.caller;
import static dev.reknit.libraries.Mistake.of;
import static dev.reknit.libraries.Mistake.plain;
import static dev.reknit.libraries.TransactionMistakes.withOutbox;

import java.util.List;
import java.util.stream.Stream;

/** The mistakes in a durable class with {@code @Redundant}, with their remedies. */
final class RedundancyMistakes {
    private static final String STEP = "private int n; Object show() { return n; } @Journaled void step() { n++; } ";
    private static final String RIGHT = data("@Redundant", STEP);
    private static final String COUNTER = "class SelfCounter { int n; } ";

    static final List<Mistake> OF_BUILD = Stream.of(
                    of(
                            "RedundantInterface",
                            plain("@Redundant interface Data { }"),
                            "ERROR|annotate the class that is constructed",
                            "2",
                            RIGHT),
                    of(
                            "RedundantHeir",
                            COUNTER + data("@Redundant", STEP).replace("class Data", "class Data extends SelfCounter"),
                            "ERROR|keep an object of that class in a field instead",
                            "2",
                            COUNTER
                                    + data(
                                            "@Redundant",
                                            "private final SelfCounter counter = new SelfCounter(); Object show() { return counter.n; } @Journaled void step() { counter.n++; }")),
                    of(
                            "RedundantAlone",
                            plain("@Redundant static class Data { }"),
                            "ERROR|annotate it with that, too",
                            "2",
                            RIGHT),
                    of(
                            "RedundantReplicated",
                            data("@Redundant @Replicated", STEP),
                            "ERROR|remove one of the two",
                            "2",
                            RIGHT,
                            data("@Replicated", STEP)),
                    of(
                            "RedundantAttribute",
                            data("@Redundant(maxAttempts = 2)", STEP),
                            "ERROR|is not for classes|remove it",
                            "2",
                            RIGHT),
                    of(
                            "RedundantStrategy",
                            data("@Redundant(strategy = Strategy.ROUND_ROBIN)", STEP),
                            "ERROR|FAILOVER, VOTE",
                            "2",
                            data("@Redundant(strategy = Strategy.FAILOVER)", STEP),
                            data("@Redundant(strategy = Strategy.VOTE, replicas = 3)", STEP)),
                    of(
                            "RedundantStandby",
                            data("@Redundant(strategy = Strategy.VOTE, replicas = 3, standby = Standby.COLD)", STEP),
                            "ERROR|nothing to vote on|HOT",
                            "2",
                            data("@Redundant(strategy = Strategy.VOTE, replicas = 3, standby = Standby.HOT)", STEP)),
                    of(
                            "RedundantRange",
                            data("@Redundant(replicas = 1)", STEP),
                            "ERROR|is out of range|2 to",
                            "2",
                            data("@Redundant(replicas = 2)", STEP)),
                    of(
                            "RedundantField",
                            data("@Redundant", STEP.replace("private ", "")),
                            "ERROR|make it private",
                            "2",
                            RIGHT),
                    of(
                            "RedundantNestmate",
                            RIGHT.replace("data.show()", "data.n"),
                            "ERROR|call a method instead, which may be private",
                            "2",
                            data(
                                    "@Redundant",
                                    "private int n; private Object show() { return n; } @Journaled void step() { n++; }")),
                    of(
                            "RedundantOutbox",
                            withOutbox("@Journaled")
                                    .replace("@Checkpointed", "@Redundant @Checkpointed")
                                    .replace("final dev.reknit", "private final dev.reknit"),
                            "ERROR|keep it in a durable object without replicas",
                            "2",
                            withOutbox("@Journaled")),
                    of(
                            "RedundantNative",
                            data("@Redundant", STEP + "native void beep();"),
                            "ERROR|make it private, and call it from another method",
                            "2",
                            data("@Redundant", STEP + "private native void beep(); void alarm() { beep(); }")),
                    of(
                            "RedundantInjected",
                            "@java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME) @interface Inject { } "
                                    + data("@Redundant", STEP + "@Inject void rate(int rate) { }"),
                            "ERROR|let the constructor take it",
                            "2",
                            data(
                                            "@Redundant",
                                            "private final int rate; Data(int rate) { this.rate = rate; }"
                                                    + STEP.replace("n++", "n += rate"))
                                    .replace("new Data()", "new Data(1)")
                                    .replace("@Checkpointed", "@Checkpointed(recoverFinals = true)")))
            .flatMap(List::stream)
            .toList();

    private RedundancyMistakes() {}

    private static String data(String annotations, String members) {
        return caller("data.step();", members).replace("@Checkpointed", annotations + " @Checkpointed");
    }
}
