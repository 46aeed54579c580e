package dev.reknit.runtime;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Detects results that do their work after the method has returned. The weaver recognizes them by the declared type;
 * this class checks the returned object where that type is too general. Only the first few result classes of a gate are
 * checked, so a later call costs at most one comparison.
 *
 * @hidden Internal; not part of the API.
 */
public final class UnfinishedResults {
    /** The internal names of the types that produce elements lazily. Their subtypes count too. */
    public static final List<String> SEQUENCES = List.of(
            "java/util/stream/BaseStream", "java/util/Iterator", "java/util/Spliterator", "kotlin/sequences/Sequence");

    /** The types that represent running or lazily started work. */
    public static final List<String> TASKS = List.of(
            "java/util/concurrent/Future",
            "java/util/concurrent/Flow$Publisher",
            "org/reactivestreams/Publisher",
            "io/smallrye/mutiny/Uni",
            "io/reactivex/rxjava3/core/SingleSource",
            "io/reactivex/rxjava3/core/MaybeSource",
            "io/reactivex/rxjava3/core/CompletableSource",
            "io/reactivex/rxjava3/core/ObservableSource",
            "io/vertx/core/Future",
            "scala/concurrent/Future",
            "kotlinx/coroutines/Deferred",
            "kotlinx/coroutines/flow/Flow");

    private static final int MAX_CHECKS = 16;

    /** The class that was checked last. Not volatile: a race only repeats a check. */
    private @Nullable Class<?> known;

    private int checks;

    UnfinishedResults() {}

    /** Returns whether a result needs to be checked. */
    boolean isNew(@Nullable Object result) {
        return result != null && result.getClass() != known && checks < MAX_CHECKS;
    }

    /**
     * Checks a result. Returns the suggested fix if the result has pending work, and otherwise "". Once a fix has been
     * returned, {@link #isNew} is always false.
     */
    String fix(Object result, boolean ofGuard) {
        Class<?> type = result.getClass();
        known = type;
        checks++;
        boolean isStage = result instanceof CompletionStage<?>;
        String fix = "";
        if (isAny(type, SEQUENCES)) {
            fix = "return a collection";
        } else if (isStage || isAny(type, TASKS)) {
            fix = !ofGuard
                    ? "declare the result as a CompletionStage"
                    : isStage ? "use Guard.stage" : "make it a CompletionStage, and use Guard.stage";
        }
        if (!fix.isEmpty()) {
            checks = MAX_CHECKS;
        }
        return fix;
    }

    private static boolean isAny(Class<?> type, List<String> names) {
        for (Class<?> each : Supertypes.interfaces(type)) {
            if (names.contains(each.getName().replace('.', '/'))) {
                return true;
            }
        }
        return false;
    }
}
