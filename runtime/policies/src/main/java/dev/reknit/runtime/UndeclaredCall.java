package dev.reknit.runtime;

import dev.reknit.Idempotent;
import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.search.CodeSearch;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Asks the deprecated search about a call that lacks a declaration. No other class refers to the search, so declared
 * calls do not load it.
 */
@SuppressWarnings("deprecation")
final class UndeclaredCall {
    private final Class<?> owner;

    /** The guard's lambda or the pool member that contains the code; null if the guarded method itself does. */
    private final @Nullable Object target;

    private final CodeSearch search;

    /**
     * Examines a call.
     *
     * @param callee the pool member that was called; null for a method
     */
    UndeclaredCall(Run run, @Nullable Object callee) {
        boolean ofGuard = run.method() instanceof GuardedLambda;
        owner = run.method().site().owner();
        target = ofGuard ? Guard.written(Objects.requireNonNull(run.arguments()[GuardedLambda.BODY])) : callee;
        List<@Nullable Object> callbacks = new ArrayList<>();
        callbacks.add(target == null ? run.self() : target);
        if (!ofGuard) {
            Collections.addAll(callbacks, run.arguments());
        }
        search = new CodeSearch(
                ofGuard ? Guard.MAKE : run.method().method(),
                target,
                callbacks,
                callee == null ? run.self() : callee,
                run.arguments(),
                UndeclaredCall::declared);
    }

    Idempotency idempotency() {
        return search.idempotency();
    }

    boolean followsNoRedirects() {
        return search.followsNoRedirects();
    }

    /** Returns whether no request can have preceded any of the failures to connect, given as their cause chains. */
    boolean provesNotSent(List<List<Throwable>> chains) {
        List<Class<?>> callers = target == null ? List.of(owner) : List.of(owner, target.getClass());
        return chains.stream().allMatch(each -> search.provesNotSent(each, callers));
    }

    /** Returns the name of a non-idempotent method that a method may call on another thread; empty for none. */
    static String nonIdempotentElsewhere(GuardedMethod method) {
        boolean lazy = method.deferred() != null && !(method.deferred() instanceof SuspendFunction);
        return CodeSearch.nonIdempotentElsewhere(method.method(), lazy, UndeclaredCall::declared);
    }

    private static @Nullable Boolean declared(Method method) {
        Idempotent declared = Declared.of(method).annotation(Idempotent.class);
        return declared == null ? null : declared.value();
    }
}
