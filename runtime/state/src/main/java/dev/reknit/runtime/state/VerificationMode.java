package dev.reknit.runtime.state;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.codecs.Libraries;
import dev.reknit.runtime.state.fields.EphemeralSetting;
import dev.reknit.runtime.state.verify.CopyComparison;
import dev.reknit.runtime.state.verify.DeepCopy;
import dev.reknit.runtime.state.verify.LostTransients;
import dev.reknit.runtime.state.verify.RollbackTrial;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The verification mode, which checks the results of change tracking: each rollback against a {@link DeepCopy} from
 * before the call, and each commit against the state that recovery would find. Thread-safe.
 *
 * @hidden Linkage for the testkit and durable objects; not part of the API.
 */
public final class VerificationMode {

    private static final String PROPERTY = "reknit/verify";

    private static final String UNTRACKED_REMEDY =
            ". Change the state only in woven code on the calling thread, or mark the field @Ephemeral if it is not state";

    /** The level that the system property sets; null if the property has an invalid value. */
    private static final @Nullable Level PROCESS_LEVEL = parse(System.getProperty(PROPERTY, "false"));

    /** The levels that {@link #enable} has set, by environment. */
    private static final Map<Environment, Level> LEVEL_OVERRIDES = new ConcurrentHashMap<>();

    /** Whether any environment is verified, or any trial runs. If not, reading this flag is the only cost of a call. */
    static volatile boolean isEnabledAnywhere = PROCESS_LEVEL != Level.OFF;

    /** The number of running {@link RollbackTrial}s. */
    @GuardedBy("VerificationMode.class")
    private static int trials;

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

    private VerificationMode() {}

    private static @Nullable Level parse(String value) {
        return switch (value.strip()) {
            case "false" -> Level.OFF;
            case "true", "" -> Level.ON;
            case "strict" -> Level.STRICT;
            default -> null;
        };
    }

    // ---- the level

    /** Sets the level of an environment, overriding the system property, until the returned binding is closed. */
    public static synchronized Environment.Binding enable(Environment environment, Level level) {
        LEVEL_OVERRIDES.put(environment, level);
        isEnabledAnywhere = true;
        return () -> disable(environment);
    }

    private static synchronized void disable(Environment environment) {
        LEVEL_OVERRIDES.remove(environment);
        countTrial(0);
    }

    private static synchronized void countTrial(int change) {
        trials += change;
        isEnabledAnywhere = PROCESS_LEVEL != Level.OFF || !LEVEL_OVERRIDES.isEmpty() || trials > 0;
    }

    /**
     * Returns whether the calls of this thread are verified.
     *
     * @throws IllegalArgumentException if the system property is invalid
     */
    public static boolean isOn() {
        return isEnabledAnywhere && level(Environment.current()) != Level.OFF;
    }

    /**
     * Returns whether small objects of a store may be compared in full to find changes that tracking missed; false at
     * {@link Level#STRICT}, and in a {@linkplain #beginRollbackTrial trial}.
     */
    public static boolean allowsFallbacks(Environment ofStore) {
        return !isEnabledAnywhere
                || (level(ofStore) != Level.STRICT
                        && level(Environment.current()) != Level.STRICT
                        && RollbackTrial.of(UndoLog.ofThread()) == null);
    }

    private static Level level(Environment environment) {
        Level level = LEVEL_OVERRIDES.getOrDefault(environment, PROCESS_LEVEL);
        if (level == null) {
            throw new IllegalArgumentException("The system property " + PROPERTY + " is \""
                    + System.getProperty(PROPERTY) + "\"; allowed: false, true, strict");
        }
        return level;
    }

    // ---- commits and recovery

    /**
     * The decoded state of a durable object.
     *
     * @param fields the fields of the object itself, by {@code declaringClass.name}
     * @param numbers the numbers of the decoded objects, by identity
     */
    public record Decoded(Map<String, @Nullable Object> fields, Map<Object, Long> numbers) {}

    /**
     * Returns the transient fields that the constructor of a durable object has left unset, for {@link #checkCommit}.
     */
    public static Set<Field> unsetTransients(Object constructed) {
        return LostTransients.unsetIn(copy(constructed));
    }

    /**
     * Compares a durable object with its stored state. The caller holds the object's lock.
     *
     * @param call names the call that is about to commit
     * @param numbers returns the number under which a live object is stored, or 0
     * @param unset the result of {@link #unsetTransients}
     * @param stored is given the other durable objects that the state refers to, and decodes the state
     * @throws AssertionError if they differ
     */
    public static void checkCommit(
            Object call,
            Object root,
            ToLongFunction<Object> numbers,
            Set<Field> unset,
            Function<List<Object>, Decoded> stored) {
        CopyComparison.Difference found;
        UndoLog paused = UndoLog.pause();
        try {
            DeepCopy live = new DeepCopy(root, null, numbers); // With the live fields, not decoded ones.
            Decoded decoded = stored.apply(live.durables());
            found = CopyComparison.ofRestart(
                    live,
                    new DeepCopy(root, decoded.fields, each -> decoded.numbers.getOrDefault(each, 0L)),
                    new LostTransients(live, unset));
        } finally {
            UndoLog.resume(paused);
        }
        if (found != null) {
            Field lost = found.lost();
            throw lost != null ? transientLost(call, found.path(), lost) : valueNotStored(call, found);
        }
    }

    private static AssertionError transientLost(Object call, String path, Field field) {
        Class<?> owner = field.getDeclaringClass();
        String remedy = Libraries.isLibrary(owner)
                ? "Remove transient to save it, or mark it @Ephemeral if it may be lost. In a library, "
                        + EphemeralSetting.advice(owner.getName(), field.getName())
                : "Remove transient to save it, set it in an @AfterRecovery method of " + owner.getSimpleName()
                        + ", or mark it @Ephemeral if it may be lost";
        return failure(call, path, path + " is transient, and would be unset after recovery. " + remedy, null);
    }

    private static AssertionError valueNotStored(Object call, CopyComparison.Difference found) {
        String formRemedy = found.form() == null
                ? ""
                : ". If the serialized form of " + found.form()
                        + " omits the value, write it there, or keep it in a field of your own";
        return failure(
                call,
                found.path(),
                found.path() + " is " + found.actual() + ", but recovery would find " + found.expected()
                        + UNTRACKED_REMEDY + formRemedy,
                null);
    }

    /** Returns whether the object that a constructor has assigned to a final field has the saved contents. */
    public static boolean isSame(Object constructed, Object saved) {
        return constructed == saved || CopyComparison.of(copy(constructed), copy(saved), /* inPlace= */ false) == null;
    }

    /** Copies an object, and returns a test for whether its contents differ from that copy. */
    public static BooleanSupplier watch(Object object) {
        DeepCopy before = copy(object);
        return () -> CopyComparison.of(copy(object), before, /* inPlace= */ false) != null;
    }

    // ---- rollbacks

    /**
     * Begins to fail this thread's calls at their ends, and to compare their state after the rollback.
     *
     * @return ends that trial, given the exception of the tested code or null. It throws an {@link AssertionError}
     *     unless a call was rolled back exactly
     * @throws IllegalStateException if the thread is in a trial already
     */
    public static Consumer<@Nullable Throwable> beginRollbackTrial() {
        RollbackTrial trial = RollbackTrial.begin(UndoLog.ofThread());
        countTrial(1);
        return thrown -> {
            countTrial(-1);
            trial.end(thrown);
        };
    }

    /** Copies an object before a call. */
    static DeepCopy copy(Object root) {
        UndoLog paused = UndoLog.pause();
        try {
            return new DeepCopy(root);
        } finally {
            UndoLog.resume(paused);
        }
    }

    /** Compares objects with their copies after a rollback; returns null if all are equal. */
    static @Nullable AssertionError checkRollback(Object call, List<DeepCopy> before, @Nullable Throwable cause) {
        for (DeepCopy each : before) {
            CopyComparison.Difference found = CopyComparison.of(copy(each.root()), each, /* inPlace= */ true);
            if (found != null) {
                return failure(
                        call,
                        found.path(),
                        found.path() + " is " + found.actual() + " after the rollback, but was " + found.expected()
                                + " before the call" + UNTRACKED_REMEDY,
                        cause);
            }
        }
        return null;
    }

    /**
     * Creates the error for a call that failed verification, and also reports it, since the application may catch the
     * error.
     *
     * @param difference the difference and its remedy
     */
    public static AssertionError failure(Object call, String path, String difference, @Nullable Throwable cause) {
        AssertionError failure = new AssertionError("Verification of " + call + " failed: " + difference, cause);
        Environment.current().publish(StoreCode.VERIFICATION_FAILED.at(call, path, failure));
        return failure;
    }
}
