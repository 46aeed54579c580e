package dev.reknit.combined;

import dev.reknit.Atomic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The annotations and the signature of one generated method. {@link Source} writes its class. */
record Combination(State state, Kind kind, Timing timing, Results results, StandIn standIn, Other other) {
    /** The state annotation of the method, and that of its class. */
    enum State {
        CHECKPOINTED("", "@Checkpointed"),
        ATOMIC_IN_MEMORY("", "@Atomic"),
        /** An unannotated method of a durable class. */
        DURABLE("@Checkpointed(recoverFinals = true)", ""),
        /** The same, but the method only reads. */
        QUERY("@Checkpointed(recoverFinals = true)", ""),
        JOURNALED("@Checkpointed(recoverFinals = true)", "@Journaled"),
        REPLAYED("@Checkpointed(recoverFinals = true, journal = JournalMode.CALLS)", "@Journaled"),
        ATOMIC("@Checkpointed(recoverFinals = true)", "@Atomic");

        final String onClass;
        final String onMethod;

        State(String onClass, String onMethod) {
            this.onClass = onClass;
            this.onMethod = onMethod;
        }

        boolean isDurable() {
            return !onClass.isEmpty();
        }

        String explicit() {
            return onMethod.isEmpty() ? "@Checkpointed" : onMethod;
        }
    }

    enum Kind {
        BLOCKING,
        STAGE,
        /** Makes its change before it returns the publisher. */
        MONO,
        /** Makes its change once the publisher is subscribed to. */
        LAZY_MONO,
        FLUX,
        SUSPEND
    }

    enum Timing {
        NONE(""),
        RETRY("@Retry(maxRetries = 2)"),
        TIMEOUT("@Timeout(5_000)"),
        RETRY_AND_TIMEOUT("@Retry(maxRetries = 2) @Timeout(5_000)"),
        RESILIENT("@Resilient @Idempotent");

        final String annotations;

        Timing(String annotations) {
            this.annotations = annotations;
        }

        boolean retries() {
            return this != NONE && this != TIMEOUT;
        }

        boolean timesOut() {
            return this != NONE && this != RETRY;
        }
    }

    /** How a failed result is recognized. */
    enum Results {
        NONE,
        CLASSIFIED,
        /** Classified, with {@code rollBackFailedResult}. */
        DECLARED,
        /** By {@code Redundant.accept}. */
        ACCEPTED
    }

    /** The methods that answer if the method fails. They are private and unannotated, unless the name says more. */
    enum StandIn {
        NONE,
        FALLBACK,
        WRITING_FALLBACK,
        ANNOTATED_FALLBACK,
        ALTERNATES,
        PUBLIC_ALTERNATES,
        ANNOTATED_ALTERNATES,
        ATOMIC_ALTERNATES,
        RETRIED_ALTERNATES,
        ALTERNATES_AND_FALLBACK;

        boolean hasFallback() {
            return name().contains("FALLBACK");
        }

        boolean hasWritingFallback() {
            return this == WRITING_FALLBACK || this == ANNOTATED_FALLBACK;
        }

        boolean hasAlternates() {
            return name().contains("ALTERNATES");
        }
    }

    /** A further annotation. */
    enum Other {
        NONE(""),
        BREAKER("@CircuitBreaker(requestVolumeThreshold = 1_000)"),
        RATE_LIMIT("@RateLimit(1_000)"),
        BULKHEAD("@Bulkhead(1)"),
        LOCKED("@Locked(\"call\")"),
        LEADER_ONLY("@LeaderOnly(\"call\")"),
        BACKED_UP("@BackedUp(value = \"FOLDER/files\", to = \"FOLDER/backups\")"),
        HEDGE("@Hedge(delay = 100)"),
        ABANDON("@Timeout(value = 5_000, mode = TimeoutMode.ABANDON)"),
        TRANSACTIONAL("@org.springframework.transaction.annotation.Transactional");

        final String annotation;

        Other(String annotation) {
            this.annotation = annotation;
        }
    }

    private static final List<StandIn> COMMON = List.of(StandIn.NONE, StandIn.FALLBACK, StandIn.ALTERNATES);

    /** Whether the library has the attribute, so that this test can also measure a release without it. */
    private static final boolean CAN_DECLARE = Arrays.stream(Atomic.class.getDeclaredMethods())
            .anyMatch(each -> each.getName().equals("rollBackFailedResult"));

    /**
     * Returns the matrix. Blocking calls get the full product of the policies that repeat, end or replace an attempt.
     * The other policies and kinds are crossed with the common ones.
     */
    static List<Combination> all() {
        List<Combination> all = new ArrayList<>();
        for (State state : State.values()) {
            for (Kind kind : Kind.values()) {
                for (Timing timing : Timing.values()) {
                    for (Results results : Results.values()) {
                        for (StandIn standIn : StandIn.values()) {
                            for (Other other : Other.values()) {
                                all.add(new Combination(state, kind, timing, results, standIn, other));
                            }
                        }
                    }
                }
            }
        }
        all.removeIf(each -> !each.isInMatrix());
        return all;
    }

    private boolean isInMatrix() {
        boolean hasPolicy = timing != Timing.NONE || standIn != StandIn.NONE || other != Other.NONE;
        if (!hasPolicy
                || (standIn == StandIn.ATOMIC_ALTERNATES && state != State.CHECKPOINTED && state != State.JOURNALED)
                || (results == Results.DECLARED && !CAN_DECLARE)
                || (results == Results.ACCEPTED && !standIn.hasAlternates())) {
            return false;
        }
        if (other == Other.NONE) {
            return kind == Kind.BLOCKING || (results == Results.NONE && COMMON.contains(standIn));
        }
        if (other == Other.TRANSACTIONAL) {
            return kind == Kind.BLOCKING && results != Results.DECLARED && COMMON.contains(standIn);
        }
        return kind == Kind.BLOCKING
                && results == (other == Other.BREAKER ? Results.CLASSIFIED : Results.NONE)
                && COMMON.contains(standIn)
                && (timing == Timing.NONE || timing == (other == Other.ABANDON ? Timing.RETRY : Timing.RESILIENT));
    }

    String className() {
        return String.join(
                "_0", state.name(), kind.name(), timing.name(), results.name(), standIn.name(), other.name());
    }

    @Override
    public String toString() {
        return state + " " + kind + " timing=" + timing + " results=" + results + " standIn=" + standIn + " other="
                + other;
    }
}
