package dev.reknit.runtime.state;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The verification mode, which checks the results of change tracking: each rollback against a {@link DeepCopy} from
 * before the call, and each commit against the state that recovery would find. Thread-safe.
 *
 * @hidden Linkage for the testkit and durable objects; not part of the API.
 */
public final class Verification {

    private static final String PROPERTY = "reknit/verify";

    /** The level that the system property sets; null if the property has an invalid value. */
    private static final @Nullable Level OF_PROCESS = parse(System.getProperty(PROPERTY, "false"));

    private static final Map<Environment, Level> OF_TESTS = new ConcurrentHashMap<>();

    /** Whether any environment has verification enabled. If none has, reading this flag is the only cost of a call. */
    private static volatile boolean anywhere = OF_PROCESS != Level.OFF;

    /** How much is checked. */
    public enum Level {
        /** Nothing. */
        OFF,
        /** Commits and rollbacks. */
        ON,
        /**
         * Checks commits and rollbacks, and also disables the full comparison of small states, since that fallback can
         * hide a change that tracking missed.
         */
        STRICT
    }

    private Verification() {}

    private static @Nullable Level parse(String value) {
        return switch (value.strip()) {
            case "false" -> Level.OFF;
            case "true", "" -> Level.ON;
            case "strict" -> Level.STRICT;
            default -> null;
        };
    }

    /** Sets the level of an environment, overriding the system property, until the returned binding is closed. */
    public static synchronized Environment.Binding enable(Environment environment, Level level) {
        OF_TESTS.put(environment, level);
        anywhere = true;
        return () -> disable(environment);
    }

    private static synchronized void disable(Environment environment) {
        OF_TESTS.remove(environment);
        anywhere = OF_PROCESS != Level.OFF || !OF_TESTS.isEmpty();
    }

    /**
     * Returns whether the calls of this thread are verified.
     *
     * @throws IllegalArgumentException if the system property is invalid
     */
    public static boolean isOn() {
        return anywhere && level(Environment.current()) != Level.OFF;
    }

    /**
     * Returns whether small objects of a store may be compared in full to find changes that tracking missed; false at
     * {@link Level#STRICT}.
     */
    public static boolean allowsFallbacks(Environment ofStore) {
        return !anywhere || (level(ofStore) != Level.STRICT && level(Environment.current()) != Level.STRICT);
    }

    private static Level level(Environment environment) {
        Level level = OF_TESTS.getOrDefault(environment, OF_PROCESS);
        if (level == null) {
            throw new IllegalArgumentException("The system property " + PROPERTY + " is \""
                    + System.getProperty(PROPERTY) + "\"; allowed: false, true, strict");
        }
        return level;
    }

    /**
     * Compares a durable object with its stored state. The caller holds the object's lock.
     *
     * @param call names the call that is about to commit
     * @param stored is given the other durable objects that the state refers to, and decodes the fields of the object,
     *     by {@code declaringClass.name}
     * @throws AssertionError if they differ
     */
    public static void checkCommit(
            Object call, Object root, Function<List<Object>, Map<String, @Nullable Object>> stored) {
        CopyComparison.Difference found;
        UndoLog paused = UndoLog.pause();
        try {
            DeepCopy live = new DeepCopy(root, null);
            found = CopyComparison.of(live, new DeepCopy(root, stored.apply(live.durables())), false);
        } finally {
            UndoLog.resume(paused);
        }
        if (found != null) {
            throw failure(
                    call,
                    found.path(),
                    found.path() + " is " + found.actual() + ", but recovery would find " + found.expected(),
                    null);
        }
    }

    /** Copies an object before a call. */
    static DeepCopy copy(Object root) {
        UndoLog paused = UndoLog.pause();
        try {
            return new DeepCopy(root, null);
        } finally {
            UndoLog.resume(paused);
        }
    }

    /** Compares objects with their copies after a rollback; returns null if all are equal. */
    static @Nullable AssertionError checkRollback(Object call, List<DeepCopy> before, @Nullable Throwable cause) {
        for (DeepCopy each : before) {
            CopyComparison.Difference found = CopyComparison.of(copy(each.root()), each, true);
            if (found != null) {
                return failure(
                        call,
                        found.path(),
                        found.path() + " is " + found.actual() + " after the rollback, but was " + found.expected()
                                + " before the call",
                        cause);
            }
        }
        return null;
    }

    /**
     * Creates the error for a call that failed verification. The failure is also reported separately, since the
     * application may catch the error.
     */
    public static AssertionError failure(Object call, String path, String difference, @Nullable Throwable cause) {
        AssertionError failure = new AssertionError(
                "Verification of " + call + " failed: " + difference
                        + ". Change the state only in woven code on the calling thread, or mark the field @Ephemeral"
                        + " if it is not state",
                cause);
        Environment.current().publish(StoreCode.VERIFICATION_FAILED.at(call, path, failure));
        return failure;
    }
}
