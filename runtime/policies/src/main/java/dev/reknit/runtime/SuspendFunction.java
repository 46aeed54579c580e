package dev.reknit.runtime;

import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Treats a Kotlin suspend function as a method with a deferred result. Its {@linkplain #invoker invokers} return a
 * {@link SuspendedCall}, which {@link Coroutines} starts as a stage, so the policies need no third execution mode.
 *
 * @hidden Internal; not part of the API.
 */
public final class SuspendFunction implements DeferredResult<Object> {
    static final String CONTINUATION = "kotlin.coroutines.Continuation";

    private final Coroutines coroutines;
    private final Class<?> valueType;

    /** The caller's continuation; null until this adapter is bound to a call. */
    private final @Nullable Object caller;

    private SuspendFunction(Coroutines coroutines, Class<?> valueType, @Nullable Object caller) {
        this.coroutines = coroutines;
        this.valueType = valueType;
        this.caller = caller;
    }

    /** Returns the adapter for a suspend function; null if the Kotlin extension is missing. */
    static @Nullable DeferredResult<?> of(Method method) {
        List<Coroutines> found =
                Services.of(Coroutines.class, method.getDeclaringClass().getClassLoader());
        return found.isEmpty() ? null : new SuspendFunction(found.get(0), valueType(method), null);
    }

    /** Returns whether a method is a suspend function. */
    public static boolean isSuspend(Method method) {
        return DeferredResults.isSuspend(method);
    }

    /** Returns the result type in a suspend function's source; {@code Object} if it is unknown. */
    public static Class<?> valueType(Method method) {
        Type[] parameters = method.getGenericParameterTypes();
        Type value = parameters[parameters.length - 1] instanceof ParameterizedType continuation
                ? continuation.getActualTypeArguments()[0]
                : Object.class;
        if (value instanceof WildcardType wildcard && wildcard.getLowerBounds().length > 0) {
            value = wildcard.getLowerBounds()[0];
        }
        Type raw = value instanceof ParameterizedType generic ? generic.getRawType() : value;
        return raw instanceof Class<?> type ? type : Object.class;
    }

    /** Makes an invoker return a {@link SuspendedCall} if its method is a suspend function. */
    public Invoker invoker(Method method, Invoker direct) {
        if (!isSuspend(method)) {
            return direct;
        }
        Class<?> value = valueType(method);
        return (self, arguments) -> new SuspendedCall(method, value, direct, self, arguments, enclosing(arguments));
    }

    /** Returns the attempt from which a call with these arguments is made; null if there is none. */
    public @Nullable SuspendedCall enclosing(@Nullable Object[] arguments) {
        return coroutines.enclosing(continuation(arguments));
    }

    /** Returns a copy of this adapter that is bound to the continuation of a call. */
    DeferredResult<Object> calledWith(@Nullable Object[] arguments) {
        return new SuspendFunction(coroutines, valueType, continuation(arguments));
    }

    private static Object continuation(@Nullable Object[] arguments) {
        return Objects.requireNonNull(arguments[arguments.length - 1], "continuation");
    }

    @Override
    public Class<?> type() {
        return SuspendedCall.class;
    }

    @Override
    @SuppressWarnings("NullAway") // The woven method returns this result, which a function may have as null at once.
    public Object defer(Call<Object> call) {
        return coroutines.suspend(call, Objects.requireNonNull(caller), valueType);
    }
}
