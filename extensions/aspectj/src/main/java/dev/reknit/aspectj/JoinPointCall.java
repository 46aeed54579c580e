package dev.reknit.aspectj;

import dev.reknit.runtime.MethodGuard;
import org.aspectj.lang.ProceedingJoinPoint;
import org.jspecify.annotations.Nullable;

/** Adapts an AspectJ join point, which holds the receiver, the arguments and the body, to a guarded call. */
record JoinPointCall(ProceedingJoinPoint point) implements MethodGuard.Call {
    @Override
    public @Nullable Object self() {
        return point.getThis();
    }

    @Override
    public @Nullable Object[] arguments() {
        return point.getArgs();
    }

    @Override
    public @Nullable Object make() throws Throwable {
        return point.proceed();
    }
}
