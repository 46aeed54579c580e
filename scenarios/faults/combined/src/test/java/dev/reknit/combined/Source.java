package dev.reknit.combined;

import dev.reknit.combined.Combination.Kind;
import dev.reknit.combined.Combination.Other;
import dev.reknit.combined.Combination.Results;
import dev.reknit.combined.Combination.StandIn;
import dev.reknit.combined.Combination.State;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes the class of a combination. Each of its methods appends its own name to the state, and then ends as the
 * {@link Script} says.
 */
final class Source {
    static final String PACKAGE = "generated";

    private static final String HEADER = """
            package generated;
            import dev.reknit.*;
            import dev.reknit.combined.Script;
            import dev.reknit.combined.Subject;
            import dev.reknit.preset.Resilient;
            import java.util.*;
            import java.util.concurrent.CompletionStage;
            import reactor.core.publisher.*;
            """;

    /** A pool that fails over from one subject to another. */
    static final String POOL = HEADER + """
            public class Pool implements Subject.Call {
                private final List<Subject.Call> members;
                @Redundant(from = "members", strategy = Strategy.FAILOVER)
                @Idempotent
                private Subject.Call member;

                public Pool(List<Subject.Call> members) { this.members = members; }
                public Object call() throws Exception { return member.call(); }
            }
            """;

    /** The state has a tracked collection, a tracked field and an object that is copied. */
    private static final String CLASS = """
            %s public class %s implements %s {
                %s private final String key;
                private final List<String> lines = new ArrayList<>();
                private String text = "";
                private final StringBuilder copied = new StringBuilder();

                public %2$s(String key) { this.key = key; }
                public String state() { return String.join("", lines) + text + copied; }
                %s public void hold() { Script.hold(); }
                private static boolean isFailed(String result) { return result.equals(Script.FAILED); }
                private static boolean isGood(String result) { return !isFailed(result); }

                private String read(String name) {
                    List<String> scratch = new ArrayList<>(lines);
                    scratch.add(text + copied.length());
                    return name;
                }

                private String change(String name) {
                    switch (Script.part()) {
                        case "COLLECTION" -> lines.add(name);
                        case "FIELD" -> text += name;
                        case "COPY" -> copied.append(name);
                        default -> read(name);
                    }
                    return name;
                }
            %s}
            """;

    private final Combination of;

    private Source(Combination of) {
        this.of = of;
    }

    /** Returns the source of a class that keeps any files under a folder. */
    static String of(Combination of, Path folder) {
        State state = of.state();
        String methods = new Source(of).methods();
        return HEADER
                + CLASS.formatted(
                        state.onClass,
                        of.className(),
                        of.other() == Other.LEADER_ONLY ? "Subject.WithoutResult" : "Subject",
                        state.isDurable() ? "@Key" : "",
                        state.onMethod.equals("@Atomic") ? "@Atomic" : "@Checkpointed",
                        methods.replace("FOLDER", folder.toString().replace('\\', '/')));
    }

    private String methods() {
        StandIn standIn = of.standIn();
        StringBuilder methods = new StringBuilder(attempt(annotations() + " public", "call"));
        if (standIn.hasAlternates()) {
            String modifiers = switch (standIn) {
                case PUBLIC_ALTERNATES -> "public";
                case ANNOTATED_ALTERNATES -> of.state().explicit() + " private";
                case ATOMIC_ALTERNATES -> "@Atomic private";
                case RETRIED_ALTERNATES -> "@Retry(maxRetries = 1) private";
                default -> "private";
            };
            methods.append(attempt(modifiers, "south")).append(attempt(modifiers, "west"));
        }
        if (standIn.hasFallback()) {
            String modifiers =
                    standIn == StandIn.ANNOTATED_FALLBACK ? of.state().explicit() + " private" : "private";
            String value = standIn.hasWritingFallback() ? work("fallback") : "\"fallback\"";
            methods.append(method(modifiers, "fallback", result(value)));
        }
        if (of.kind() == Kind.SUSPEND) {
            methods.append("public Object call() { throw new AssertionError(); }\n");
        }
        return methods.toString();
    }

    private String annotations() {
        Results results = of.results();
        String accept = results == Results.ACCEPTED ? ", accept = \"isGood\"" : "";
        return String.join(
                " ",
                List.of(
                        results == Results.DECLARED
                                ? of.state().explicit() + "(rollBackFailedResult = true)"
                                : of.state().onMethod,
                        of.timing().annotations,
                        of.other().annotation,
                        results == Results.CLASSIFIED || results == Results.DECLARED
                                ? "@Classify(failIf = \"isFailed\")"
                                : "",
                        of.standIn().hasFallback() ? "@Fallback(fallbackMethod = \"fallback\")" : "",
                        of.standIn().hasAlternates()
                                ? "@Redundant(alternates = {\"south\", \"west\"}" + accept + ")"
                                : ""));
    }

    private String attempt(String modifiers, String name) {
        String ended = switch (of.kind()) {
            case MONO -> "Script.later(" + work(name) + ")";
            case LAZY_MONO -> "Mono.just(1).map(value -> " + work(name) + ").flatMap(Script::later)";
            case FLUX -> "Script.later(" + work(name) + ").flux()";
            default -> result("Script.end(" + work(name) + ")");
        };
        return method(modifiers, name, ended);
    }

    private String work(String name) {
        return (of.state() == State.QUERY ? "read" : "change") + "(\"" + name + "\")";
    }

    private String result(String value) {
        return switch (of.kind()) {
            case BLOCKING, SUSPEND -> value;
            case STAGE -> "java.util.concurrent.CompletableFuture.completedFuture(" + value + ")";
            case MONO, LAZY_MONO -> "Mono.just(" + value + ")";
            case FLUX -> "Flux.just(" + value + ")";
        };
    }

    /** A suspend function is written in the form to which Kotlin compiles it. */
    private String method(String modifiers, String name, String result) {
        if (of.other() == Other.LEADER_ONLY) {
            return modifiers + " void " + name + "(int unused) throws Exception { Script.answer(" + result + "); }\n";
        }
        String signature = switch (of.kind()) {
            case BLOCKING -> "String %s()";
            case STAGE -> "CompletionStage<String> %s()";
            case MONO, LAZY_MONO -> "Mono<String> %s()";
            case FLUX -> "Flux<String> %s()";
            case SUSPEND -> "Object %s(kotlin.coroutines.Continuation<? super String> caller)";
        };
        return modifiers + " " + signature.formatted(name) + " throws Exception { return " + result + "; }\n";
    }
}
