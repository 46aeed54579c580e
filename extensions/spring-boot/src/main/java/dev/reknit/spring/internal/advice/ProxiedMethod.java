package dev.reknit.spring.internal.advice;

import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.MethodGuard;
import dev.reknit.runtime.Stages;
import dev.reknit.runtime.internal.UnguardedFailure;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** A woven method whose policies Spring's proxy applies. Thread-safe. */
final class ProxiedMethod {
    private final GuardedMethod method;
    private final MethodGuard guard;

    /** Whether Spring's executor would block on the returned future anyway. */
    private final boolean awaited;

    ProxiedMethod(Method woven, boolean async) {
        method = GuardedInvocation.find(woven.getDeclaringClass(), woven);
        awaited = async && method.asynchronous() && method.deferred() == null;
        guard = MethodGuard.outside(method, awaited);
    }

    /**
     * Returns advice that applies the policies to one call.
     *
     * @param perAttempt the advice that each attempt runs through; either empty, or beginning with the transaction
     *     advice
     * @param beforeFallback runs before a fallback supplies the result
     */
    MethodInterceptor around(List<Object> perAttempt, Runnable beforeFallback) {
        return invocation -> {
            Object result = guard.call(new Call(invocation, perAttempt, beforeFallback));
            return !awaited || result instanceof Future || result instanceof CompletionStage
                    ? result
                    : CompletableFuture.completedFuture(result);
        };
    }

    /** Returns whether the current settings run the blocking attempts of a call on other threads. */
    boolean leavesThread(Object self) {
        Timeout timeout = guard.configured(Timeout.class, self);
        return timeout != null && timeout.mode() != TimeoutMode.INTERRUPT;
    }

    /** Returns whether a target is a Mockito spy. Uses reflection, because Mockito is present only in tests. */
    private static boolean isSpy(Object target) throws ReflectiveOperationException {
        ClassLoader loader = target.getClass().getClassLoader();
        if (!ClassUtils.isPresent("org.mockito.Mockito", loader)) {
            return false;
        }
        Method details = ClassUtils.forName("org.mockito.Mockito", loader).getMethod("mockingDetails", Object.class);
        return Boolean.TRUE.equals(details.getReturnType().getMethod("isSpy").invoke(details.invoke(null, target)));
    }

    /** One call, with all its attempts. */
    final class Call implements MethodGuard.Call {
        private final MethodInvocation invocation;
        private final List<Object> perAttempt;
        private final Runnable beforeFallback;
        private final AtomicBoolean entered = new AtomicBoolean();
        private volatile boolean failedInCallers;

        Call(MethodInvocation invocation, List<Object> perAttempt, Runnable beforeFallback) {
            this.invocation = invocation;
            this.perAttempt = perAttempt;
            this.beforeFallback = beforeFallback;
        }

        @Override
        public void fallsBack() {
            beforeFallback.run();
        }

        boolean isTransactional() {
            return !perAttempt.isEmpty();
        }

        boolean isReactive() {
            return isTransactional()
                    && method.deferred() != null
                    && method.method().getReturnType().getName().startsWith("reactor.core.");
        }

        /** Returns whether an attempt that is to be rolled back has run in a transaction that it did not begin. */
        boolean hasFailedInCallersTransaction() {
            return failedInCallers;
        }

        @Override
        public @Nullable Object self() {
            return invocation.getThis();
        }

        @Override
        public @Nullable Object[] arguments() {
            return invocation.getArguments();
        }

        @Override
        public @Nullable Object make() throws Throwable {
            Attempt attempt = new Attempt();
            List<Object> advice = new ArrayList<>(perAttempt);
            advice.add((MethodInterceptor) attempt::enter);
            ReactiveAttempt reactive = null;
            if (isReactive()) {
                reactive =
                        new ReactiveAttempt(method, guard, perAttempt.get(0), invocation, () -> failedInCallers = true);
                advice.add(1, reactive);
            } else if (isTransactional() && method.deferred() == null) {
                advice.add(
                        1,
                        new TransactionalAttempt(
                                method,
                                guard,
                                perAttempt.get(0),
                                () -> failedInCallers = true,
                                attempt::failedInAdvice));
            }
            try {
                Object result = AdviceChain.run(invocation, advice);
                if (reactive != null && result != null) {
                    return reactive.outside(result);
                }
                return awaited ? Stages.await(result) : result;
            } catch (Throwable failure) {
                throw attempt.unguarded ? new UnguardedFailure(failure) : failure;
            }
        }

        /**
         * Tracks whether a failure comes from the method itself. The method's policies do not apply to failures of
         * aspects and stubs.
         */
        private final class Attempt {
            private boolean bodyFailed;
            private boolean unguarded;

            @Nullable
            Object enter(MethodInvocation last) throws Throwable {
                Object target = last.getThis();
                try {
                    // Ensures that a spy records only one call, as it does when the woven method makes the attempts.
                    return entered.getAndSet(true) && target != null && isSpy(target)
                            ? method.body().invoke(target, last.getArguments())
                            : guard.bypass(last::proceed);
                } catch (UnguardedFailure beforeBody) {
                    unguarded = true;
                    throw beforeBody.failure();
                } catch (Throwable failure) {
                    bodyFailed = true;
                    throw failure;
                }
            }

            void failedInAdvice() {
                unguarded |= !bodyFailed;
            }
        }
    }
}
