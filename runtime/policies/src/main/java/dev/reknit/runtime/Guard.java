package dev.reknit.runtime;

import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Configured;
import dev.reknit.Idempotent;
import dev.reknit.runtime.config.GuardNames;
import dev.reknit.runtime.config.Policies;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.Internal;
import java.lang.StackWalker.Option;
import java.lang.annotation.Annotation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies policies to lambdas, without weaving.
 *
 * <pre>{@code
 * private static final Guard PRICES = Guard.of("prices",
 *         policy(Retry.class).with(Retry::maxRetries, 5).with(Retry::delay, 100),
 *         policy(Fallback.class).answer(Fallback::fallbackMethod, failure -> Price.UNKNOWN));
 *
 * Price price = PRICES.call(() -> client.fetch(article));
 * CompletionStage<Price> later = PRICES.stage(() -> client.fetchAsync(article));
 * }</pre>
 *
 * <p>A guard behaves like a woven static method of the class that created it, with the same order, defaults and events.
 * Guards with the same class and name share their state, such as a breaker; use different names to separate them.
 *
 * <p>A call that succeeds at once allocates nothing but its lambda. Immutable and thread-safe.
 */
public final class Guard {
    /** The gate of blocking calls. */
    private final Gate calls;

    /** The gate of asynchronous calls. */
    private final Gate stages;

    private final Site site;

    private Guard(Site site, GuardedLambda blocking, GuardedLambda asynchronous) {
        this.site = site;
        calls = Gate.create(blocking, PolicyChain.SLOTS);
        stages = Gate.create(asynchronous, PolicyChain.SLOTS);
    }

    /**
     * Guarded code that returns a result.
     *
     * @param <T> the result
     * @param <X> the checked exceptions
     */
    @FunctionalInterface
    public interface Body<T extends @Nullable Object, X extends Exception> extends Attempt {
        /** Runs one attempt. */
        @Override
        T make() throws X;
    }

    /**
     * Guarded code without a result.
     *
     * @param <X> the checked exceptions
     */
    @FunctionalInterface
    public interface Action<X extends Exception> {
        /** Runs one attempt. */
        void make() throws X;
    }

    /**
     * Returns a policy with the defaults of its annotation, for {@link #of}. {@link dev.reknit.preset.Resilient} stands
     * for those of its parts that the guard does not have otherwise.
     */
    public static <A extends Annotation> PolicySettings<A> policy(Class<A> annotation) {
        return PolicySettings.of(annotation);
    }

    /** Returns a policy with the values of an existing annotation, for {@link #of}. */
    public static <A extends Annotation> PolicySettings<A> policy(A annotation) {
        return PolicySettings.of(annotation);
    }

    /** Sets the {@linkplain Classify classification} for the policies passed to {@link #of} with it. */
    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only read.
    public static PolicySettings<Classify> classify(Class<? extends Classifier>... classifiers) {
        return policy(Classify.class).with(Classify::value, classifiers);
    }

    /** Declares whether the calls of a guard are {@link Idempotent}; pass it to {@link #of}. */
    public static PolicySettings<Idempotent> idempotent(boolean idempotent) {
        return policy(Idempotent.class).set("value", idempotent); // A method reference would slow the first call.
    }

    /** Selects a {@linkplain Configured named configuration} for the policies passed to {@link #of} with it. */
    public static PolicySettings<Configured> configured(String name) {
        return policy(Configured.class).with(Configured::value, name);
    }

    /**
     * Creates a guard that belongs to the calling class.
     *
     * @param name identifies the guard in messages, events and configuration, like a method name
     * @param policies in any order; they nest in the standard order
     * @throws IllegalArgumentException if a policy is unknown or is given twice, a value is not allowed, or
     *     {@code Resilient} comes without {@link #idempotent}; the message says which
     */
    public static Guard of(String name, PolicySettings<?>... policies) {
        return of(stack().getCallerClass(), name, policies);
    }

    /** Creates a guard that belongs to the given class; see {@link #of(String, PolicySettings...)}. */
    public static Guard of(Class<?> owner, String name, PolicySettings<?>... policies) {
        return create(new Site(owner, name), List.of(policies), /* ordered= */ false, /* validates= */ true);
    }

    /** Creates a guard that its first call validates, so that the policies which settings disable get no meters. */
    @Internal
    public static Guard unvalidated(Class<?> owner, String name, PolicySettings<?>... policies) {
        return create(new Site(owner, name), List.of(policies), /* ordered= */ false, /* validates= */ false);
    }

    /** Creates a guard like {@link #of}, with its policies in the given order, outermost first. */
    public static Guard inOrder(String name, PolicySettings<?>... outermostFirst) {
        Site site = new Site(stack().getCallerClass(), name);
        return create(site, List.of(outermostFirst), /* ordered= */ true, /* validates= */ true);
    }

    /**
     * Applies the policies of an annotated interface to an implementation that is not woven, such as a client that
     * Feign or Retrofit has generated.
     *
     * <pre>{@code
     * Stock stock = Guard.client(Stock.class, Feign.builder().target(Stock.class, url));
     * }</pre>
     *
     * <p>All clients of one interface share the state of its policies. Default methods run on the returned proxy, so
     * their calls are guarded.
     *
     * @return a thread-safe proxy that passes each attempt to the client
     * @throws IllegalArgumentException if the type is not an interface, has no policy, is in a package that is not
     *     open to the runtime, or has a {@code Resilient} method that shows no request and is not declared
     *     {@link Idempotent}
     */
    public static <T> T client(Class<T> type, T client) {
        return GuardedClient.of(type, client);
    }

    private static StackWalker stack() {
        return StackWalker.getInstance(Option.RETAIN_CLASS_REFERENCE);
    }

    private static Guard create(Site site, List<PolicySettings<?>> policies, boolean ordered, boolean validates) {
        try {
            checkPolicyTypes(policies);
            GuardedLambda blocking = new GuardedLambda(site, /* asynchronous= */ false, policies, ordered);
            GuardedLambda asynchronous = new GuardedLambda(site, /* asynchronous= */ true, policies, ordered);
            // Validates the policies as written. The configuration is applied at the first call, as for a method.
            if (validates) {
                PlanBuilder.link(blocking, null, Environment.current(), null);
                PlanBuilder.link(asynchronous, null, Environment.current(), null);
            }
            GuardNames.add(site.owner(), site.member(), blocking.names());
            if (PlanBuilder.needsDeclaration(blocking, /* receiverClass= */ null)) {
                throw new IllegalArgumentException("Resilient may repeat a call that has taken effect; add"
                        + " Guard.idempotent(true) for reads and other calls that are safe to repeat, or"
                        + " Guard.idempotent(false) if one of the calls is a write");
            }
            return new Guard(site, blocking, asynchronous);
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException("Guard " + site + ": " + wrong.getMessage(), wrong);
        }
    }

    private static void checkPolicyTypes(List<PolicySettings<?>> policies) {
        Set<Class<?>> seen = new HashSet<>();
        for (PolicySettings<?> each : policies) {
            if (!PolicyFactories.isPolicy(each.type())
                    && !each.isResilient()
                    && each.type() != Configured.class
                    && !Policies.QUALIFIERS.contains(each.type())) {
                List<Class<? extends Annotation>> known = PolicyFactories.annotations();
                throw new IllegalArgumentException(
                        "@" + each.type().getSimpleName() + " is not a call policy; allowed: "
                                + known.stream().map(Class::getSimpleName).collect(Collectors.joining(", ")));
            }
            if (!seen.add(each.type())) {
                throw new IllegalArgumentException(
                        each.type().getSimpleName() + " is given twice; allowed: each policy once");
            }
        }
    }

    /**
     * Calls the body with this guard's policies.
     *
     * @throws X the exception of the last attempt, unwrapped
     */
    public <T extends @Nullable Object, X extends Exception> T call(Body<T, X> body) throws X {
        return call(null, body);
    }

    /**
     * Calls the body with a key, for policies with {@code scope = KEY}.
     *
     * @param key null for none
     * @throws X the exception of the last attempt, unwrapped
     */
    @SuppressWarnings({"unchecked", "NullAway"}) // The result comes from the body or from its fallback.
    public <T extends @Nullable Object, X extends Exception> T call(@Nullable Object key, Body<T, X> body) throws X {
        try {
            Object result =
                    SharedPath.call(calls, calls.ownChain(null), /* staged= */ false, /* self= */ null, key, body);
            // Reports a result with unfinished work, such as a future, which the policies have not guarded.
            calls.checkResult(null, result);
            return (T) result;
        } catch (Throwable outcome) {
            throw Gate.undeclared(outcome);
        }
    }

    /**
     * Runs the action with this guard's policies.
     *
     * @throws X the exception of the last attempt, unwrapped
     */
    @SuppressWarnings("NullAway") // NullAway does not understand nullable type arguments.
    public <X extends Exception> void run(Action<X> action) throws X {
        call(null, new OfAction<>(action));
    }

    private record OfAction<X extends Exception>(Action<X> action) implements Body<@Nullable Object, X> {
        @Override
        @SuppressWarnings("NullAway") // NullAway does not understand nullable type arguments.
        public @Nullable Object make() throws X {
            action.make();
            return null;
        }
    }

    /**
     * Calls an asynchronous body, and guards it until its stage completes. An exception of the body fails the returned
     * stage.
     */
    public <T extends @Nullable Object> CompletionStage<T> stage(Body<? extends CompletionStage<T>, ?> body) {
        return stage(null, body);
    }

    /** As {@link #stage(Body)}, for a key. */
    @SuppressWarnings({"unchecked", "NullAway"}) // The result is null only if the body returned null.
    public <T extends @Nullable Object> CompletionStage<T> stage(
            @Nullable Object key, Body<? extends CompletionStage<T>, ?> body) {
        return (CompletionStage<T>) callStage(key, body);
    }

    @Nullable
    Object callStage(@Nullable Object key, Attempt body) {
        try {
            return SharedPath.call(stages, stages.ownChain(null), /* staged= */ true, /* self= */ null, key, body);
        } catch (Throwable unguarded) {
            // Like a woven method without a plan, the guard passes the exception on.
            throw Gate.undeclared(unguarded);
        }
    }

    /** Wraps a task in this guard. */
    public <T extends @Nullable Object> Callable<T> around(Callable<T> task) {
        Body<T, Exception> body = task::call;
        return () -> call(null, body);
    }

    @Override
    public String toString() {
        return "Guard[" + site + "]";
    }
}
