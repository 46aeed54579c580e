package dev.reknit.runtime;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Results that do their work after the method has returned. The weaver knows them by the declared type; this looks at what is
 * returned where that is said nowhere. Of each gate, the first kinds of results are looked at, so that later calls pay for one
 * comparison at most.
 *
 * @hidden Internal; not part of the API.
 */
public final class LaterWork {
    /** Types that give one element after the other, by their internal names; subtypes are of their kind. */
    public static final List<String> SEQUENCES = List.of(
            "java/util/stream/BaseStream", "java/util/Iterator", "java/util/Spliterator", "kotlin/sequences/Sequence");

    /** Types that stand for work which has begun, or will when it is asked for. As {@link #SEQUENCES}. */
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

    private static final int MOST_LOOKS = 16;

    /** Not volatile: a thread that does not see what another has noted looks once more. */
    private @Nullable Class<?> known;

    private int looks;

    LaterWork() {}

    /** Whether a result is of a class that was not looked at, and is to be. */
    boolean isNew(@Nullable Object result) {
        return result != null && result.getClass() != known && looks < MOST_LOOKS;
    }

    /** What is to be done about a result that is still being worked on; empty for any other, and once it has been said. */
    String cure(Object result, boolean ofGuard) {
        Class<?> type = result.getClass();
        known = type;
        looks++;
        boolean isStage = result instanceof CompletionStage<?>;
        String cure = "";
        if (isAny(type, SEQUENCES)) {
            cure = "return a collection";
        } else if (isStage || isAny(type, TASKS)) {
            cure = !ofGuard
                    ? "declare the result as a CompletionStage"
                    : isStage ? "use Guard.stage" : "make it a CompletionStage, and use Guard.stage";
        }
        if (!cure.isEmpty()) {
            looks = MOST_LOOKS;
        }
        return cure;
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
