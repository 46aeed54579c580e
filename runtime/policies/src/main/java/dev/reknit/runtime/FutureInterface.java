package dev.reknit.runtime;

import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An interface of a library that is a future by another name, such as Guava's {@code ListenableFuture}. The caller gets an object
 * of that interface, which a {@link CompletableFuture} answers for.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class FutureInterface implements DeferredResult<Object> {
    /** What such interfaces add to a future: a task that an executor is to run when it is done. */
    private static final String LISTENER = "addListener(Ljava/lang/Runnable;Ljava/util/concurrent/Executor;)V";

    private static final Set<String> ANSWERED = Stream.concat(
                    Stream.of(LISTENER),
                    Arrays.stream(CompletableFuture.class.getMethods())
                            .filter(each -> !Modifier.isStatic(each.getModifiers()))
                            .map(FutureInterface::key))
            .collect(Collectors.toUnmodifiableSet());

    private final Class<?> type;

    FutureInterface(Class<?> type) {
        this.type = type;
    }

    /** Whether a method that an interface asks for is one that can be answered; by its name, followed by its descriptor. */
    public static boolean isAnswered(String method) {
        return ANSWERED.contains(method);
    }

    /** Whether all is answered that an interface asks for. */
    static boolean isAnswered(Class<?> type) {
        return type.isInterface()
                && (Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type))
                && Arrays.stream(type.getMethods())
                        .filter(each -> Modifier.isAbstract(each.getModifiers()))
                        .allMatch(each -> isAnswered(key(each)));
    }

    private static String key(Method method) {
        return method.getName()
                + MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                        .toMethodDescriptorString();
    }

    @Override
    public Class<?> type() {
        return type;
    }

    /** The work begins at once, as that of any future. */
    @Override
    public Object defer(Call<Object> call) {
        CompletableFuture<?> outcome = call.make(FutureInterface::watched);
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new Answers(outcome));
    }

    private static CompletionStage<?> watched(Object future) {
        return (CompletionStage<?>) Objects.requireNonNull(FutureStage.of(future, Environment.current()));
    }

    /** Hands calls on to a future. */
    private record Answers(CompletableFuture<?> outcome) implements InvocationHandler {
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
            if (key(method).equals(LISTENER) && arguments != null) {
                Runnable listener = (Runnable) Objects.requireNonNull(arguments[0]);
                Executor executor = (Executor) Objects.requireNonNull(arguments[1]);
                outcome.whenComplete((value, failure) -> executor.execute(listener));
                return null;
            }
            if (!isAnswered(key(method))) {
                return InvocationHandler.invokeDefault(proxy, method, arguments);
            }
            try {
                return CompletableFuture.class
                        .getMethod(method.getName(), method.getParameterTypes())
                        .invoke(outcome, arguments);
            } catch (InvocationTargetException thrown) {
                throw thrown.getCause() == null ? thrown : thrown.getCause();
            }
        }
    }
}
