package dev.reknit.runtime;

import dev.reknit.FaultToleranceException;
import dev.reknit.runtime.config.Overrides;
import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.event.Site;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A bean's method whose calls arrive from the interceptor of {@code reknit-microprofile}. The container has already
 * configured the annotations, so Reknit's configuration does not apply. Thread-safe.
 *
 * <p>As the MicroProfile specification requires, the retries of such a method cover interrupts, ignore the deadlines of
 * enclosing calls, and always count {@code maxDuration} from the start of the call. The retries of a woven method
 * differ in these respects.
 *
 * @hidden Internal; not part of the API.
 */
public final class InterceptedMethod implements Guarded {
    private final Method method;
    private final Site site;
    private final boolean asynchronous;
    private final List<Annotation> policies;
    private final Function<FaultToleranceException, RuntimeException> exceptions;
    private final Gate gate;
    private volatile boolean closed;

    /** One call. For an asynchronous method, both the attempts and the fallback return a stage. */
    public interface Call extends Attempt {
        /** Runs the fallback. */
        @Nullable
        Object fallback(Throwable failure) throws Throwable;
    }

    /**
     * Validates the policies of a method.
     *
     * @param policies Reknit's annotations; {@code fallbackMethod} is only the name of the fallback in events
     * @param exceptions replaces the exceptions of these policies before other policies see them
     * @throws IllegalArgumentException if an annotation has an invalid value
     */
    public InterceptedMethod(
            Class<?> bean,
            Method method,
            boolean asynchronous,
            List<Annotation> policies,
            Function<FaultToleranceException, RuntimeException> exceptions) {
        this.method = method;
        // State is kept by site, and must not be shared with policies that are woven into the same method.
        String suffix = PolicyFactories.namesOn(method).isEmpty() ? "" : "[CDI]";
        this.site = new Site(bean, GuardedMethod.describe(method) + suffix);
        this.asynchronous = asynchronous;
        this.policies = List.copyOf(policies);
        this.exceptions = exceptions;
        PlanBuilder.link(this, null, Environment.current(), Overrides.none(method, bean));
        this.gate = Gate.create(new GuardTarget.Found(this), PolicyChain.SLOTS);
    }

    /** Runs a call through the policies, and returns its result or stage. */
    public @Nullable Object call(Call call) {
        try {
            return SharedPath.call(gate, gate.ownChain(null), asynchronous, /* self= */ null, /* key= */ null, call);
        } catch (Throwable outcome) {
            throw Gate.undeclared(outcome);
        }
    }

    /** Stops retries and discards the state, so that the next container starts with closed breakers. */
    public void close() {
        closed = true;
        FastPaths.unregister(gate);
        Environment.current().discard(this);
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public boolean isIntercepted() {
        return true;
    }

    @Override
    public RuntimeException translate(FaultToleranceException own) {
        return exceptions.apply(own);
    }

    @Override
    public Method method() {
        return method;
    }

    @Override
    public Target configuredAs(@Nullable Class<?> type) {
        return Target.of(method, site.owner());
    }

    @Override
    public String name() {
        return method.getName();
    }

    @Override
    public Site site() {
        return site;
    }

    @Override
    public boolean asynchronous() {
        return asynchronous;
    }

    @Override
    public int keyParameter() {
        return -1;
    }

    @Override
    public <A extends Annotation> @Nullable A annotation(Class<A> type) {
        return policies.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElse(null);
    }

    @Override
    public Class<?> bean(@Nullable Class<?> type) {
        return site.owner();
    }

    @Override
    public Set<String> leftToOverrides(@Nullable Class<?> type) {
        return Set.of();
    }

    @Override
    public Invoker body() {
        return (self, arguments) -> callIn(arguments).make();
    }

    @Override
    public List<Answer> answers(String attribute, String name) {
        Invoker fallback = (self, arguments) -> callIn(arguments).fallback((Throwable) arguments[arguments.length - 1]);
        return List.of(new Answer(Throwable.class, fallback));
    }

    /**
     * Returns the call from the arguments that the policies see, which have the same layout as the arguments of a
     * guard.
     */
    private static Call callIn(@Nullable Object[] arguments) {
        return (Call) Objects.requireNonNull(arguments[GuardedLambda.BODY]);
    }

    @Override
    public ResultTest resultTest(String attribute, String name) {
        throw unsupported(attribute);
    }

    @Override
    public Invoker alternate(String attribute, String name) {
        throw unsupported(attribute);
    }

    private IllegalArgumentException unsupported(String attribute) {
        return new IllegalArgumentException(attribute + " on " + site + " needs a woven method");
    }
}
