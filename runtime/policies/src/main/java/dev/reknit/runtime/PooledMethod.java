package dev.reknit.runtime;

import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.TicketTransfer;
import dev.reknit.runtime.repeat.AttemptMark;
import dev.reknit.runtime.repeat.FirstAttempts;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A method of a pool's interface. Its calls take the same path as calls of guarded methods: the first attempt needs no
 * {@link Run}, and the same drivers and {@link DeferredResult}s handle the rest. The pool is the only {@link Layer} of
 * such a call. Immutable.
 *
 * <p>A <i>pool</i> is a redundant field, and its <i>members</i> are the instances that it calls. The pool makes the
 * first attempt itself, and continues here with {@link #failed} or {@link #returned} if necessary. Alternatively, it
 * leaves the whole call to {@link #start} or {@link #defer(Supplier)}.
 *
 * @hidden Internal; not part of the API.
 */
public final class PooledMethod implements Guarded {
    /**
     * The tickets of a call whose first attempt was made. The value only has to differ from the special tickets of
     * {@link Admission}.
     */
    private static final long[] ENTERED = {1};

    private final GuardedField field;
    private final Method method;
    private final @Nullable DeferredResult<?> deferred;
    private final PolicyChain chain;
    private final FirstAttempts firstAttempts;

    /** The faults that a test injects; null if there are none. */
    private final FaultInjection.@Nullable MemberFaults faults;

    /**
     * By the class of a member: whether its implementation of the method, or the class that declares that, has
     * {@code @Idempotent(false)}. A default method of an interface does not count.
     */
    private final ClassValue<Boolean> nonIdempotent = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> member) {
            Method implementation = implementationIn(member);
            if (implementation == null || implementation.getDeclaringClass().isInterface()) {
                return false;
            }
            Idempotent declared = MetaAnnotations.by(implementation, Idempotent.class);
            declared = declared != null
                    ? declared
                    : MetaAnnotations.by(implementation.getDeclaringClass(), Idempotent.class);
            return declared != null && !declared.value();
        }
    };

    /** One call. Each attempt invokes a member. */
    public interface Call extends MethodGuard.Call {
        /** Returns the layer that decides on the attempts. */
        Layer around(Run run);

        /** Ends a first attempt whose result is complete and good. Returns false for any other, which needs the layer. */
        boolean tryComplete(@Nullable Object result);

        /** Returns the members, whose own fields must not be closed as discarded results. */
        List<Object> members();
    }

    PooledMethod(GuardedField field, Method method, Environment environment) {
        this.field = field;
        this.method = method;
        this.deferred = DeferredResults.required(method, /* owner= */ null);
        Classification classification = Classification.of(
                this, field.qualifier(Classify.class, method), field.qualifier(Idempotent.class, method));
        this.chain = PolicyChain.ofPool(this, environment, new Plan(List.of(new PoolPolicy()), classification));
        this.firstAttempts = new FirstAttempts(Repeats.nameOf(this), classification.effect());
        if (classification.effect() != FirstAttempts.Effect.NONE) {
            // Calls of this method may not be idempotent, so enclosing retries must track them from now on.
            FastPaths.useMarks();
        }
        this.faults = environment.faultsFor(this, field.type());
    }

    /** Returns whether the pool sends each call to all members, which declares that this is safe. */
    boolean isVote() {
        return field.isVote();
    }

    /** Returns whether a test injects faults into the attempts of this method. */
    public boolean hasFaults() {
        return faults != null;
    }

    /** Returns the invoker for one attempt on a member, with the faults of a test. */
    public Invoker withFaults(String member, Invoker attempt) {
        return faults == null ? attempt : faults.around(member, attempt);
    }

    /**
     * Returns the tracker by which first attempts, which have no run, notify enclosing retries of a call that is not
     * idempotent.
     */
    public FirstAttempts firstAttempts() {
        return firstAttempts;
    }

    /** Invokes a member for a run of this method, as a new attempt. */
    public static @Nullable Object attempt(Run run, Object member, Attempt invocation) throws Throwable {
        try (AttemptMark.Binding marked = run.repeats().beginAttempt(member)) {
            return invocation.make();
        }
    }

    /**
     * Returns whether a run of this method may be sent to another member.
     *
     * @param failure of the member's attempt; null if that is still running
     */
    public static boolean permits(Run run, Repeat condition, Object member, @Nullable Throwable failure) {
        return permits(run, condition, member, /* id= */ "", failure);
    }

    /** Like {@link #permits(Run, Repeat, Object, Throwable)}, with the member's id for the log. */
    public static boolean permits(Run run, Repeat condition, Object member, String id, @Nullable Throwable failure) {
        return run.repeats().permits(condition, member, id, failure);
    }

    /** Returns whether a method's work continues after the method has returned. */
    public static boolean isAsynchronous(Method method) {
        return returnsStage(method) || DeferredResults.of(method) != null;
    }

    private static boolean returnsStage(Method method) {
        Class<?> result = method.getReturnType();
        return result == CompletionStage.class || result == CompletableFuture.class || result == Future.class;
    }

    /** Returns whether the class of a member declares that its implementation is not idempotent. */
    public boolean isNonIdempotentIn(Class<?> member) {
        return nonIdempotent.get(member);
    }

    /** Returns whether a guarded method is the one that the pool calls in a member, and so is a whole attempt. */
    boolean isImplementedBy(Class<?> member, Method guarded) {
        if (Proxy.isProxyClass(member)) {
            return guarded.equals(method); // The proxy applies the annotations of the interface.
        }
        if (member.isHidden() && guarded.isSynthetic()) {
            // The class of a lambda does not name its body, which is certain to be guarded only by this declaration.
            Idempotent declared = AnnotationLookup.of(method).annotation(Idempotent.class);
            return declared != null && !declared.value() && member.isNestmateOf(guarded.getDeclaringClass());
        }
        Method implementation = implementationIn(member);
        if (implementation == null || !implementation.isBridge()) {
            return guarded.equals(implementation);
        }
        // A bridge does not name its target, which is certain only if the class has no other method with that name.
        return List.of(guarded)
                .equals(Arrays.stream(implementation.getDeclaringClass().getDeclaredMethods())
                        .filter(each -> !each.isBridge() && each.getName().equals(method.getName()))
                        .toList());
    }

    /** Returns the implementation of the method in the class of a member; null if it cannot be read. */
    private @Nullable Method implementationIn(Class<?> member) {
        try {
            return GeneratedClasses.bean(member).getMethod(method.getName(), method.getParameterTypes());
        } catch (NoSuchMethodException | LinkageError unknown) {
            return null;
        }
    }

    /** Returns the classification settings. */
    public Classification classification() {
        return chain.plan().classification();
    }

    /** Returns the {@linkplain #deferred deferred} result, which makes a new call each time its work is requested. */
    public Object defer(Supplier<Call> calls) {
        if (deferred instanceof SuspendFunction function) {
            // A suspend function is called only once, and its adapter needs the continuation among the arguments.
            Call only = calls.get();
            return deferWith(function.calledWith(only.arguments()), () -> only);
        }
        return deferWith(Objects.requireNonNull(deferred), calls);
    }

    /**
     * Creates the deferred result. For each request of its work, the adapter passes {@code work}, which starts an
     * attempt's result, and {@code rest}, which finds the work that continues after a value.
     */
    private <T> T deferWith(DeferredResult<T> adapter, Supplier<Call> calls) {
        return adapter.defer(DeferredCall.withContext(new DeferredResult.Call<T>() {
            @Override
            public CompletableFuture<@Nullable Object> make(Function<? super T, ? extends CompletionStage<?>> work) {
                return make(work, value -> null);
            }

            @Override
            @SuppressWarnings("unchecked") // AttemptStages checks the type.
            public CompletableFuture<@Nullable Object> make(
                    Function<? super T, ? extends CompletionStage<?>> work,
                    Function<Object, @Nullable CompletableFuture<?>> rest) {
                Call call = calls.get();
                return new DeferredCall(chain, adapter, call.self(), call.arguments(), call)
                        .make((Function<Object, ? extends CompletionStage<?>>) work, rest);
            }
        }));
    }

    /**
     * Makes a call whose layer must act before the first attempt. As in woven code, a {@link SlowPathSignal} takes the
     * place of a failure, and leads to the layer.
     */
    public @Nullable Object start(Call call) throws Throwable {
        return SharedPath.failed(
                new Run(chain, call.self(), call.arguments(), /* tickets= */ null, call, /* timedFor= */ 0),
                asynchronous(),
                SlowPathSignal.TAKEN,
                call);
    }

    /** Continues a call whose first attempt threw. */
    public @Nullable Object failed(Call call, Throwable failure) throws Throwable {
        return SharedPath.failed(
                new Run(chain, call.self(), call.arguments(), ENTERED, call, /* timedFor= */ 0),
                asynchronous(),
                failure,
                call);
    }

    /** Continues a call whose first attempt returned a pending stage or a failed result. */
    public @Nullable Object returned(Call call, @Nullable Object result) throws Throwable {
        return SharedPath.returned(chain, asynchronous(), ENTERED, result, call.self(), /* key= */ null, call);
    }

    /** Returns the overloads of a predicate that {@code @Classify} names. */
    List<OutcomePredicate.Overload> predicates(String name) {
        return field.predicates(name, method);
    }

    // ---- the method as a Guarded

    @Override
    public Method method() {
        return method;
    }

    @Override
    public Target configuredAs(@Nullable Class<?> type) {
        return Target.ofField(site().owner(), site().member());
    }

    @Override
    public String name() {
        return method.getName();
    }

    @Override
    public Site site() {
        return field.site();
    }

    @Override
    public boolean asynchronous() {
        return deferred != null || returnsStage(method);
    }

    @Override
    public @Nullable DeferredResult<?> deferred() {
        return deferred;
    }

    @Override
    public Class<?> valueType() {
        return GuardedMethod.valueType(method, asynchronous());
    }

    @Override
    public int keyParameter() {
        return GuardedMethod.findKey(method);
    }

    @Override
    public <A extends Annotation> @Nullable A annotation(Class<A> type) {
        return method.getAnnotation(type);
    }

    @Override
    public boolean isPooled() {
        return true;
    }

    @Override
    public Class<?> bean(@Nullable Class<?> type) {
        return site().owner();
    }

    @Override
    public Set<String> leftToOverrides(@Nullable Class<?> type) {
        return Set.of();
    }

    @Override
    public Invoker body() {
        throw onlyForMethods("a body");
    }

    @Override
    public ResultTest resultTest(String attribute, String name) {
        throw onlyForMethods(attribute);
    }

    @Override
    public Invoker alternate(String attribute, String name) {
        throw onlyForMethods(attribute);
    }

    @Override
    public List<Answer> answers(String attribute, String name) {
        throw onlyForMethods(attribute);
    }

    private IllegalArgumentException onlyForMethods(String feature) {
        return new IllegalArgumentException(site() + " is a pool, and only a method can have " + feature);
    }

    /** Takes the layer from the call, since each object of the class has its own members. */
    private static final class PoolPolicy implements Policy {
        @Override
        public String name() {
            return "Redundant";
        }

        @Override
        public Admission admission() {
            return Admission.ASK_LAYER;
        }

        @Override
        public TicketTransfer transfer() {
            return TicketTransfer.PLAIN;
        }

        @Override
        public Layer around(Run run, long ticket) {
            return Objects.requireNonNull(run.attempts().poolCall()).around(run);
        }
    }
}
