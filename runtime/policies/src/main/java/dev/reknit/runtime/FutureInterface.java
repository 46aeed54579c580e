package dev.reknit.runtime;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The adapter for a library's own future interface, such as Guava's {@code ListenableFuture}. The caller receives a
 * proxy that delegates to a {@link CompletableFuture}. If the call ends with the outcome of its last attempt, the proxy
 * delegates failures to the attempt's own future, which may report them in its own way, such as by unchecked
 * exceptions.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class FutureInterface implements DeferredResult<Object> {
    /** The completion callback that such interfaces add to {@link Future}. */
    private static final String LISTENER = "addListener(Ljava/lang/Runnable;Ljava/util/concurrent/Executor;)V";

    /**
     * Holds the methods that the proxy can implement. This class is initialized only if a guarded method returns a
     * library's future interface.
     */
    private static final class Supported {
        static final Set<String> METHODS = Stream.concat(
                        Stream.of(LISTENER),
                        Arrays.stream(CompletableFuture.class.getMethods())
                                .filter(each -> !Modifier.isStatic(each.getModifiers()))
                                .map(FutureInterface::signature))
                .collect(Collectors.toUnmodifiableSet());
    }

    private final Class<?> type;

    /** The interface's {@link #LISTENER}; null if it has none, so that its futures are polled. */
    private final @Nullable Method addListener;

    FutureInterface(Class<?> type) {
        this.type = type;
        this.addListener = Arrays.stream(type.getMethods())
                .filter(each -> !Modifier.isStatic(each.getModifiers())
                        && signature(each).equals(LISTENER))
                .findFirst()
                .orElse(null);
        if (addListener != null) {
            boolean _ = addListener.trySetAccessible(); // The interface need not be public.
        }
    }

    /** Returns whether the proxy can implement a method, given as its name followed by its descriptor. */
    public static boolean isAnswered(String method) {
        return Supported.METHODS.contains(method);
    }

    /** Returns whether a type of future is an interface whose abstract methods the proxy can all implement. */
    static boolean canImplement(Class<?> type) {
        return type.isInterface()
                && Arrays.stream(type.getMethods())
                        .filter(each -> Modifier.isAbstract(each.getModifiers()))
                        .allMatch(each -> isAnswered(signature(each)));
    }

    /** Returns the name of a method followed by its descriptor. */
    private static String signature(Method method) {
        return method.getName() + GuardedMethod.descriptor(method);
    }

    @Override
    public Class<?> type() {
        return type;
    }

    /** Starts the call at once, because futures are not lazy. */
    @Override
    public Object defer(Call<Object> call) {
        AtomicReference<@Nullable AttemptFuture> lastAttempt = new AtomicReference<>();
        CompletableFuture<?> outcome = call.make(future -> {
            CompletionStage<?> stage = stageOf(future);
            lastAttempt.set(new AttemptFuture(future, stage));
            return stage;
        });
        Handler handler = new Handler(outcome, lastAttempt);
        // If the call has already ended with the outcome of an attempt, it needs no proxy.
        Object attemptFuture = handler.futureWithOutcome();
        return attemptFuture != null
                ? attemptFuture
                : Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    }

    private CompletionStage<?> stageOf(Object future) {
        return (CompletionStage<?>) Objects.requireNonNull(FutureStage.of(future, Environment.current(), addListener));
    }

    /** The future that an attempt has returned, and the stage that follows it. */
    private record AttemptFuture(Object future, CompletionStage<?> stage) {}

    /**
     * The handler of the proxy.
     *
     * @param outcome the outcome of the whole call
     * @param lastAttempt the latest attempt; null until one has returned a future
     */
    private record Handler(CompletableFuture<?> outcome, AtomicReference<@Nullable AttemptFuture> lastAttempt)
            implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
                throws Throwable {
            if (method.getDeclaringClass() == Object.class) {
                return switch (method.getName()) {
                    case "equals" -> arguments != null && proxy == arguments[0];
                    case "hashCode" -> System.identityHashCode(proxy);
                    default -> outcome.toString();
                };
            }
            if (signature(method).equals(LISTENER) && arguments != null) {
                Runnable listener = (Runnable) Objects.requireNonNull(arguments[0]);
                Executor executor = (Executor) Objects.requireNonNull(arguments[1]);
                outcome.whenComplete((value, failure) -> executor.execute(listener));
                return null;
            }
            if (!isAnswered(signature(method))) {
                // canImplement() has accepted the interface, so this is a default method.
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            try {
                return invokeUnwrapped(
                        outcome,
                        CompletableFuture.class.getMethod(method.getName(), method.getParameterTypes()),
                        arguments);
            } catch (ExecutionException | InterruptedException | TimeoutException failure) {
                return translate(method, failure);
            }
        }

        /**
         * Reports a failed {@code get} as the library's interface does. It prefers, in this order: the exception of the
         * attempt's own failed future; the failure itself, if the method declares it; the exception of a running
         * attempt's future; and an unchecked exception.
         */
        private @Nullable Object translate(Method get, Exception failure) throws Throwable {
            Object attemptFuture = failure instanceof ExecutionException ? futureWithOutcome() : null;
            if (attemptFuture != null) {
                // The attempt's future has failed, so its get throws at once, in the library's own way.
                Object[] noWait =
                        get.getParameterCount() == 0 ? new Object[0] : new Object[] {0L, TimeUnit.NANOSECONDS};
                return invokeUnwrapped(attemptFuture, Future.class.getMethod("get", get.getParameterTypes()), noWait);
            }
            boolean isDeclared = Stream.of(get.getExceptionTypes()).anyMatch(each -> each.isInstance(failure));
            if (isDeclared) {
                throw failure;
            }
            if (failure instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throwAsPendingAttempt();
            Throwable cause = failure instanceof ExecutionException ? failure.getCause() : failure;
            throw cause instanceof RuntimeException unchecked ? unchecked : new CompletionException(cause);
        }

        /**
         * Lets the future of a running attempt throw the library's own exception for a timeout or an interrupt, by
         * asking it for its result without waiting. Returns normally if no attempt is running.
         */
        private void throwAsPendingAttempt() throws ExecutionException, InterruptedException, TimeoutException {
            AttemptFuture attempt = lastAttempt.get();
            if (!outcome.isDone() && attempt != null && attempt.future instanceof Future<?> pending) {
                try {
                    pending.get(0, TimeUnit.NANOSECONDS);
                } catch (RuntimeException translated) {
                    // The failure of a finished attempt must not reach the caller yet, since a policy may still act on
                    // it.
                    if (!pending.isDone()) {
                        throw translated;
                    }
                }
            }
        }

        /** Returns the future of the last attempt if the call has ended with its outcome, otherwise null. */
        @Nullable
        Object futureWithOutcome() {
            AttemptFuture attempt = lastAttempt.get();
            return attempt != null && attempt.stage instanceof FutureStage stage && stage.hasOutcomeOf(outcome)
                    ? attempt.future
                    : null;
        }

        private static @Nullable Object invokeUnwrapped(
                Object target, Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause() == null ? thrown : thrown.getCause();
            }
        }
    }
}
