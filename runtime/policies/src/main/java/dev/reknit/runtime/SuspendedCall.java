package dev.reknit.runtime;

import dev.reknit.runtime.internal.AdmissionStack;
import dev.reknit.runtime.internal.AdmittedAttempt;
import dev.reknit.runtime.repeat.AttemptMark;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One invocation of a suspend function: an attempt, an alternate or a fallback. The function's code runs in slices on
 * any thread, so this object holds the state that blocking attempts keep in thread-locals, and {@linkplain #enter
 * restores that state} for each slice. One thread sets up this object, which does not change once the invocation has
 * started.
 *
 * @hidden Internal; not part of the API.
 */
public final class SuspendedCall {
    private static final ThreadLocal<@Nullable SuspendedCall> CURRENT = new ThreadLocal<>();

    private final Method method;
    private final Class<?> valueType;
    private final Invoker invoker;
    private final @Nullable Object self;
    private final @Nullable Object[] arguments;
    private final @Nullable SuspendedCall enclosing;
    private final Environment environment = Environment.current();
    private final Deadline deadline = Deadline.current();
    private final AttemptMark mark = AttemptMark.current();
    private final AdmittedAttempt[] admitted = AdmissionStack.capture();

    /** The resources, outermost first, beginning with the resources of the enclosing attempts. */
    private final List<Resource> resources;

    /** Something that a policy holds for an attempt, such as a lock. */
    public interface Resource {
        /** Binds this resource to the current thread for one slice. */
        Environment.Binding enter();

        /**
         * Marks this resource as in use until the returned binding is closed, from any thread. Runs {@code cancel} if
         * the resource is lost.
         */
        Environment.Binding use(Runnable cancel);
    }

    SuspendedCall(
            Method method,
            Class<?> valueType,
            Invoker invoker,
            @Nullable Object self,
            @Nullable Object[] arguments,
            @Nullable SuspendedCall enclosing) {
        this.method = method;
        this.valueType = valueType;
        this.invoker = invoker;
        this.self = self;
        this.arguments = arguments;
        this.enclosing = enclosing;
        this.resources = enclosing == null ? new ArrayList<>() : new ArrayList<>(enclosing.resources);
    }

    /** Returns the attempt within which a call was made; null if there is none. */
    static @Nullable SuspendedCall around(Run run) {
        return run.method().deferred() instanceof SuspendFunction function
                ? function.enclosing(run.arguments())
                : CURRENT.get();
    }

    /**
     * Returns whether this invocation is an attempt of the given call, or runs within such an attempt. Calls are
     * identified by their argument arrays, since each call has its own.
     */
    boolean isWithin(Run run) {
        for (SuspendedCall each = this; each != null; each = each.enclosing) {
            if (each.arguments == run.arguments()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the function as declared, even if its body has been moved. */
    public Method method() {
        return method;
    }

    /** Returns the function's {@linkplain SuspendFunction#valueType result type}. */
    public Class<?> valueType() {
        return valueType;
    }

    /** Adds a resource. Policies add their resources from the innermost policy outward. */
    public void hold(Resource resource) {
        resources.add(inherited(), resource);
    }

    private int inherited() {
        return enclosing == null ? 0 : enclosing.resources.size();
    }

    /** Marks the attempt's own resources as {@linkplain Resource#use used}. */
    public Environment.Binding useResources(Runnable cancel) {
        Deque<Environment.Binding> uses = new ArrayDeque<>(2);
        resources.subList(inherited(), resources.size()).forEach(each -> uses.push(each.use(cancel)));
        return () -> close(uses);
    }

    /** Invokes the function with the given continuation in place of the caller's. */
    public @Nullable Object invoke(Object continuation) throws Throwable {
        @Nullable Object[] copy = arguments.clone();
        copy[copy.length - 1] = continuation;
        return invoker.invoke(self, copy);
    }

    /** Binds environment, deadline, mark, admissions and resources to the current thread. */
    public Environment.Binding enter() {
        Deque<Environment.Binding> bindings = new ArrayDeque<>(4);
        SuspendedCall before = CURRENT.get();
        CURRENT.set(this);
        bindings.push(() -> CURRENT.set(before));
        if (environment != Environment.current()) {
            bindings.push(environment.bind());
        }
        bindings.push(hideDeadline());
        bindings.push(deadline.bind());
        bindings.push(mark.bind()::close);
        long admittedBefore = AdmissionStack.bind(admitted, true);
        bindings.push(() -> AdmissionStack.unbind(admittedBefore));
        resources.forEach(each -> bindings.push(each.enter()));
        return () -> close(bindings);
    }

    /** Hides the deadline that is bound to the current thread, until the result is closed. */
    public static Environment.Binding hideDeadline() {
        return Deadline.unbind();
    }

    private static void close(Deque<Environment.Binding> bindings) {
        while (!bindings.isEmpty()) {
            bindings.pop().close();
        }
    }
}
