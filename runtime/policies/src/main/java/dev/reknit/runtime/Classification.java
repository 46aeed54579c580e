package dev.reknit.runtime;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.ResultRejectedException;
import dev.reknit.RetryAfter;
import dev.reknit.TimeoutException;
import dev.reknit.Verdict;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.time.Nanos;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Classify} and {@link Idempotent} settings of a method. All policies and pools get their {@link Verdict}
 * from here. Immutable.
 *
 * @hidden Internal; not part of the API.
 */
public final class Classification {
    /** For a method without settings. */
    public static final Classification DEFAULT = new Classification();

    /** Long enough for a failure to reach the enclosing calls. It expires because some programs reuse exceptions. */
    private static final long IN_DOUBT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** When calls failed that may have been executed and are not idempotent. Enclosing calls must not repeat them. */
    private static final Map<Throwable, Doubt> IN_DOUBT = Collections.synchronizedMap(new WeakHashMap<>());

    private static volatile boolean anyInDoubt;

    private final Classifier[] classifiers;
    private final OutcomePredicate failIf;
    private final OutcomePredicate retryIf;
    private final boolean causes;
    private final boolean closesDiscarded;
    private final boolean inspectsResults;
    private final Duration maxDelay;
    private final @Nullable Site site;

    /** Null unless it is declared. */
    private final @Nullable Boolean idempotent;

    /** If no classifier of the call recognized the failure, that of an enclosing call may resolve the doubt. */
    private record Doubt(long sinceNanos, boolean recognized) {}

    private Classification() {
        classifiers = new Classifier[0];
        failIf = OutcomePredicate.NONE;
        retryIf = OutcomePredicate.NONE;
        causes = false;
        closesDiscarded = true;
        inspectsResults = false;
        maxDelay = Duration.ZERO;
        site = null;
        idempotent = null;
    }

    private Classification(Guarded method, Classify classify, @Nullable Idempotent declared) {
        site = method.site();
        if (classify.maxRetryAfter() < 0) {
            throw new IllegalArgumentException(
                    "Classify.maxRetryAfter = " + classify.maxRetryAfter() + " on " + site + "; allowed: 0 or more");
        }
        classifiers =
                Arrays.stream(classify.value()).map(Classification::create).toArray(Classifier[]::new);
        failIf = OutcomePredicate.of(method, "failIf", classify.failIf());
        retryIf = OutcomePredicate.of(method, "retryIf", classify.retryIf());
        causes = classify.causes();
        closesDiscarded = classify.closeDiscarded();
        maxDelay = Duration.ofNanos(Nanos.of(classify.maxRetryAfter(), classify.maxRetryAfterUnit()));
        idempotent = declared == null ? null : declared.value();
        Class<?> value = method.valueType();
        inspectsResults = value != Void.class
                && (failIf.inspects(value)
                        || retryIf.inspects(value)
                        || Arrays.stream(classifiers).anyMatch(each -> inspects(each, value)));
    }

    /**
     * Resolves the settings of a method.
     *
     * @throws IllegalArgumentException if a classifier cannot be created, or a predicate does not exist
     */
    public static Classification of(Guarded method, @Nullable Classify classify, @Nullable Idempotent idempotent) {
        if (classify == null && idempotent == null) {
            return DEFAULT;
        }
        return new Classification(
                method, classify != null ? classify : SyntheticAnnotation.of(Classify.class, Map.of()), idempotent);
    }

    private static Classifier create(Class<? extends Classifier> type) {
        Object bean = Environment.instances().find(type);
        if (bean != null) {
            return type.cast(bean);
        }
        OpenPackages.share(type);
        try {
            Constructor<? extends Classifier> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            return constructor.newInstance();
        } catch (ReflectiveOperationException | RuntimeException failure) {
            throw new IllegalArgumentException(
                    "Classify.value = " + type.getName()
                            + " cannot be created; give it a constructor without parameters",
                    failure);
        }
    }

    private static boolean inspects(Classifier classifier, Class<?> value) {
        try {
            return classifier
                                    .getClass()
                                    .getMethod("classifyResult", Object.class)
                                    .getDeclaringClass()
                            != Classifier.class
                    && classifier.inspects(value);
        } catch (NoSuchMethodException obfuscated) {
            return classifier.inspects(value);
        }
    }

    /** Returns whether any result can be other than an answer. */
    public boolean inspectsResults() {
        return inspectsResults;
    }

    /** Classifies the failure if there is one, and otherwise the result. */
    public Verdict verdict(@Nullable Object self, @Nullable Object result, @Nullable Throwable failure) {
        if (failure != null) {
            return ofFailure(self, failure, true);
        }
        Verdict verdict = inspectsResults && result != null ? recognize(self, result, false) : null;
        return verdict == null ? Verdict.ANSWER : verdict;
    }

    /**
     * Classifies the failure of an attempt.
     *
     * @param callee the pool member that was called, or the class of the method
     */
    public Verdict ofAttempt(@Nullable Object self, Throwable failure, Object callee, @Nullable Object[] arguments) {
        return ofFailure(self, failure, true, callee, callee instanceof Class ? self : null, arguments);
    }

    /** Returns whether a classifier or predicate recognizes a failure. */
    public boolean recognizes(@Nullable Object self, Throwable failure) {
        return Causes.of(failure).stream().anyMatch(each -> recognize(self, each, true) != null);
    }

    private Verdict ofFailure(
            @Nullable Object self, Throwable failure, boolean withSuppressed, @Nullable Object... call) {
        Verdict verdict = null;
        Duration hint = Duration.ZERO;
        boolean unsent = false;
        List<Throwable> chain = Causes.of(failure);
        for (Throwable each : chain) {
            verdict = verdict != null ? verdict : ofSingle(self, each);
            hint = hint.isZero() && each instanceof RetryAfter hinted ? hinted.retryAfter() : hint;
            unsent |= Causes.precedesRequest(each);
        }
        verdict = verdict == null ? Verdict.TRANSIENT : verdict;
        verdict = hint.compareTo(verdict.delay()) > 0 ? verdict.after(hint) : verdict;
        if (verdict.repeat() == Repeat.NEVER) {
            return verdict;
        }
        if (anyInDoubt && Causes.reachable(failure).stream().anyMatch(each -> isInDoubt(self, each))) {
            return verdict.with(Repeat.IF_DECLARED_IDEMPOTENT);
        }
        if (verdict.repeat() == Repeat.ALWAYS || (unsent && isFirstConnection(chain, call))) {
            return verdict.with(withSuppressed && wasSentEarlier(self, chain) ? Repeat.IF_IDEMPOTENT : Repeat.ALWAYS);
        }
        return verdict;
    }

    /** A failure to connect proves nothing if the client was reconnecting, or following a redirect. */
    private boolean isFirstConnection(List<Throwable> chain, @Nullable Object[] call) {
        boolean mayBeUnsafe = idempotent == null ? classifiers.length > 0 : !idempotent;
        return chain.stream().noneMatch(Causes::followsRequest) && !(mayBeUnsafe && Redirects.mayPrecede(chain, call));
    }

    /** An inner retry attaches its earlier attempts as suppressed. Libraries attach diagnostics, which say nothing. */
    private boolean wasSentEarlier(@Nullable Object self, List<Throwable> chain) {
        return chain.stream()
                .flatMap(each -> Arrays.stream(each.getSuppressed()))
                .filter(each -> each instanceof TimeoutException
                        || FailureMatcher.isCausedBy(each, IOException.class)
                        || recognizes(self, each))
                .anyMatch(each -> ofFailure(self, each, false).repeat() != Repeat.ALWAYS);
    }

    private @Nullable Verdict ofSingle(@Nullable Object self, Throwable failure) {
        if (failure instanceof AllInstancesFailedException) {
            return Causes.members(failure).stream()
                    .map(each -> ofFailure(self, each, false))
                    .reduce(Classification::combine)
                    .orElse(Verdict.NOT_EXECUTED);
        }
        if (failure instanceof ResultRejectedException rejected && rejected.result() != null) {
            Verdict verdict = recognize(self, rejected.result(), false);
            return verdict == null || verdict.isAnswer() ? null : verdict;
        }
        return recognize(self, failure, true);
    }

    /** A retry must be safe for every member that was called, and can start once the first of them is ready. */
    private static Verdict combine(Verdict one, Verdict other) {
        return new Verdict(
                one.failure() || other.failure(),
                one.repeat().compareTo(other.repeat()) < 0 ? one.repeat() : other.repeat(),
                one.delay().compareTo(other.delay()) < 0 ? one.delay() : other.delay());
    }

    private @Nullable Verdict recognize(@Nullable Object self, Object outcome, boolean thrown) {
        try {
            Verdict verdict = null;
            for (int i = 0; verdict == null && i < classifiers.length; i++) {
                verdict =
                        thrown ? classifiers[i].classify((Throwable) outcome) : classifiers[i].classifyResult(outcome);
            }
            if (verdict != null && verdict.delay().compareTo(maxDelay) > 0) {
                verdict = verdict.after(maxDelay);
            }
            Boolean fails = failIf.test(self, outcome);
            Boolean retries = retryIf.test(self, outcome);
            return fails == null && retries == null
                    ? verdict
                    : override(verdict != null ? verdict : thrown ? Verdict.TRANSIENT : Verdict.ANSWER, fails, retries);
        } catch (Throwable broken) {
            report(broken);
            return null;
        }
    }

    private static Verdict override(Verdict base, @Nullable Boolean fails, @Nullable Boolean retries) {
        boolean failure = fails == null ? base.failure() : fails;
        if (retries == null ? !failure : !retries) {
            return failure ? Verdict.PERMANENT : Verdict.ANSWER;
        }
        return new Verdict(failure, base.repeat() == Repeat.NEVER ? Repeat.IF_IDEMPOTENT : base.repeat(), base.delay());
    }

    /** Returns whether a call may be repeated under a condition. */
    public boolean permits(Repeat repeat, Method method, @Nullable Object[] arguments) {
        return switch (repeat) {
            case NEVER -> false;
            case IF_DECLARED_IDEMPOTENT -> idempotent != null && idempotent;
            case IF_IDEMPOTENT -> idempotent != null ? idempotent : seemsIdempotent(method, arguments);
            case ALWAYS -> true;
        };
    }

    private boolean seemsIdempotent(Method method, @Nullable Object[] arguments) {
        try {
            for (Classifier each : classifiers) {
                if (!each.isIdempotent(method, Collections.unmodifiableList(Arrays.asList(arguments)))) {
                    return false;
                }
            }
            return true;
        } catch (RuntimeException broken) {
            report(broken);
            return false;
        }
    }

    /** Keeps enclosing calls from repeating a call that may have been executed, unless they are declared idempotent. */
    public void markInDoubt(@Nullable Object self, Throwable failure) {
        // One without a stack trace may be a singleton, as in Netty, that unrelated calls throw too.
        if (failure.getStackTrace().length > 0) {
            IN_DOUBT.merge(
                    failure,
                    new Doubt(System.nanoTime(), recognizes(self, failure)),
                    (inner, outer) -> new Doubt(outer.sinceNanos, inner.recognized || outer.recognized));
            anyInDoubt = true;
        }
    }

    private boolean isInDoubt(@Nullable Object self, Throwable failure) {
        Doubt doubt = IN_DOUBT.get(failure);
        return doubt != null
                && System.nanoTime() - doubt.sinceNanos < IN_DOUBT_NANOS
                && (doubt.recognized || !showsNotExecuted(self, failure));
    }

    private boolean showsNotExecuted(@Nullable Object self, Throwable failure) {
        for (Throwable each : Causes.of(failure)) {
            Verdict verdict = recognize(self, each, true);
            if (verdict != null) {
                return verdict.repeat() == Repeat.ALWAYS;
            }
        }
        return false;
    }

    /** Returns whether a policy's lists select a failure. An exhausted pool stands for the failures of its members. */
    public boolean matches(FailureMatcher lists, Throwable failure) {
        if (!causes && !(failure instanceof AllInstancesFailedException)) {
            return lists.matches(failure);
        }
        List<Throwable> chain = causes ? Causes.of(failure) : List.of(failure);
        if (lists.lists(AllInstancesFailedException.class) && lists.matches(chain.get(chain.size() - 1))) {
            return chain.stream().noneMatch(lists::excludes);
        }
        return !excludes(lists, failure) && candidates(failure).stream().anyMatch(lists::matches);
    }

    /** Returns whether a policy's list of exclusions, such as {@code skipOn}, selects a failure. */
    public boolean excludes(FailureMatcher lists, Throwable failure) {
        for (Throwable each : causes ? Causes.of(failure) : List.of(failure)) {
            List<Throwable> members = Causes.members(each);
            if (lists.excludes(each)
                    || (!members.isEmpty() && members.stream().allMatch(one -> excludes(lists, one)))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the exceptions by which a failure can be selected, outermost first. */
    public List<Throwable> candidates(Throwable failure) {
        List<Throwable> found = new ArrayList<>(causes ? Causes.of(failure) : List.of(failure));
        Causes.members(found.get(found.size() - 1)).forEach(each -> found.addAll(candidates(each)));
        return found;
    }

    boolean closesDiscarded() {
        return closesDiscarded;
    }

    /** Returns the {@linkplain Classifier#resource resource} of a result; null for none. */
    @Nullable
    AutoCloseable resource(Object result) {
        AutoCloseable found = null;
        try {
            for (int i = 0; found == null && i < classifiers.length; i++) {
                found = classifiers[i].resource(result);
            }
        } catch (RuntimeException broken) {
            report(broken);
        }
        return found;
    }

    private void report(Throwable broken) {
        Environment.current().publish(RuntimeCode.CLASSIFIER_FAILED.with(site, broken));
    }
}
